/**
 * N-40: leaves as bytes, as many as have room. A ledger that outgrows what the engine keeps in memory would else be read
 * from the database again and again, which takes ten times as long.
 *
 * One ring of memory: what is newest goes where the oldest was. A table of buckets says where a key's entry begins; each
 * has room for eight, and one that is full forgets its oldest. So whoever chooses keys can make others' leaves be
 * forgotten, which costs a read, and nothing else.
 *
 * Places count on for ever, and never wrap: an entry is whole while the ring's end is less than a ring ahead of it.
 */
import { assert, byteAt } from "@touchmark/core";

const WAYS = 8;
/** On average an entry has more. */
const ENTRY_BYTES = 64;
/** Before an entry's key: its length and that of the value, in two bytes each. */
const HEADER_BYTES = 4;
/** What is longer would drive out many others. */
const VALUE_BYTES_MAX = 1_024;
const NOTHING = -1;
/** Copies stand in pieces of so many bytes: the runtime takes longer for memory of its own than for a copy. */
const CHUNK_BYTES = 16 * 1_024;

export class LeafCache {
  private readonly ring: Uint8Array;
  private readonly hashes: Uint32Array;
  /** Where the entry of each hash begins, counted from 1; 0 where there is none. So memory that isn't used isn't touched. */
  private readonly starts: Float64Array;
  private readonly mask: number;
  private end = 1;
  private chunk = new Uint8Array(CHUNK_BYTES);
  private chunkEnd = 0;

  /** A power of two. */
  constructor(bytes: number) {
    const buckets = bytes / ENTRY_BYTES / WAYS;
    assert(buckets >= 1 && Number.isInteger(Math.log2(buckets)), "a ring has a power of two bytes");
    this.ring = new Uint8Array(bytes);
    this.hashes = new Uint32Array(buckets * WAYS);
    this.starts = new Float64Array(buckets * WAYS);
    this.mask = buckets - 1;
  }

  get(key: Uint8Array): Uint8Array | undefined {
    const slot = this.find(key, hashOf(key));
    if (slot === NOTHING) return undefined;
    return this.copy(this.placeOf(slot) + HEADER_BYTES + key.length, this.valueLength(slot));
  }

  /** The ring's bytes are soon others'. */
  private copy(at: number, length: number): Uint8Array {
    if (this.chunkEnd + length > CHUNK_BYTES) {
      this.chunk = new Uint8Array(CHUNK_BYTES);
      this.chunkEnd = 0;
    }
    const copy = this.chunk.subarray(this.chunkEnd, this.chunkEnd + length);
    copy.set(this.ring.subarray(at, at + length));
    this.chunkEnd += length;
    return copy;
  }

  /** A leaf that isn't here yet, as it was read. */
  add(key: Uint8Array, value: Uint8Array): void {
    if (value.length > VALUE_BYTES_MAX) return;
    const hash = hashOf(key);
    const slot = this.oldestOf(hash);
    this.hashes[slot] = hash;
    this.starts[slot] = this.append(key, value);
  }

  /** What was written. What nobody has read before takes no room: most of it is never asked for. */
  change(key: Uint8Array, value: Uint8Array | undefined): void {
    const slot = this.find(key, hashOf(key));
    if (slot === NOTHING) return;
    if (value?.length === this.valueLength(slot)) {
      this.ring.set(value, this.placeOf(slot) + HEADER_BYTES + key.length);
      return;
    }
    this.starts[slot] = 0;
    if (value !== undefined) this.add(key, value);
  }

  private append(key: Uint8Array, value: Uint8Array): number {
    const { ring } = this;
    const size = HEADER_BYTES + key.length + value.length;
    const left = ring.length - (this.end % ring.length);
    // No entry goes over the ring's edge.
    if (size > left) this.end += left;
    const start = this.end;
    const at = start % ring.length;
    ring[at] = key.length >> 8;
    ring[at + 1] = key.length & 255;
    ring[at + 2] = value.length >> 8;
    ring[at + 3] = value.length & 255;
    ring.set(key, at + HEADER_BYTES);
    ring.set(value, at + HEADER_BYTES + key.length);
    this.end += size;
    return start;
  }

  /** The slot of the key's entry, if it is whole. */
  private find(key: Uint8Array, hash: number): number {
    const first = (hash & this.mask) * WAYS;
    for (let slot = first; slot < first + WAYS; slot++)
      if (this.hashes[slot] === hash && this.isWhole(slot) && this.isOf(slot, key)) return slot;
    return NOTHING;
  }

  private isWhole(slot: number): boolean {
    const start = this.starts[slot] ?? 0;
    return start > 0 && this.end - start <= this.ring.length;
  }

  private isOf(slot: number, key: Uint8Array): boolean {
    const { ring } = this;
    const at = this.placeOf(slot);
    if (byteAt(ring, at) * 256 + byteAt(ring, at + 1) !== key.length) return false;
    for (let i = 0; i < key.length; i++) if (ring[at + HEADER_BYTES + i] !== key[i]) return false;
    return true;
  }

  private placeOf(slot: number): number {
    // The lowest bits are right beyond 2³² too, and a remainder of such numbers is a call of the C library.
    return (this.starts[slot] ?? 0) & (this.ring.length - 1);
  }

  private valueLength(slot: number): number {
    const at = this.placeOf(slot) + 2;
    return byteAt(this.ring, at) * 256 + byteAt(this.ring, at + 1);
  }

  private oldestOf(hash: number): number {
    const first = (hash & this.mask) * WAYS;
    let oldest = first;
    for (let slot = first + 1; slot < first + WAYS; slot++)
      if ((this.starts[slot] ?? 0) < (this.starts[oldest] ?? 0)) oldest = slot;
    return oldest;
  }
}

function hashOf(key: Uint8Array): number {
  let hash = key.length;
  for (let i = 0; i < key.length; i++) hash = Math.imul(hash ^ byteAt(key, i), 0x0100_0193);
  // The last bytes count for the lowest bits too, which choose the bucket.
  return (hash ^ (hash >>> 15)) >>> 0;
}
