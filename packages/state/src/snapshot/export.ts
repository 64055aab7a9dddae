import { encode, equalBytes, type Height, type Result, reject } from "@touchmark/core";
import type { ChainHasher } from "../engine/module.ts";
import { recent, recentListDigest } from "../engine/recent-transactions.ts";
import { rotationAt } from "../engine/secret-rotation.ts";
import { listKey, type PinnedState, type StateHead } from "../engine/state-store.ts";
import { toPrefix } from "../merkle/chunk.ts";
import { toPath } from "../merkle/proof.ts";
import { viewOf } from "../store/store.ts";
import { type ChunkLimits, SNAPSHOT_LIMITS, snapshotChunk, snapshotEntry } from "./format.ts";

/** T-11: serves a pinned state in chunks. A read throws if an entry does not match its leaf. */
export class Snapshot {
  readonly head: StateHead;
  private readonly chain: ChainHasher;
  private readonly state: PinnedState;
  private readonly limits: ChunkLimits;

  constructor(chain: ChainHasher, state: PinnedState, limits: ChunkLimits = SNAPSHOT_LIMITS) {
    this.head = state.head;
    this.chain = chain;
    this.state = state;
    this.limits = limits;
  }

  /** T-10: encodes the largest subtree that has this key hash in its range and is within the limits. */
  chunk(keyHash: Uint8Array): Uint8Array {
    const { commitment, reader } = this.state;
    const secret = rotationAt(viewOf(reader), this.head.height)?.digest;
    for (let leavesMax = this.limits.leaves; ; ) {
      const { depth, siblings, leaves } = commitment.tree.subtreeAt(keyHash, leavesMax);
      const entries = commitment.entriesOf(leaves, reader);
      const bytes = entries.reduce((sum, it) => sum + encode(snapshotEntry, it).length, 0);
      const proof = { ...toPrefix(keyHash, depth), ...toPath(siblings) };
      if (bytes <= this.limits.bytes || leaves.length === 1)
        return encode(snapshotChunk, { proof, leaves: entries, secret });
      leavesMax = leaves.length - 1;
    }
  }

  /** L-13: the recent-transaction list of this height, if the state has one. */
  list(height: Height): Result<Uint8Array | undefined, "SNAPSHOT_DAMAGED"> {
    const digest = viewOf(this.state.reader).get(recent, height);
    if (digest === undefined) return undefined;
    const list = this.state.reader.get(listKey(height));
    const isValid = list !== undefined && equalBytes(recentListDigest(this.chain, list), digest);
    return isValid ? list : reject("SNAPSHOT_DAMAGED", { list: height });
  }

  release(): void {
    this.state.release();
  }
}
