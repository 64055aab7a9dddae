import { Height } from "@touchmark/core";
import type { ReplicaState } from "../state/replica-state.ts";
import type { Requests } from "./requests.ts";

/** The maximum number of block requests in flight. Peers commit several heights per round trip. */
export const BLOCKS_AHEAD = 32;
/** Fewer large blocks are requested at once, because peers limit the bytes they serve per second. */
const BYTES_AHEAD = 8 * 1_024 * 1_024;
/** The minimum in flight, so that one validator cannot slow down catch-up by inflating blocks. */
const BLOCKS_AHEAD_MIN = 8;
/** The smoothing factor for the moving average of block sizes. */
const SIZE_SMOOTHING = 8;

/**
 * Y-1: fetches final blocks that this replica is missing. The chain advances in the meantime, so after the
 * last known final height it keeps requesting further blocks for as long as they arrive. Otherwise it would
 * stall until the next retransmitted certificate, and time out the view.
 */
export class CatchUp {
  private readonly state: ReplicaState;
  private readonly hasDecidedCut: (height: number) => boolean;
  private readonly requests: Pick<Requests, "block">;
  private isBehind = false;
  private averageBytes = 0;

  constructor(
    state: ReplicaState,
    requests: Pick<Requests, "block">,
    hasDecidedCut: (height: number) => boolean,
  ) {
    this.state = state;
    this.requests = requests;
    this.hasDecidedCut = hasDecidedCut;
  }

  onBlock(height: Height, bytes: number): void {
    // The block is newer than any known to be final, so peers may have further ones.
    if (height > this.state.highestFinalHeight) this.isBehind = true;
    this.averageBytes += (bytes - this.averageBytes) / SIZE_SMOOTHING;
  }

  private get blocksAhead(): number {
    const fitting = Math.floor(BYTES_AHEAD / Math.max(this.averageBytes, 1));
    return Math.min(BLOCKS_AHEAD, Math.max(BLOCKS_AHEAD_MIN, fitting));
  }

  tick(): void {
    const { delivered, highestFinalHeight, epochEnd } = this.state;
    const first = delivered.height + 1;
    const end = Math.min(delivered.height + this.blocksAhead, epochEnd);
    if (highestFinalHeight < first) {
      // E-1: heights after the end of the epoch are requested in the next epoch.
      if (!this.isBehind || first > epochEnd) return;
      this.isBehind = false;
      for (let height = first; height <= end; height++) this.requests.block(Height.of(height), false);
      return;
    }
    // Being one height behind is normal just after a certificate arrives.
    if (highestFinalHeight > first) this.isBehind = true;
    for (let height = first; height <= Math.min(highestFinalHeight, end); height++) {
      if (!this.hasDecidedCut(height)) this.requests.block(Height.of(height), true);
    }
  }
}
