/**
 * N-397: records how to reverse a speculative block's changes to the engine's memory. Discarding a block then
 * takes time in proportion to the block, whereas a reload would read every recent transaction.
 */
export class UndoLog {
  private steps: (() => void)[] | undefined;

  /**
   * The list that collects undo steps. It is undefined unless the log is recording, so `log.recorder?.push(...)`
   * costs other blocks nothing.
   */
  get recorder(): { push(step: () => void): void } | undefined {
    return this.steps;
  }

  start(): void {
    this.steps = [];
  }

  /** Stops recording and keeps the changes. */
  commit(): void {
    this.steps = undefined;
  }

  /** Stops recording and reverses the changes, newest first. */
  rollback(): void {
    const steps = this.steps ?? [];
    this.steps = undefined;
    for (const step of steps.reverse()) step();
  }
}
