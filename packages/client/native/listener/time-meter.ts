/**
 * Measures how long a job runs on this thread. A promise belongs to the job that created it, so the code after
 * each `await` is measured without the help of the handler, and the wait itself is not.
 */
import { promiseHooks } from "node:v8";

export interface Metered {
  /** Background work that outlives the job is not measured. */
  readonly isDone: boolean;
  now(): number;
  charge(ms: number): void;
}

export class TimeMeter<Job extends Metered> {
  current: Job | undefined;
  private readonly owners = new WeakMap<Promise<unknown>, Job>();
  private startedAt = 0;
  private hasHooks = false;

  run<T>(job: Job, work: () => T): T {
    if (!this.hasHooks) this.addHooks();
    const outer = this.current;
    this.switchTo(job);
    try {
      return work();
    } finally {
      this.switchTo(outer);
    }
  }

  private addHooks(): void {
    this.hasHooks = true;
    promiseHooks.createHook({
      init: (promise) => this.current && this.owners.set(promise, this.current),
      before: (promise) => this.switchTo(this.owners.get(promise)),
      after: () => this.switchTo(undefined),
    });
  }

  private switchTo(job: Job | undefined): void {
    this.current?.charge(this.current.now() - this.startedAt);
    this.current = job?.isDone === false ? job : undefined;
    this.startedAt = this.current?.now() ?? 0;
  }
}
