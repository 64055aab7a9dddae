/**
 * N-391: the writes to the chain database since its last flush, in memory that all threads share. One thread
 * writes. The others read without locks and without messages.
 *
 * The memory is divided into slots. Each flush starts a new "generation" in the next slot, so a reader can
 * finish with the previous one. A slot is an append-only list of entries and a chained hash table over them.
 * The newest entry of a key comes first in its chain.
 */
import { randomInt } from "node:crypto";
import { getEnvironmentData, setEnvironmentData } from "node:worker_threads";
import { byteAt } from "@touchmark/core";
import type { Write } from "@touchmark/engine";

const SLOTS = 4;
/** Holds about three blocks of 10,000 transfers. Pages that are never written use no memory. */
const SLOT_BYTES = 8 * 1024 * 1024;
const BUCKETS = 1 << 15;
const WORD_BYTES = 4;

/** The first words of the memory. `ENDS` has one word per slot: the end of its committed entries. */
const GENERATION = 0;
const SEED = 1;
const ENDS = 2;
const TABLES = ENDS + SLOTS;
const ENTRIES = TABLES + SLOTS * BUCKETS;
const SLOT_WORDS = SLOT_BYTES / WORD_BYTES;

/** The first words of an entry. Its key and value follow. */
const PREVIOUS = 0;
const HASH = 1;
const KEY_LENGTH = 2;
const VALUE_LENGTH = 3;
const ENTRY_HEADER_WORDS = 4;
/** The value length of a deletion. */
const DELETED = -1;
const NO_ENTRY = 0;

/** The committed entries of one generation at one moment. */
export interface BufferView {
  readonly generation: number;
  readonly end: number;
}

/** A view with its memory, so that a message can pass it to another thread without copying its writes. */
export interface SharedView {
  readonly memory: SharedArrayBuffer;
  readonly view: BufferView;
}

/** Both bounds are inclusive. */
export interface KeyRange {
  readonly first: Uint8Array;
  readonly last: Uint8Array;
}

function wordsOf(keyLength: number, valueLength: number): number {
  return ENTRY_HEADER_WORDS + Math.ceil((keyLength + Math.max(0, valueLength)) / WORD_BYTES);
}

function startOf(generation: number): number {
  return ENTRIES + (generation % SLOTS) * SLOT_WORDS;
}

function registryKey(path: string): string {
  return `touchmark write buffer ${path}`;
}

export class WriteBuffer {
  readonly memory: SharedArrayBuffer;
  private readonly words: Int32Array;
  private readonly bytes: Uint8Array;
  private readonly seed: number;

  private constructor(memory: SharedArrayBuffer) {
    this.memory = memory;
    this.words = new Int32Array(memory);
    this.bytes = new Uint8Array(memory);
    this.seed = this.word(SEED);
  }

  static create(): WriteBuffer {
    const memory = new SharedArrayBuffer((ENTRIES + SLOTS * SLOT_WORDS) * WORD_BYTES);
    const words = new Int32Array(memory);
    // Clients choose some keys. A secret seed keeps them from filling one bucket.
    words[SEED] = randomInt(2 ** 31);
    words[ENDS] = startOf(0);
    return new WriteBuffer(memory);
  }

  /** Creates the buffer of a database, for this thread and for every thread that is started afterwards. */
  static share(path: string): void {
    setEnvironmentData(registryKey(path), WriteBuffer.create().memory);
  }

  static unshare(path: string): void {
    setEnvironmentData(registryKey(path), undefined);
  }

  static sharedFor(path: string): WriteBuffer | undefined {
    const memory: unknown = getEnvironmentData(registryKey(path));
    return memory instanceof SharedArrayBuffer ? new WriteBuffer(memory) : undefined;
  }

  /** The `latestWrites` of a view. Any thread can read them while the writing thread appends further batches. */
  static writesOf({ memory, view }: SharedView): Iterable<Write> {
    return new WriteBuffer(memory).latestWrites(view);
  }

  get generation(): number {
    return Atomics.load(this.words, GENERATION);
  }

  get isEmpty(): boolean {
    const { generation, end } = this.view();
    return end === startOf(generation);
  }

  view(generation: number = this.generation): BufferView {
    return { generation, end: Atomics.load(this.words, ENDS + (generation % SLOTS)) };
  }

  /**
   * Whether the view is still safe to read. If not, its slot may have been reused, and anything read from the view
   * must be discarded.
   */
  isValid({ generation }: BufferView): boolean {
    return this.generation - generation < SLOTS - 1;
  }

  /** The latest write to a key, as a copy. */
  find(view: BufferView, key: Uint8Array): Pick<Write, "value"> | undefined {
    const entry = this.findEntry(view, key, this.hashOf(key));
    return entry === NO_ENTRY ? undefined : { value: this.valueOf(entry) };
  }

  /** The latest write to each key in a range, in no particular order. */
  inRange(view: BufferView, { first, last }: KeyRange): readonly Write[] {
    const writes: Write[] = [];
    for (let entry = startOf(view.generation); entry < view.end; entry = this.after(entry)) {
      if (this.compareKey(entry, first) < 0 || this.compareKey(entry, last) > 0) continue;
      const start = (entry + ENTRY_HEADER_WORDS) * WORD_BYTES;
      const key = this.bytes.slice(start, start + this.word(entry + KEY_LENGTH));
      if (this.findEntry(view, key, this.word(entry + HASH)) === entry) {
        writes.push({ key, value: this.valueOf(entry) });
      }
    }
    return writes;
  }

  /** Adds a batch, which readers see completely or not at all. Returns false if it does not fit. */
  append(batch: readonly Write[]): boolean {
    const { generation, end } = this.view();
    let size = 0;
    for (const { key, value } of batch) size += wordsOf(key.length, value?.length ?? DELETED);
    if (end + size > startOf(generation) + SLOT_WORDS) return false;
    let entry = end;
    for (const write of batch) entry = this.put(generation, entry, write);
    Atomics.store(this.words, ENDS + (generation % SLOTS), entry);
    return true;
  }

  /**
   * The latest write to each key, or to each key below `before`. Keys and values are not copied, so use them before
   * the next generation starts.
   */
  *latestWrites(view: BufferView, before?: Uint8Array): Iterable<Write> {
    const { bytes } = this;
    for (let entry = startOf(view.generation); entry < view.end; entry = this.after(entry)) {
      if (before !== undefined && this.compareKey(entry, before) >= 0) continue;

      const start = (entry + ENTRY_HEADER_WORDS) * WORD_BYTES;
      const keyEnd = start + this.word(entry + KEY_LENGTH);
      const key = bytes.subarray(start, keyEnd);
      const isLatest = this.findEntry(view, key, this.word(entry + HASH)) === entry;
      if (!isLatest) continue;

      const length = this.word(entry + VALUE_LENGTH);
      yield { key, value: length === DELETED ? undefined : bytes.subarray(keyEnd, keyEnd + length) };
    }
  }

  /** Drops the entries of a view once the database has them. Later entries move to the next generation. */
  startGeneration(flushed: BufferView): void {
    const { generation, end } = this.view();
    const next = generation + 1;
    const table = TABLES + (next % SLOTS) * BUCKETS;
    this.words.fill(NO_ENTRY, table, table + BUCKETS);
    const nextEnd = startOf(next) + end - flushed.end;
    this.words.copyWithin(startOf(next), flushed.end, end);
    for (let entry = startOf(next); entry < nextEnd; entry = this.after(entry)) this.link(next, entry);
    Atomics.store(this.words, ENDS + (next % SLOTS), nextEnd);
    Atomics.store(this.words, GENERATION, next);
  }

  /** Returns the position after the new entry. */
  private put(generation: number, entry: number, { key, value }: Write): number {
    const { words, bytes } = this;
    const start = (entry + ENTRY_HEADER_WORDS) * WORD_BYTES;
    words[entry + HASH] = this.hashOf(key);
    words[entry + KEY_LENGTH] = key.length;
    words[entry + VALUE_LENGTH] = value?.length ?? DELETED;
    bytes.set(key, start);
    if (value !== undefined) bytes.set(value, start + key.length);
    this.link(generation, entry);
    return this.after(entry);
  }

  /** Makes a complete entry the first in its chain. */
  private link(generation: number, entry: number): void {
    const bucket = bucketOf(generation, this.word(entry + HASH));
    this.words[entry + PREVIOUS] = this.word(bucket);
    Atomics.store(this.words, bucket, entry);
  }

  private findEntry({ generation, end }: BufferView, key: Uint8Array, hash: number): number {
    let entry = Atomics.load(this.words, bucketOf(generation, hash));
    while (entry > NO_ENTRY) {
      if (entry < end && this.word(entry + HASH) === hash && this.compareKey(entry, key) === 0) return entry;
      // Chains lead backwards. The minimum ends the loop even in a slot that is being reused.
      entry = Math.min(this.word(entry + PREVIOUS), entry - 1);
    }
    return NO_ENTRY;
  }

  private after(entry: number): number {
    return entry + wordsOf(Math.max(0, this.word(entry + KEY_LENGTH)), this.word(entry + VALUE_LENGTH));
  }

  private compareKey(entry: number, key: Uint8Array): number {
    const start = (entry + ENTRY_HEADER_WORDS) * WORD_BYTES;
    const length = this.word(entry + KEY_LENGTH);
    for (let i = 0; i < length && i < key.length; i++) {
      const difference = (this.bytes[start + i] ?? 0) - (key[i] ?? 0);
      if (difference !== 0) return difference;
    }
    return length - key.length;
  }

  private valueOf(entry: number): Uint8Array | undefined {
    const length = this.word(entry + VALUE_LENGTH);
    const start = (entry + ENTRY_HEADER_WORDS) * WORD_BYTES + this.word(entry + KEY_LENGTH);
    return length === DELETED ? undefined : this.bytes.slice(start, start + length);
  }

  private word(index: number): number {
    return this.words[index] ?? 0;
  }

  private hashOf(key: Uint8Array): number {
    let hash = this.seed;
    for (let i = 0; i < key.length; i++) hash = Math.imul(hash ^ byteAt(key, i), 0x0100_0193);
    // Mixes the high bits into the low bits, which select the bucket.
    return hash ^ (hash >>> 15);
  }
}

function bucketOf(generation: number, hash: number): number {
  return TABLES + (generation % SLOTS) * BUCKETS + (hash & (BUCKETS - 1));
}
