import type { SubmitAnswer } from "../mempool/ports.ts";
import { busy } from "./problems.ts";

interface Waiting {
  /** The oldest first. */
  readonly batches: Set<{ readonly since: number }>;
  /**
   * Whether most of a batch was turned away meanwhile. A long wait alone says little: one stranger in a batch makes it
   * wait on an idle node, and anybody can make strangers wait (S-2).
   */
  isTooMuch: boolean;
}

/**
 * N-68: the batches that aren't received yet, by their address. To refuse transactions one by one costs the loop time that
 * it lacks just then. So whoever has been told that it brings too much has its next batches refused whole.
 */
export class WaitingBatches {
  private readonly shutAfterMs: number;
  private readonly nowMs: () => number;
  /** An address of which none waits isn't here. */
  private readonly byAddress = new Map<string, Waiting>();

  constructor(shutAfterMs: number, nowMs: () => number) {
    this.shutAfterMs = shutAfterMs;
    this.nowMs = nowMs;
  }

  /** What the loop answers; or NODE_BUSY, and the loop isn't asked. */
  async submit(
    address: string,
    ask: () => Promise<readonly SubmitAnswer[]>,
  ): Promise<readonly SubmitAnswer[]> {
    const batch = { since: this.nowMs() };
    const own: Waiting = this.byAddress.get(address) ?? { batches: new Set(), isTooMuch: false };
    const [oldest = batch] = own.batches;
    if (own.isTooMuch && batch.since - oldest.since >= this.shutAfterMs)
      throw busy("an earlier batch of this address is still waiting");
    own.batches.add(batch);
    this.byAddress.set(address, own);
    try {
      const answers = await ask();
      own.isTooMuch ||= 2 * answers.filter((it) => it.status === "busy").length > answers.length;
      return answers;
    } finally {
      own.batches.delete(batch);
      if (own.batches.size === 0) this.byAddress.delete(address);
    }
  }
}
