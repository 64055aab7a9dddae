import { CHUNK_ENTRIES_MAX, type Chunk } from "../protocol/messages.ts";
import { PackedChunk } from "../protocol/packed-chunk.ts";
import type { OrderRules } from "../protocol/rules.ts";
import { maxTime } from "../protocol/time.ts";
import type { OrderedIndex } from "./ordered-index.ts";
import type { Departure } from "./step.ts";
import type { Entries, Entry } from "./transaction-table.ts";

/** The transactions that one block made impossible to order. Peers may still request their bodies. */
interface DeadGroup {
  readonly entries: readonly Entry[];
  /** The horizon at which the group can be released. */
  readonly until: bigint;
}

/**
 * A chunk is a list of txids in a snapshot. Small blocks share a chunk of at least this size, or a leader
 * could create more chunks than a snapshot can hold.
 */
const CHUNK_ENTRIES_MIN = 1_024;

/** After the horizon jumps, freeing every expired chunk at once would stall the thread. */
const FREED_ENTRIES_PER_BLOCK_MIN = 16_384;

/** Y-1: a chunk of ordered txids. It appears in every snapshot until the horizon reaches `until`. */
interface TimedChunk {
  /** The chunk's id in the index. */
  readonly id: number;
  chunk: PackedChunk;
  until: bigint;
}

/**
 * O-2: replay protection. An ordered transaction is remembered until every timestamp that a correct lane
 * could have given it is too old to count. It is stored only as an entry of a packed chunk, which snapshots
 * share. A transaction that can no longer be ordered keeps its record, because a slow lane may still report
 * it and peers then need its body.
 *
 * A chunk's transactions are freed together. Freeing them late does not change the order, because lookups
 * compare their expiry with a given horizon.
 */
export class Remembered {
  private readonly entries: Entries;
  private readonly index: OrderedIndex;
  private readonly rules: OrderRules;
  private readonly ttl: bigint;
  private readonly dead: DeadGroup[] = [];
  private chunks: TimedChunk[] = [];
  /** Chunks that no snapshot will contain any more, but that are still in the index. */
  private readonly expired: TimedChunk[] = [];

  constructor(entries: Entries, index: OrderedIndex, rules: OrderRules, ttl: bigint) {
    this.entries = entries;
    this.index = index;
    this.rules = rules;
    this.ttl = ttl;
  }

  /** Adds the transactions that a delivered block ordered or made impossible to order, and frees old ones. */
  advance(departures: readonly Departure[], horizon: bigint): void {
    const ordered: Chunk[number][] = [];
    const dead: Entry[] = [];
    for (const { entry, orderedUntil } of departures) {
      if (orderedUntil === undefined) dead.push(entry);
      else ordered.push({ txid: entry.record.txid, at: orderedUntil });
    }
    for (const entry of dead) entry.refCount++;
    if (dead.length > 0) this.dead.push({ entries: dead, until: horizon + this.ttl });
    if (ordered.length > 0) this.append(ordered, horizon);
    this.forget(horizon);
    this.free(FREED_ENTRIES_PER_BLOCK_MIN + ordered.length);
  }

  /** Y-1: restores one chunk of an exported state, preserving its boundaries. */
  restore(chunk: PackedChunk): void {
    let latest = 0n;
    for (let i = 0; i < chunk.length; i++) latest = maxTime<bigint>(latest, chunk.timeAt(i));
    const until = this.rules.rememberedUntil(latest, this.ttl);
    this.chunks.push({ id: this.index.add(chunk), chunk, until });
  }

  /** Y-1: all replicas must form the same chunks. Snapshots omit expired chunks, so those never grow. */
  private append(ordered: Chunk, horizon: bigint): void {
    const last = this.chunks.at(-1);
    let at = 0;
    if (last !== undefined && last.chunk.length < CHUNK_ENTRIES_MIN && last.until > horizon) {
      at = CHUNK_ENTRIES_MAX - last.chunk.length;
      const added = ordered.slice(0, at);
      last.chunk = last.chunk.concat(PackedChunk.of(added));
      last.until = maxTime(last.until, this.untilOf(added));
      this.index.extend(last.id, last.chunk);
    }
    for (; at < ordered.length; at += CHUNK_ENTRIES_MAX) {
      const added = ordered.slice(at, at + CHUNK_ENTRIES_MAX);
      const chunk = PackedChunk.of(added);
      this.chunks.push({ id: this.index.add(chunk), chunk, until: this.untilOf(added) });
    }
  }

  private untilOf(entries: Chunk): bigint {
    let latest = 0n;
    for (const { at } of entries) if (at > latest) latest = at;
    return this.rules.rememberedUntil(latest, this.ttl);
  }

  /** The chunks that will not be extended, newest first. */
  *completeChunks(): Iterable<PackedChunk> {
    for (let at = this.chunks.length - 1; at >= 0; at--) {
      const chunk = this.chunks[at]?.chunk;
      if (chunk !== undefined && (at < this.chunks.length - 1 || chunk.length >= CHUNK_ENTRIES_MIN)) {
        yield chunk;
      }
    }
  }

  private forget(horizon: bigint): void {
    while ((this.dead[0]?.until ?? horizon + 1n) <= horizon) {
      for (const entry of this.dead.shift()?.entries ?? []) this.entries.drop(entry);
    }
    if ((this.chunks[0]?.until ?? horizon + 1n) > horizon) return;
    for (const it of this.chunks) if (it.until <= horizon) this.expired.push(it);
    this.chunks = this.chunks.filter(({ until }) => until > horizon);
  }

  private free(entriesMax: number): void {
    for (let freed = 0; freed < entriesMax;) {
      const next = this.expired.pop();
      if (next === undefined) return;
      this.index.remove(next.id);
      freed += next.chunk.length;
    }
  }

  /** Y-1: the chunks that contain a transaction still remembered at this horizon, in chain order. */
  at(horizon: bigint): readonly PackedChunk[] {
    return this.chunks.filter(({ until }) => horizon < until).map(({ chunk }) => chunk);
  }
}
