import type { Load } from "./load.ts";

/** Sends so many transfers a second, whatever became of those before, unless more wait than may. */
export class Steady {
  /** Until all transfers of a batch were final, in milliseconds. */
  readonly latencies: number[] = [];
  sent = 0;
  private readonly load: Load;
  private readonly rate: number;
  private readonly waitingMax: number;
  private readonly timer: NodeJS.Timeout;
  private readonly waiting = new Set<Promise<void>>();
  private underWay = 0;
  private turn = 0;
  /** What a turn leaves of a transfer is the next one's. */
  private due = 0;
  private readonly begunAt = performance.now();
  private lastAt = this.begunAt;

  constructor(load: Load, rate: number, everyMs = 250, waitingMax = Number.POSITIVE_INFINITY) {
    this.load = load;
    this.waitingMax = waitingMax;
    this.rate = rate;
    this.timer = setInterval(() => this.send(), everyMs);
  }

  /** Transfers a second that were really sent. */
  get sentRate(): number {
    return (this.sent * 1_000) / (performance.now() - this.begunAt);
  }

  /** What is on its way is waited for. */
  async stop(): Promise<void> {
    clearInterval(this.timer);
    await Promise.all(this.waiting);
  }

  private send(): void {
    // By the clock: on full cores timers come late.
    const startedAt = performance.now();
    const passedMs = startedAt - this.lastAt;
    this.lastAt = startedAt;
    if (this.underWay > this.waitingMax) return;
    this.due += (this.rate * passedMs) / 1_000;
    const count = Math.floor(this.due);
    if (count === 0) return;
    this.due -= count;
    this.underWay += count;
    const batch = Array.from({ length: count }, () => this.load.transfer(this.sent++));
    const ended = this.load.endAll(batch, this.turn++).then(() => {
      this.latencies.push(performance.now() - startedAt);
      this.underWay -= count;
      this.waiting.delete(ended);
    });
    // What fails stays among those that are waited for, and is thrown there.
    ended.catch(() => undefined);
    this.waiting.add(ended);
  }
}
