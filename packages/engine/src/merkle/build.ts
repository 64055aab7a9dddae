/**
 * T-5: builds a tree from entries in any order, in bounded memory. Inserting them directly would read and write
 * one page per entry. They are therefore first divided by key hash, with the page store as temporary space.
 */
import { byteAt } from "@touchmark/core";
import { ChangeList } from "./changes.ts";
import { LEAF_BYTES } from "./digest.ts";
import { type EntryChange, EntryHasher, type TreeKeying } from "./entry-hasher.ts";
import { decodeLeaf, encodedLeafWords, encodeLeaf, type WordBuffer } from "./leaves.ts";
import type { PageStore, Paging } from "./page-store.ts";
import { WORDS_PER_DIGEST, WORDS_PER_ROW } from "./rows.ts";
import { StateTree } from "./tree.ts";

const BATCH_ENTRIES = 4_096;
const BUCKET_BITS = 10;
const BUCKETS = 1 << BUCKET_BITS;
/** The buffers of all buckets take 32 MiB. */
const BUCKET_WORDS = 8_192;
/** The most leaves in one update. A bucket has this many in a state of 134 million entries. */
const UPDATE_LEAVES_MAX = 131_072;

/** Counts entries. The total is unknown until all of them have been read, and `done` then starts again. */
export type BuildListener = (done: number, total?: number) => void;

export function buildTree(
  keying: TreeKeying,
  entries: Iterable<EntryChange>,
  paging?: Paging,
  onProgress?: BuildListener,
): StateTree {
  let batches = hashedBatches(keying, entries);
  let total: number | undefined;
  if (paging !== undefined) {
    const buckets = new Buckets(paging.pages);
    for (const batch of batches) {
      buckets.add(batch);
      total = (total ?? 0) + batch.length;
      onProgress?.(total);
    }
    batches = buckets.batches();
  }
  const tree = new StateTree(keying.hasher, paging);
  for (const batch of batches) {
    tree.update(batch);
    onProgress?.(tree.size, total);
  }
  return tree;
}

function* hashedBatches(keying: TreeKeying, entries: Iterable<EntryChange>): Iterable<ChangeList> {
  const hasher = new EntryHasher(keying);
  const changes = new ChangeList();
  const batch: EntryChange[] = [];
  for (const entry of entries) {
    if (batch.push(entry) === BATCH_ENTRIES) yield hasher.changesOf(batch.splice(0), changes);
  }
  yield hasher.changesOf(batch, changes);
}

class Buckets implements WordBuffer {
  readonly words = new Uint32Array(BUCKETS * BUCKET_WORDS);
  readonly bytes = new Uint8Array(this.words.buffer);
  readonly #pages: PageStore;
  readonly #lengths = new Uint32Array(BUCKETS);
  /** The addresses of each bucket's full buffers. */
  readonly #written = Array.from({ length: BUCKETS }, (): number[] => []);

  constructor(pages: PageStore) {
    this.#pages = pages;
  }

  add({ rows, words, keys }: ChangeList): void {
    keys.forEach((key, i) => {
      const prefix = (byteAt(rows, i * LEAF_BYTES) << 8) | byteAt(rows, i * LEAF_BYTES + 1);
      const bucket = prefix >> (16 - BUCKET_BITS);
      const size = encodedLeafWords(key.length);
      let length = this.#lengths[bucket] ?? 0;
      if (length + size > BUCKET_WORDS) {
        this.#written[bucket]?.push(this.#pages.append(this.#bufferOf(bucket)));
        length = 0;
      }
      encodeLeaf(this, bucket * BUCKET_WORDS + length, words, i * WORDS_PER_ROW, key);
      this.#lengths[bucket] = length + size;
    });
  }

  *batches(): Iterable<ChangeList> {
    const changes = new ChangeList();
    for (const [bucket, addresses] of this.#written.entries()) {
      for (const address of addresses) {
        const words = this.#pages.read(address);
        if (words === undefined) throw this.#pages.damaged("page", `temporary page ${address} is damaged`);
        addLeaves(changes, words);
        yield* takeIfAtLeast(changes, UPDATE_LEAVES_MAX);
      }
      addLeaves(changes, this.#bufferOf(bucket));
      yield* takeIfAtLeast(changes, BATCH_ENTRIES);
    }
    yield changes;
  }

  #bufferOf(bucket: number): Uint32Array {
    const start = bucket * BUCKET_WORDS;
    return this.words.subarray(start, start + (this.#lengths[bucket] ?? 0));
  }
}

function* takeIfAtLeast(changes: ChangeList, length: number): Iterable<ChangeList> {
  if (changes.length < length) return;
  yield changes;
  changes.clear();
}

function addLeaves(changes: ChangeList, encoded: Uint32Array): void {
  // The changes keep views of the keys.
  const words = encoded.slice();
  for (let at = 0; at < words.length;) {
    const { key, hashesAt } = decodeLeaf(words, at);
    changes.add(key, words, hashesAt, words, hashesAt + WORDS_PER_DIGEST);
    at += encodedLeafWords(key.length);
  }
}
