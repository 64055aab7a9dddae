import { setImmediate as nextIteration } from "node:timers/promises";
import type { SchedulerClock } from "@touchmark/client/native/scheduler";

/** Time passes only when the test says so. Work takes time by adding to `time`. */
export class TestClock implements SchedulerClock {
  time = 0;
  private readonly timers = new Set<{ readonly at: number; readonly callback: () => void }>();
  private immediates = 0;

  now(): number {
    return this.time;
  }

  after(ms: number, callback: () => void): () => void {
    const timer = { at: this.time + Math.ceil(ms), callback };
    if (ms > 0) this.timers.add(timer);
    else {
      this.immediates++;
      setImmediate(() => {
        this.immediates--;
        callback();
      });
    }
    return () => void this.timers.delete(timer);
  }

  /** Lets the scheduler run until it has nothing more to do within `ms`. */
  async advance(ms = 0): Promise<void> {
    const end = this.time + ms;
    for (;;) {
      do await nextIteration();
      while (this.immediates > 0);
      const [timer] = [...this.timers].sort((a, b) => a.at - b.at);
      this.time = Math.max(this.time, Math.min(end, timer?.at ?? end));
      if (timer === undefined || timer.at > end) return;
      this.timers.delete(timer);
      timer.callback();
    }
  }
}
