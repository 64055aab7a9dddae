/**
 * T-11: a snapshot is a copy of the state of one height, in a store of its own and in the order of key hashes, so that
 * chunks can be served from it as long as anybody wants them, while the chain goes on.
 *
 * upon a copy's begin: the store is fixed, between two blocks
 * in steps, between which blocks are executed: each leaf is copied under its key's hash; then the copy is read through
 *   once and cut into chunks (T-10)
 * upon the last leaf: the root that follows must be the one that was stored with the block
 * then the lists of recent transactions, and last of all what the copy is of: without that it is none
 */
import {
  compareBytes,
  concatBytes,
  DIGEST_BYTES,
  encode,
  equalBytes,
  type Hasher,
  Height,
  integer,
  type Result,
  reject,
  tuple,
} from "@touchmark/core";
import type { Chain } from "../engine/module.ts";
import { recent, recentListDigest } from "../engine/recent.ts";
import { chunkProof } from "../merkle/chunk.ts";
import { keyHashOf, toKeyHash, valueHashOf } from "../merkle/digest.ts";
import { decodeStored } from "../store/keyspace.ts";
import {
  type PinnedReader,
  readAll,
  type SnapshotStore,
  type StoredEntry,
  type Write,
} from "../store/reader.ts";
import { allEntries, headOf, listKey, type StateHead, stateHead } from "../store/state-store.ts";
import { type ChunkLimits, Outline } from "./outline.ts";
import { SNAPSHOT_LIMITS, snapshotChunk, snapshotLeaf } from "./wire.ts";

/** What a copy's store has: not the state's keyspaces. */
const [LEAVES, CHUNKS, LISTS, HEAD] = [1, 2, 3, 4];
const NUMBER_BYTES = 2;

const chunkRecord = tuple({ proof: chunkProof, leaves: integer(0, SNAPSHOT_LIMITS.leaves) });

function keyIn(number: number, rest: Uint8Array): Uint8Array {
  return concatBytes(Uint8Array.of(0, number), rest);
}

const HEAD_KEY = keyIn(HEAD, Uint8Array.of(0));

export type SnapshotCode =
  /** The store has no state. */
  | "SNAPSHOT_NONE"
  /** What is stored isn't the state of the last block. */
  | "SNAPSHOT_DAMAGED";

function copyOf(hasher: Hasher, { key, value }: StoredEntry): Write {
  return { key: keyIn(LEAVES, keyHashOf(hasher, key)), value: encode(snapshotLeaf, { key, value }) };
}

export interface CopyOptions {
  /** Other than those of T-10 for tests only. */
  readonly limits?: ChunkLimits;
  /** So many leaves are copied or read at a step: some milliseconds. */
  readonly stepLeaves?: number;
}

const STEP_LEAVES = 512;

/**
 * T-11: copies what was fixed into an empty store, step by step, and releases it. The next step may come at any time,
 * or never: a copy without its end is thrown away.
 */
export function* copySnapshot(
  chain: Pick<Chain, "hasher" | "chainId">,
  from: PinnedReader,
  into: SnapshotStore,
  { limits = SNAPSHOT_LIMITS, stepLeaves = STEP_LEAVES }: CopyOptions = {},
): Generator<undefined, Result<Snapshot, SnapshotCode>> {
  try {
    const head = headOf(from);
    if (head === undefined) return reject("SNAPSHOT_NONE");
    yield* copyLeaves(chain.hasher, from, into, stepLeaves);
    const { root, chunks } = yield* outlineOf(chain.hasher, into, { limits, stepLeaves });
    if (!equalBytes(root, head.root)) return reject("SNAPSHOT_DAMAGED", { height: head.height });
    into.write(chunks);
    const wrongList = yield* copyLists(chain, from, into);
    if (wrongList !== undefined) return reject("SNAPSHOT_DAMAGED", { list: wrongList });
    into.write([{ key: HEAD_KEY, value: encode(stateHead, head) }]);
    return Snapshot.open(into) ?? reject("SNAPSHOT_NONE");
  } finally {
    from.release();
  }
}

function* copyLeaves(
  hasher: Hasher,
  from: PinnedReader,
  into: SnapshotStore,
  stepLeaves: number,
): Generator<undefined> {
  let batch: Write[] = [];
  for (const entry of allEntries(from)) {
    batch.push(copyOf(hasher, entry));
    if (batch.length < stepLeaves) continue;
    into.write(batch);
    batch = [];
    yield;
  }
  into.write(batch);
}

function* outlineOf(hasher: Hasher, copy: SnapshotStore, { limits, stepLeaves }: Required<CopyOptions>) {
  const outline = new Outline(hasher, limits);
  let count = 0;
  for (const { key, value } of copy.entries(LEAVES)) {
    const leaf = decodeStored(snapshotLeaf, value, "a copied leaf");
    const keyHash = toKeyHash(key.subarray(NUMBER_BYTES));
    outline.push({ keyHash, valueHash: valueHashOf(hasher, leaf.value) }, value.length);
    if (++count % stepLeaves === 0) yield;
  }
  const { root, chunks } = outline.end();
  const writes: Write[] = [];
  for (const { beginning, proof, leaves } of chunks)
    writes.push({ key: keyIn(CHUNKS, beginning), value: encode(chunkRecord, { proof, leaves }) });
  return { root, chunks: writes };
}

/** One at a step, since a block's list can be long; the height of the first that isn't its leaf's. */
function* copyLists(
  chain: Pick<Chain, "hasher" | "chainId">,
  from: PinnedReader,
  into: SnapshotStore,
): Generator<undefined, Height | undefined> {
  for (const [height, digest] of readAll(from, recent)) {
    const value = from.get(listKey(height));
    if (value === undefined || !equalBytes(recentListDigest(chain, value), digest)) return height;
    into.write([{ key: keyIn(LISTS, encode(Height.schema, height)), value }]);
    yield;
  }
  return undefined;
}

/** T-11: a whole copy, from which others are served. */
export class Snapshot {
  /** The height that it is of, and the root. */
  readonly head: StateHead;
  private readonly store: SnapshotStore;
  private begins: readonly Uint8Array[] | undefined;

  private constructor(store: SnapshotStore, head: StateHead) {
    this.store = store;
    this.head = head;
  }

  /** None where the copy has no end. */
  static open(store: SnapshotStore): Snapshot | undefined {
    const bytes = store.get(HEAD_KEY);
    return bytes && new Snapshot(store, decodeStored(stateHead, bytes, "what a snapshot is of"));
  }

  /** Where each chunk begins, in their order. */
  *beginnings(): Iterable<Uint8Array> {
    for (const { key } of this.store.entries(CHUNKS)) yield key.slice(NUMBER_BYTES);
  }

  /** The chunk in which this key hash lies, as it is sent. */
  chunk(at: Uint8Array): Uint8Array | undefined {
    if (at.length !== DIGEST_BYTES) return undefined;
    const beginning = this.beginningFor(at);
    const record = this.store.get(keyIn(CHUNKS, beginning));
    if (record === undefined) return undefined;
    const { proof, leaves: count } = decodeStored(chunkRecord, record, "a chunk");
    const leaves: { readonly key: Uint8Array; readonly value: Uint8Array }[] = [];
    if (count > 0) {
      for (const { value } of this.store.entries(LEAVES, keyIn(LEAVES, beginning))) {
        leaves.push(decodeStored(snapshotLeaf, value, "a copied leaf"));
        if (leaves.length === count) break;
      }
    }
    return encode(snapshotChunk, { proof, leaves });
  }

  /** The last one that isn't behind. Chunks are few: they are listed once. */
  private beginningFor(at: Uint8Array): Uint8Array {
    this.begins ??= [...this.beginnings()];
    let [low, high] = [0, this.begins.length];
    while (high - low > 1) {
      const middle = (low + high) >> 1;
      if (compareBytes(this.begins[middle] ?? at, at) <= 0) low = middle;
      else high = middle;
    }
    return this.begins[low] ?? at;
  }

  /** L-13: the list of recent transactions of this height. */
  list(height: Height): Uint8Array | undefined {
    return this.store.get(keyIn(LISTS, encode(Height.schema, height)));
  }
}
