/**
 * N-40: a bounded cache of encoded state entries. It is about ten times faster than the database, and
 * serves ledgers that outgrow the engine's cache of decoded entries.
 *
 * Entries are appended to a ring buffer and overwrite the oldest ones. An eight-way set-associative table
 * maps keys to positions. An attacker who picks colliding keys can only evict entries, which costs a database
 * read.
 *
 * Positions increase forever and never wrap. An entry is intact while the write position is at most one ring
 * length ahead of it.
 *
 * The ring starts small, so that a small ledger does not pay for it. It doubles, and starts empty, when the
 * entries that were added in one lap and not removed fill half of it. Entries that are read once before they
 * are removed, such as those of the block ring (L-16), therefore do not make it grow.
 */
import { assert, byteAt } from "@touchmark/core";

const INITIAL_BYTES = 1024 * 1024;
const WAYS = 8;
/** A low estimate of the average entry size, used to size the table. */
const ENTRY_BYTES = 64;
/** Each entry starts with its key length and value length, two bytes each. */
const HEADER_BYTES = 4;
/** Larger values would evict too many others, and are not cached. */
const VALUE_BYTES_MAX = 1_024;
const NOT_FOUND = -1;
/** Copies are carved out of slabs of this size, because allocating is slower than copying. */
const SLAB_BYTES = 16 * 1_024;

export class EntryCache {
  private readonly bytesMax: number;
  private ring = new Uint8Array();
  private hashes = new Uint32Array();
  /** Each entry's position, from 1. Zero means empty, so the table needs no initialisation. */
  private starts = new Float64Array();
  private mask = 0;
  private end = 1;
  /** The position at which the current lap ends, and the bytes added minus those removed in that lap. */
  private lapEnd = 0;
  private lapBytes = 0;
  private slab = new Uint8Array(SLAB_BYTES);
  private slabEnd = 0;

  /** `bytesMax` must be a power of two. */
  constructor(bytesMax: number) {
    const buckets = bytesMax / ENTRY_BYTES / WAYS;
    assert(buckets >= 1 && Number.isInteger(Math.log2(buckets)), "the cache size must be a power of two");
    this.bytesMax = bytesMax;
    this.allocate(Math.min(INITIAL_BYTES, bytesMax));
  }

  /** The current size of the ring. */
  get bytes(): number {
    return this.ring.length;
  }

  private allocate(bytes: number): void {
    const slots = bytes / ENTRY_BYTES;
    this.ring = new Uint8Array(bytes);
    this.hashes = new Uint32Array(slots);
    this.starts = new Float64Array(slots);
    this.mask = slots / WAYS - 1;
    this.end = 1;
    this.lapEnd = bytes;
  }

  private endLap(): void {
    const { bytes } = this;
    if (bytes < this.bytesMax && 2 * this.lapBytes > bytes) this.allocate(2 * bytes);
    else this.lapEnd += bytes;
    this.lapBytes = 0;
  }

  get(key: Uint8Array): Uint8Array | undefined {
    const slot = this.find(key, hashOf(key));
    if (slot === NOT_FOUND) return undefined;
    return this.copy(this.offsetOf(slot) + HEADER_BYTES + key.length, this.valueLength(slot));
  }

  /** Copies a value, because the ring will be overwritten. */
  private copy(at: number, length: number): Uint8Array {
    if (this.slabEnd + length > SLAB_BYTES) {
      this.slab = new Uint8Array(SLAB_BYTES);
      this.slabEnd = 0;
    }
    const copy = this.slab.subarray(this.slabEnd, this.slabEnd + length);
    copy.set(this.ring.subarray(at, at + length));
    this.slabEnd += length;
    return copy;
  }

  /** Adds an entry that was read from the database and is not cached yet. */
  add(key: Uint8Array, value: Uint8Array): void {
    if (value.length > VALUE_BYTES_MAX) return;
    if (this.end >= this.lapEnd) this.endLap();
    const hash = hashOf(key);
    const slot = this.oldestSlot(hash);
    this.hashes[slot] = hash;
    this.starts[slot] = this.append(key, value);
  }

  /** Updates the entry only if it is already cached, because most written entries are never read. */
  update(key: Uint8Array, value: Uint8Array | undefined): void {
    const slot = this.find(key, hashOf(key));
    if (slot === NOT_FOUND) return;
    if (value?.length === this.valueLength(slot)) {
      this.ring.set(value, this.offsetOf(slot) + HEADER_BYTES + key.length);
      return;
    }
    this.lapBytes -= HEADER_BYTES + key.length + this.valueLength(slot);
    this.starts[slot] = 0;
    if (value !== undefined) this.add(key, value);
  }

  private append(key: Uint8Array, value: Uint8Array): number {
    const { ring } = this;
    const size = HEADER_BYTES + key.length + value.length;
    const left = ring.length - (this.end % ring.length);
    // An entry never wraps around the end of the ring.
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
    this.lapBytes += size;
    return start;
  }

  /** The slot of the key's entry, if it is intact. */
  private find(key: Uint8Array, hash: number): number {
    const first = (hash & this.mask) * WAYS;
    for (let slot = first; slot < first + WAYS; slot++) {
      if (this.hashes[slot] === hash && this.isIntact(slot) && this.hasKey(slot, key)) return slot;
    }
    return NOT_FOUND;
  }

  private isIntact(slot: number): boolean {
    const start = this.starts[slot] ?? 0;
    return start > 0 && this.end - start <= this.ring.length;
  }

  private hasKey(slot: number, key: Uint8Array): boolean {
    const { ring } = this;
    const at = this.offsetOf(slot);
    if (byteAt(ring, at) * 256 + byteAt(ring, at + 1) !== key.length) return false;
    for (let i = 0; i < key.length; i++) if (ring[at + HEADER_BYTES + i] !== key[i]) return false;
    return true;
  }

  private offsetOf(slot: number): number {
    // Equals the position modulo the ring length, even beyond 2³², where `%` would be much slower.
    return (this.starts[slot] ?? 0) & (this.ring.length - 1);
  }

  private valueLength(slot: number): number {
    const at = this.offsetOf(slot) + 2;
    return byteAt(this.ring, at) * 256 + byteAt(this.ring, at + 1);
  }

  private oldestSlot(hash: number): number {
    const first = (hash & this.mask) * WAYS;
    let oldest = first;
    for (let slot = first + 1; slot < first + WAYS; slot++) {
      if ((this.starts[slot] ?? 0) < (this.starts[oldest] ?? 0)) oldest = slot;
    }
    return oldest;
  }
}

function hashOf(key: Uint8Array): number {
  let hash = key.length;
  for (let i = 0; i < key.length; i++) hash = Math.imul(hash ^ byteAt(key, i), 0x0100_0193);
  // Mixes the high bits into the low bits, which select the bucket.
  return (hash ^ (hash >>> 15)) >>> 0;
}
