import { Height } from "@touchmark/core";
import type { ReplicaState } from "../state/replica-state.ts";
import type { Requests } from "./requests.ts";

/**
 * The most block requests in flight. They must overlap, as the chain grows by several blocks per round trip.
 */
export const BLOCKS_AHEAD = 32;
/** Fewer large blocks are requested at once, because peers limit the bytes they serve per second. */
const BYTES_AHEAD = 8 * 1_024 * 1_024;
/** The fewest requests in flight, so that a validator cannot slow down catch-up by making blocks large. */
const BLOCKS_AHEAD_MIN = 8;
/** The smoothing factor for the moving average of block sizes. */
const SIZE_SMOOTHING = 8;

/**
 * Y-1: fetches final blocks that this replica is missing. The chain grows in the meantime, so the replica
 * also requests blocks above the last known final height, for as long as peers supply them. Otherwise it
 * would stall until a peer resends a finality certificate, and its view timer would expire.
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
    // A gap of one height is normal: a finality certificate can arrive just before its block is delivered.
    if (highestFinalHeight > first) this.isBehind = true;
    for (let height = first; height <= Math.min(highestFinalHeight, end); height++) {
      if (!this.hasDecidedCut(height)) this.requests.block(Height.of(height), true);
    }
  }
}
