/** A "batch" here is one request with several transactions. Under overload it can be rejected whole ("shed"). */
import type { SubmitResult } from "../mempool/ports.ts";
import { busy } from "./problems.ts";

interface InFlightBatches {
  /** Oldest first. */
  readonly batches: Set<{ readonly since: number }>;
  /**
   * Set when the mempool responded `busy` to most of a batch. A long wait alone does not show overload:
   * unknown senders are throttled (S-2), so one of their transactions delays a batch even on an idle node.
   */
  isOverloading: boolean;
}

/**
 * N-68: Sheds whole batches from addresses that overload the mempool. Rejecting their transactions one by one
 * would use the consensus thread just when it is overloaded.
 */
export class BatchShedder {
  private readonly shedAfterMs: number;
  private readonly nowMs: () => number;
  /** Only addresses with a batch in flight have an entry. */
  private readonly byAddress = new Map<string, InFlightBatches>();

  constructor(shedAfterMs: number, nowMs: () => number) {
    this.shedAfterMs = shedAfterMs;
    this.nowMs = nowMs;
  }

  /** Calls `send` and returns its results, or throws NODE_BUSY without calling it. */
  async submit(
    address: string,
    send: () => Promise<readonly SubmitResult[]>,
  ): Promise<readonly SubmitResult[]> {
    const batch = { since: this.nowMs() };
    const inFlight: InFlightBatches = this.byAddress.get(address) ?? {
      batches: new Set(),
      isOverloading: false,
    };
    const [oldest = batch] = inFlight.batches;
    if (inFlight.isOverloading && batch.since - oldest.since >= this.shedAfterMs)
      throw busy("An earlier batch from this address is still waiting for admission.");
    inFlight.batches.add(batch);
    this.byAddress.set(address, inFlight);
    try {
      const results = await send();
      inFlight.isOverloading ||= 2 * results.filter((it) => it.status === "busy").length > results.length;
      return results;
    } finally {
      inFlight.batches.delete(batch);
      if (inFlight.batches.size === 0) this.byAddress.delete(address);
    }
  }
}
