/** Reports what a benchmark is doing, because its figures appear only when it ends. */

/** A step with a count is printed again after this time. */
const COUNT_EVERY_MS = 5_000;
/** A benchmark that reports nothing for this long gets a line that says it is still running. */
const SILENCE_MS = 30_000;
const MS_PER_SECOND = 1_000;

export class Progress {
  private readonly write: (text: string) => void;
  private readonly startedAt = performance.now();
  private writtenAt = this.startedAt;
  private current: string | undefined;

  constructor(write = (text: string): void => void process.stderr.write(text)) {
    this.write = write;
  }

  step(description: string): void {
    this.current = description;
    this.writeLine(description);
  }

  /** Call it before each item, counted from 0, and never inside a timed section. */
  count(description: string, at: number, total: number): void {
    const isDue = description !== this.current || performance.now() - this.writtenAt >= COUNT_EVERY_MS;
    this.current = description;
    if (isDue) this.writeLine(`${description}: ${at + 1} of ${total}`);
  }

  /** Reports that `work` is still running whenever it has been silent. */
  async during<T>(name: string, work: () => Promise<T>): Promise<T> {
    const timer = setInterval(() => {
      if (performance.now() - this.writtenAt >= SILENCE_MS) this.writeLine(`Still running: ${name}`);
    }, COUNT_EVERY_MS);
    return await work().finally(() => clearInterval(timer));
  }

  private writeLine(text: string): void {
    this.writtenAt = performance.now();
    this.write(`[${Math.round((this.writtenAt - this.startedAt) / MS_PER_SECOND)} s] ${text}\n`);
  }
}
