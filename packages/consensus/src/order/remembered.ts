import { CHUNK_ENTRIES_MAX } from "../protocol/messages.ts";
import type { OrderRules } from "../protocol/rules.ts";
import type { RememberedChunk } from "../protocol/snapshot.ts";
import { maxTime } from "../protocol/time.ts";
import type { Departure } from "./cursor.ts";
import type { Entries, Entry } from "./sighting-pool.ts";

/** The transactions that one block ordered, or made impossible to order. */
interface Group {
  readonly ordered: readonly Entry[];
  /** Transactions that can no longer be ordered. Peers may still request their bodies. */
  readonly dead: readonly Entry[];
  /** The horizon at which the group can be released. */
  readonly until: bigint;
}

/**
 * A chunk is a list of txids in a snapshot. Small blocks share a chunk of at least this size, or a leader
 * could create more chunks than a snapshot can hold.
 */
const CHUNK_ENTRIES_MIN = 1_024;

/** Y-1: a chunk of ordered txids. It appears in every snapshot until the horizon reaches `until`. */
interface TimedChunk {
  readonly chunk: RememberedChunk;
  readonly until: bigint;
}

/**
 * O-2: replay protection. An ordered transaction is remembered until every timestamp that a correct lane
 * could have given it is too old to count. A transaction that can no longer be ordered is retained too,
 * because a slow lane may still report it and peers then need its body.
 *
 * A block's transactions are released together, at most twice the maximum validity (`ttl`) after the block.
 * Releasing them late does not change the order, because lookups compare their expiry with a given horizon.
 */
export class Remembered {
  private readonly entries: Entries;
  private readonly rules: OrderRules;
  private readonly ttl: bigint;
  private readonly groups: Group[] = [];
  private chunks: TimedChunk[] = [];

  constructor(entries: Entries, rules: OrderRules, ttl: bigint) {
    this.entries = entries;
    this.rules = rules;
    this.ttl = ttl;
  }

  /** Adds the transactions that a delivered block ordered or made impossible to order. */
  add(departures: readonly Departure[], horizon: bigint): void {
    this.extendChunks(this.hold(departures, horizon), horizon);
  }

  /** Y-1: restores one chunk of an exported state, preserving its boundaries. */
  restore(departures: readonly Departure[], horizon: bigint): void {
    this.chunks.push(this.timed(this.hold(departures, horizon)));
  }

  /** Keeps these transactions' entries in memory, and returns the ones that were ordered. */
  private hold(departures: readonly Departure[], horizon: bigint): RememberedChunk {
    const ordered: Entry[] = [];
    const dead: Entry[] = [];
    const transactions: RememberedChunk[number][] = [];
    let latest = 0n;
    for (const { entry, orderedUntil } of departures) {
      entry.refCount++;
      if (orderedUntil === undefined) {
        dead.push(entry);
        continue;
      }
      ordered.push(entry);
      transactions.push({ txid: entry.record.txid, validUntil: orderedUntil });
      if (orderedUntil > latest) latest = orderedUntil;
    }
    const until = maxTime(this.rules.rememberedUntil(latest, this.ttl), horizon + this.ttl);
    if (departures.length > 0) this.groups.push({ ordered, dead, until });
    return transactions;
  }

  /** Y-1: all replicas must form the same chunks. Snapshots omit expired chunks, so those never grow. */
  private extendChunks(transactions: RememberedChunk, horizon: bigint): void {
    if (transactions.length === 0) return;
    const last = this.chunks[this.chunks.length - 1];
    const isOpen = last !== undefined && last.chunk.length < CHUNK_ENTRIES_MIN && last.until > horizon;
    if (isOpen) this.chunks.pop();
    const all = isOpen ? [...last.chunk, ...transactions] : transactions;
    for (let at = 0; at < all.length; at += CHUNK_ENTRIES_MAX) {
      this.chunks.push(this.timed(all.slice(at, at + CHUNK_ENTRIES_MAX)));
    }
  }

  private timed(chunk: RememberedChunk): TimedChunk {
    let latest = 0n;
    for (const { validUntil } of chunk) if (validUntil > latest) latest = validUntil;
    return { chunk, until: this.rules.rememberedUntil(latest, this.ttl) };
  }

  /** The chunks that will not be extended, newest first. */
  *completeChunks(): Iterable<RememberedChunk> {
    for (let at = this.chunks.length - 1; at >= 0; at--) {
      const chunk = this.chunks[at]?.chunk ?? [];
      if (at < this.chunks.length - 1 || chunk.length >= CHUNK_ENTRIES_MIN) yield chunk;
    }
  }

  forget(horizon: bigint): void {
    const firstUnexpired = this.groups.findIndex(({ until }) => until > horizon);
    for (const { ordered, dead } of this.groups.splice(
      0,
      firstUnexpired < 0 ? this.groups.length : firstUnexpired,
    )) {
      for (const entry of ordered) this.entries.drop(entry);
      for (const entry of dead) this.entries.drop(entry);
    }
    if ((this.chunks[0]?.until ?? horizon + 1n) <= horizon) {
      this.chunks = this.chunks.filter(({ until }) => until > horizon);
    }
  }

  /** Y-1: the chunks that contain a transaction still remembered at this horizon, in chain order. */
  at(horizon: bigint): readonly RememberedChunk[] {
    return this.chunks.filter(({ until }) => horizon < until).map(({ chunk }) => chunk);
  }
}
