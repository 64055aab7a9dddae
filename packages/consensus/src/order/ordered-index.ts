import { must, type Nanos, type Txid } from "@touchmark/core";
import { CHUNK_ENTRIES_MAX } from "../protocol/messages.ts";
import type { PackedChunk } from "../protocol/packed-chunk.ts";
import type { TxidHash } from "./txid-hash.ts";

/** Shards resize independently, so that one resize moves only a few thousand entries. */
const SHARD_BITS = 8;
const SHARD_SLOTS_MIN = 8;
/** A shard doubles above this share of used slots, and halves below a quarter of it. */
const LOAD_MAX = 0.75;
/** A location is a chunk's id and a position in that chunk, in 32 bits. */
const POSITION_BITS = 31 - Math.clz32(CHUNK_ENTRIES_MAX);
const CHUNK_IDS = 1 << (32 - POSITION_BITS);
const EMPTY = 0;

/**
 * O-2: finds recently ordered transactions by txid. It is a hash table of locations in packed chunks, so it
 * needs about 16 bytes per transaction and no objects.
 */
export class OrderedIndex {
  private readonly hash: TxidHash;
  private readonly shards: (Shard | undefined)[] = [];
  private readonly chunks = new Map<number, PackedChunk>();
  private nextId = 0;

  constructor(hash: TxidHash) {
    this.hash = hash;
  }

  /** Returns the chunk's id. */
  add(chunk: PackedChunk): number {
    const id = this.nextId;
    this.nextId = (id + 1) % CHUNK_IDS;
    this.extend(id, chunk);
    return id;
  }

  /** Replaces a chunk with a longer one that starts with the same entries. */
  extend(id: number, chunk: PackedChunk): void {
    for (let i = this.chunks.get(id)?.length ?? 0; i < chunk.length; i++) {
      const hash = this.hash.of(chunk.bytes, chunk.txidOffset(i));
      this.shardOf(hash).insert(hash, (id << POSITION_BITS) | i);
    }
    this.chunks.set(id, chunk);
  }

  remove(id: number): void {
    const chunk = must(this.chunks.get(id), "indexed chunk");
    for (let i = 0; i < chunk.length; i++) {
      const hash = this.hash.of(chunk.bytes, chunk.txidOffset(i));
      this.shardOf(hash).remove(hash, (id << POSITION_BITS) | i);
    }
    this.chunks.delete(id);
  }

  /** The transaction's `validUntil`, if a chunk contains it. */
  find(txid: Txid, hash = this.hash.of(txid, 0)): Nanos | undefined {
    const shard = this.shards[hash >>> (32 - SHARD_BITS)];
    if (shard === undefined) return undefined;
    const { slots } = shard;
    for (let at = shard.home(hash); slots[at] !== EMPTY; at = shard.next(at)) {
      if (slots[at] !== hash) continue;
      const location = slots[at + 1] ?? 0;
      const chunk = must(this.chunks.get(location >>> POSITION_BITS), "indexed chunk");
      const position = location & (CHUNK_ENTRIES_MAX - 1);
      if (chunk.hasTxidAt(position, txid)) return chunk.timeAt(position);
    }
    return undefined;
  }

  private shardOf(hash: number): Shard {
    const index = hash >>> (32 - SHARD_BITS);
    this.shards[index] ??= new Shard();
    return this.shards[index];
  }
}

/** An open-addressing table with linear probing. A slot is two elements: a hash and a location. */
class Shard {
  slots = new Int32Array(2 * SHARD_SLOTS_MIN);
  private size = 0;

  home(hash: number): number {
    return hash & (this.slots.length - 2);
  }

  next(at: number): number {
    return (at + 2) & (this.slots.length - 2);
  }

  insert(hash: number, location: number): void {
    if (2 * ++this.size > LOAD_MAX * this.slots.length) this.resize(2 * this.slots.length);
    this.place(hash, location);
  }

  private place(hash: number, location: number): void {
    let at = this.home(hash);
    while (this.slots[at] !== EMPTY) at = this.next(at);
    this.slots[at] = hash;
    this.slots[at + 1] = location;
  }

  /** The entry must be present. */
  remove(hash: number, location: number): void {
    const { slots } = this;
    const mask = slots.length - 2;
    let hole = this.home(hash);
    while (slots[hole] !== hash || slots[hole + 1] !== location) hole = this.next(hole);

    // A search stops at an empty slot, so move back each later entry whose search passes the hole.
    for (let at = this.next(hole); slots[at] !== EMPTY; at = this.next(at)) {
      // Both distances wrap around. An entry stays if its home lies between the hole and its slot.
      if (((at - this.home(slots[at] ?? 0)) & mask) < ((at - hole) & mask)) continue;
      slots[hole] = slots[at] ?? 0;
      slots[hole + 1] = slots[at + 1] ?? 0;
      hole = at;
    }
    slots[hole] = EMPTY;
    this.size--;

    const isSparse = 8 * this.size < LOAD_MAX * slots.length;
    if (isSparse && slots.length > 2 * SHARD_SLOTS_MIN) this.resize(slots.length / 2);
  }

  private resize(length: number): void {
    const old = this.slots;
    this.slots = new Int32Array(length);
    for (let at = 0; at < old.length; at += 2) {
      if (old[at] !== EMPTY) this.place(old[at] ?? 0, old[at + 1] ?? 0);
    }
  }
}
