import { busy } from "./problems.ts";

/**
 * N-68: the batches that wait at the door, by their address. To refuse transactions one by one costs the loop time that
 * it lacks just then. So behind a batch that has waited for long the next ones are refused whole, and never reach it.
 */
export class WaitingBatches {
  private readonly shutAfterMs: number;
  private readonly nowMs: () => number;
  /** The oldest first. An address of which none waits isn't here. */
  private readonly byAddress = new Map<string, Set<{ readonly since: number }>>();

  constructor(shutAfterMs: number, nowMs: () => number) {
    this.shutAfterMs = shutAfterMs;
    this.nowMs = nowMs;
  }

  /** Throws NODE_BUSY where this address is to come back later. */
  admit(address: string): void {
    const [oldest] = this.byAddress.get(address) ?? [];
    if (oldest !== undefined && this.nowMs() - oldest.since >= this.shutAfterMs)
      throw busy("an earlier batch of this address is still waiting");
  }

  /** One of this address waits until the loop has answered, or has failed to. */
  async until<T>(address: string, answered: Promise<T>): Promise<T> {
    const batch = { since: this.nowMs() };
    const own = this.byAddress.get(address) ?? new Set();
    this.byAddress.set(address, own.add(batch));
    try {
      return await answered;
    } finally {
      own.delete(batch);
      if (own.size === 0) this.byAddress.delete(address);
    }
  }
}
