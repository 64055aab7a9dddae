/**
 * T-11: creates and serves snapshots. A snapshot is a copy of the state at one height, kept in a separate
 * store in key hash order, so that peers can download it while the chain advances.
 *
 * The copy is made in small steps from a point-in-time view, and blocks can execute between steps. The head
 * (height and root) is written last, so an interrupted copy is never mistaken for a snapshot.
 */
import {
  compareBytes,
  concatBytes,
  DIGEST_BYTES,
  type Digest,
  digestSchema,
  encode,
  equalBytes,
  type Hasher,
  Height,
  integer,
  must,
  type Result,
  reject,
  trailing,
  tuple,
} from "@touchmark/core";
import { allEntries } from "../engine/all-entries.ts";
import type { ChainHasher } from "../engine/module.ts";
import { recent, recentListDigest } from "../engine/recent-transactions.ts";
import { rotationAt, type SecretHolder, saltSourceOf } from "../engine/secret-rotation.ts";
import { headOf, listKey, type StateHead, stateHead } from "../engine/state-store.ts";
import { chunkProof } from "../merkle/chunk.ts";
import { keyHashOf } from "../merkle/digest.ts";
import { EntryHasher } from "../merkle/entry-hasher.ts";
import { decodeStored } from "../store/keyspace.ts";
import {
  type PinnedReader,
  readAll,
  type SnapshotStore,
  type StoredEntry,
  viewOf,
  type Write,
} from "../store/store.ts";
import { Chunker, type ChunkLimits, SNAPSHOT_LIMITS, snapshotChunk, snapshotEntry } from "./chunker.ts";

/** Key prefixes in a snapshot store. They are unrelated to the state's keyspace numbers. */
const [ENTRIES, CHUNKS, LISTS, HEAD] = [1, 2, 3, 4];
const NUMBER_BYTES = 2;

const chunkRecord = tuple({
  proof: chunkProof,
  leaves: integer(0, SNAPSHOT_LIMITS.leaves),
  secret: trailing(digestSchema),
});

function keyIn(number: number, rest: Uint8Array): Uint8Array {
  return concatBytes(Uint8Array.of(0, number), rest);
}

const HEAD_KEY = keyIn(HEAD, Uint8Array.of(0));

export type SnapshotCode =
  /** The source store has no state. */
  | "SNAPSHOT_NONE"
  /** The source store does not match its own root or list digests. */
  | "SNAPSHOT_DAMAGED";

function entryWrite(hasher: Hasher, { key, value }: StoredEntry): Write {
  return { key: keyIn(ENTRIES, keyHashOf(hasher, key)), value: encode(snapshotEntry, { key, value }) };
}

export interface CopyOptions {
  /** Overrides the limits of T-10, for tests. */
  readonly limits?: ChunkLimits;
  /** The number of entries processed per step. The default takes a few milliseconds. */
  readonly entriesPerStep?: number;
}

const ENTRIES_PER_STEP = 512;

/**
 * T-11: copies a point-in-time view of the state into an empty store, yielding after each step, and then
 * releases the view. The caller can abandon the copy at any step.
 */
export function* copySnapshot(
  chain: SecretHolder,
  from: PinnedReader,
  into: SnapshotStore,
  { limits = SNAPSHOT_LIMITS, entriesPerStep = ENTRIES_PER_STEP }: CopyOptions = {},
): Generator<undefined, Result<Snapshot, SnapshotCode>> {
  try {
    const head = headOf(from);
    if (head === undefined) return reject("SNAPSHOT_NONE");
    const secret = rotationAt(viewOf(from), head.height)?.digest;
    yield* copyEntries(chain.hasher, from, into, entriesPerStep);
    const { root, chunks } = yield* planChunks(chain, secret, into, { limits, entriesPerStep });
    if (!equalBytes(root, head.root)) return reject("SNAPSHOT_DAMAGED", { height: head.height });
    into.write(chunks);
    const badListHeight = yield* copyLists(chain, from, into);
    if (badListHeight !== undefined) return reject("SNAPSHOT_DAMAGED", { list: badListHeight });
    into.write([{ key: HEAD_KEY, value: encode(stateHead, head) }]);
    return Snapshot.open(into) ?? reject("SNAPSHOT_NONE");
  } finally {
    from.release();
  }
}

function* copyEntries(
  hasher: Hasher,
  from: PinnedReader,
  into: SnapshotStore,
  entriesPerStep: number,
): Generator<undefined> {
  for (const batch of batchesOf(allEntries(from), entriesPerStep)) {
    into.write(batch.map((entry) => entryWrite(hasher, entry)));
    if (batch.length === entriesPerStep) yield;
  }
}

/** Splits items into groups of `size`. The last group may be smaller or empty. */
function* batchesOf<T>(items: Iterable<T>, size: number): Generator<readonly T[]> {
  let batch: T[] = [];
  for (const item of items) {
    if (batch.push(item) < size) continue;
    yield batch;
    batch = [];
  }
  yield batch;
}

function* planChunks(
  chain: SecretHolder,
  secret: Digest | undefined,
  copy: SnapshotStore,
  { limits, entriesPerStep }: Required<CopyOptions>,
) {
  const chunker = new Chunker(chain.hasher, limits);
  const hasher = new EntryHasher(must(saltSourceOf(chain, secret), "the ledger secret"));
  for (const batch of batchesOf(copy.entries(ENTRIES), entriesPerStep)) {
    const leaves = hasher.leavesOf(
      batch.map((it) => decodeStored(snapshotEntry, it.value, "a snapshot entry")),
    );
    for (const [i, { value }] of batch.entries()) chunker.push(must(leaves[i], "a leaf"), value.length);
    if (batch.length === entriesPerStep) yield;
  }
  const { root, chunks } = chunker.end();
  const writes: Write[] = [];
  for (const { start, proof, leaves } of chunks)
    writes.push({ key: keyIn(CHUNKS, start), value: encode(chunkRecord, { proof, leaves, secret }) });
  return { root, chunks: writes };
}

/** Copies one recent-transaction list per step. Returns the height of the first damaged list, if any. */
function* copyLists(
  chain: ChainHasher,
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

/** T-11: a complete snapshot that can be served to peers. */
export class Snapshot {
  readonly head: StateHead;
  private readonly store: SnapshotStore;
  private starts: readonly Uint8Array[] | undefined;

  private constructor(store: SnapshotStore, head: StateHead) {
    this.store = store;
    this.head = head;
  }

  /** Returns undefined if the copy is incomplete. */
  static open(store: SnapshotStore): Snapshot | undefined {
    const bytes = store.get(HEAD_KEY);
    return bytes && new Snapshot(store, decodeStored(stateHead, bytes, "the snapshot head"));
  }

  /** The first key hash of each chunk, in order. */
  *chunkStarts(): Iterable<Uint8Array> {
    for (const { key } of this.store.entries(CHUNKS)) yield key.slice(NUMBER_BYTES);
  }

  /** The encoded chunk whose range contains this key hash. */
  chunk(keyHash: Uint8Array): Uint8Array | undefined {
    if (keyHash.length !== DIGEST_BYTES) return undefined;
    const start = this.chunkStartFor(keyHash);
    const record = this.store.get(keyIn(CHUNKS, start));
    if (record === undefined) return undefined;
    const { proof, leaves: count, secret } = decodeStored(chunkRecord, record, "a chunk record");
    const leaves: { readonly key: Uint8Array; readonly value: Uint8Array }[] = [];
    if (count > 0) {
      for (const { value } of this.store.entries(ENTRIES, keyIn(ENTRIES, start))) {
        leaves.push(decodeStored(snapshotEntry, value, "a snapshot entry"));
        if (leaves.length === count) break;
      }
    }
    return encode(snapshotChunk, { proof, leaves, secret });
  }

  /** The start of the chunk that contains this key hash. There are few chunks, so their starts are cached. */
  private chunkStartFor(keyHash: Uint8Array): Uint8Array {
    this.starts ??= [...this.chunkStarts()];
    let [low, high] = [0, this.starts.length];
    while (high - low > 1) {
      const middle = (low + high) >> 1;
      if (compareBytes(this.starts[middle] ?? keyHash, keyHash) <= 0) low = middle;
      else high = middle;
    }
    return this.starts[low] ?? keyHash;
  }

  /** L-13: the recent-transaction list of this height. */
  list(height: Height): Uint8Array | undefined {
    return this.store.get(keyIn(LISTS, encode(Height.schema, height)));
  }
}
