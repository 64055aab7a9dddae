import type { Load } from "./load.ts";

/** Sends transfers at a fixed rate. It pauses only while more than `waitingMax` are in flight. */
export class SteadyLoad {
  /** Milliseconds until each batch was final. */
  readonly latencies: number[] = [];
  sent = 0;
  /** The longest time in which no batch became final. */
  longestGapMs = 0;
  private lastFinalAt: number | undefined;
  private readonly load: Load;
  private readonly rate: number;
  private readonly waitingMax: number;
  private readonly timer: NodeJS.Timeout;
  private readonly waiting = new Set<Promise<void>>();
  private inFlight = 0;
  private turn = 0;
  /** Fractions of a transfer carry over to the next tick. */
  private due = 0;
  private readonly createdAt = performance.now();
  private lastAt = this.createdAt;

  constructor(load: Load, rate: number, everyMs = 250, waitingMax = Number.POSITIVE_INFINITY) {
    this.load = load;
    this.waitingMax = waitingMax;
    this.rate = rate;
    this.timer = setInterval(() => this.send(), everyMs);
  }

  /** Transfers per second actually sent. */
  get sentRate(): number {
    return (this.sent * 1_000) / (performance.now() - this.createdAt);
  }

  /** Stops sending and waits for the transfers in flight. */
  async stop(): Promise<void> {
    clearInterval(this.timer);
    await Promise.all(this.waiting);
  }

  private send(): void {
    // Use the elapsed time, because timers fire late on a saturated host.
    const startedAt = performance.now();
    const passedMs = startedAt - this.lastAt;
    this.lastAt = startedAt;
    if (this.inFlight > this.waitingMax) return;
    this.due += (this.rate * passedMs) / 1_000;
    const count = Math.floor(this.due);
    if (count === 0) return;
    this.due -= count;
    this.inFlight += count;
    const batch = Array.from({ length: count }, () => this.load.transfer(this.sent++));
    const request = this.load.submitAll(batch, this.turn++).then(() => {
      const finalAt = performance.now();
      this.latencies.push(finalAt - startedAt);
      this.longestGapMs = Math.max(this.longestGapMs, finalAt - (this.lastFinalAt ?? finalAt));
      this.lastFinalAt = finalAt;
      this.inFlight -= count;
      this.waiting.delete(request);
    });
    // A failed batch stays in `waiting`, so that `stop` throws its error.
    request.catch(() => undefined);
    this.waiting.add(request);
  }
}
