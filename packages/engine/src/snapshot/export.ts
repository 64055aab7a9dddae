import { encode, equalBytes, type Height, type Result, reject } from "@touchmark/core";
import type { ChainHasher } from "../execution/module.ts";
import { recent, recentListDigest } from "../execution/recent-transactions.ts";
import { rotationAt } from "../execution/secret-rotation.ts";
import { listKey, type PinnedState, type StateHead } from "../execution/state-store.ts";
import { toPrefix } from "../merkle/chunk.ts";
import { toPath } from "../merkle/proof.ts";
import { type StoredEntry, viewOf } from "../store/store.ts";
import {
  type ChunkLimits,
  ENTRY_KEY_BYTES_MAX,
  ENTRY_VALUE_BYTES_MAX,
  SNAPSHOT_LIMITS,
  snapshotChunk,
  snapshotEntry,
} from "./format.ts";

const ENTRY_FRAMING_BYTES_MAX = snapshotEntry.maxBytes - ENTRY_KEY_BYTES_MAX - ENTRY_VALUE_BYTES_MAX;

/** Most chunks are far below the limit, and an upper bound shows that without encoding them. */
function fitIn(entries: readonly StoredEntry[], bytes: number): boolean {
  const bound = entries.reduce(
    (sum, it) => sum + it.key.length + it.value.length + ENTRY_FRAMING_BYTES_MAX,
    0,
  );
  return bound <= bytes || entries.reduce((sum, it) => sum + encode(snapshotEntry, it).length, 0) <= bytes;
}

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
    for (let leavesMax = this.limits.leaves; ;) {
      const { depth, siblings, leaves } = commitment.tree.subtreeAt(keyHash, leavesMax);
      const entries = commitment.entriesOf(leaves, reader);
      const proof = { ...toPrefix(keyHash, depth), ...toPath(siblings) };
      if (fitIn(entries, this.limits.bytes) || leaves.length === 1) {
        return encode(snapshotChunk, { proof, leaves: entries, secret });
      }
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
