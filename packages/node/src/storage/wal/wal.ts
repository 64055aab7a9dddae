/**
 * N-30: the write-ahead log (WAL). It stores consensus records, each at a numbered position, and the bodies
 * (signed bytes) of pending transactions. One fsynced write, called a "commit", is in progress at a time.
 * Everything appended meanwhile collects in the "open" commit, which is written next.
 *
 * The "head" is a stored record that says where the log starts. Truncation first makes a new head durable and
 * then deletes the keys before it in small steps, so a crash never leaves a gap.
 */
import { setImmediate as nextTurn } from "node:timers/promises";
import { type Chain, type WalChunk, WalCodec, type WalRecord } from "@touchmark/consensus";
import { assert, bytesToKey, type Txid } from "@touchmark/core";
import type { WalPort } from "../../consensus/ports.ts";
import { NodeError } from "../../runtime/errors.ts";
import { toStoreError } from "../level-client.ts";
import { type Database, openLevel } from "../open-level.ts";
import {
  addChecksum,
  bodyKey,
  type ChunkRefCounts,
  chunkKey,
  commitKey,
  encodeCommit,
  encodeHead,
  HEAD_KEY,
  StoredBodies,
  type StoredRecord,
  WAL_FORMAT,
} from "./wal-format.ts";
import { type RecoveredWal, type RecoveryResult, WalRecovery } from "./wal-recovery.ts";

/** A group commit: data that becomes durable together, and the callbacks that wait for it. */
class Commit {
  readonly records: StoredRecord[] = [];
  readonly chunks: WalChunk[] = [];
  /** Keyed by `bytesToKey(txid)`, like `deleted`. */
  readonly bodies = new Map<string, { readonly txid: Txid; readonly bytes: Uint8Array }>();
  readonly deleted = new Map<string, Txid>();
  readonly callbacks: (() => void)[] = [];

  /** Deletions do not count, because no callback ever depends on them. */
  get hasData(): boolean {
    return this.records.length > 0 || this.bodies.size > 0;
  }

  get isEmpty(): boolean {
    return !this.hasData && this.deleted.size === 0;
  }
}

export interface WalOptions {
  /** A directory for this WAL alone. Created if it does not exist. */
  readonly path: string;
  readonly chain: Chain;
  /** N-32: a write failed. Nothing becomes durable afterwards, and no more callbacks run. */
  readonly onFailure: (error: NodeError) => void;
}

type Batch = ReturnType<Database["batch"]>;

/** Small, because the WAL is read only at startup. */
const CACHE_BYTES = 1024 * 1024;
/** LevelDB's lock only excludes other processes, so this set rejects a second owner in the same process. */
const openPaths = new Set<string>();
/** Obsolete keys deleted per write: in a write that stores data, and in one that does not. */
const [DELETES_WITH_DATA, DELETES_WITHOUT_DATA] = [32, 256];
/** Data that no callback waits for is written with the next commit, or after this delay. */
const FLUSH_DELAY_MS = 20;

export class Wal implements WalPort {
  readonly path: string;
  private readonly db: Database;
  private readonly format: WalCodec;
  private readonly onFailure: (error: NodeError) => void;
  private recovered: RecoveredWal | undefined;
  /** The head on disk, or being written. */
  private head: RecoveryResult["head"];
  /** The position of the first record of each commit, from the head on. */
  private readonly positions: number[];
  private nextPosition: number;
  /** The position to which the next write moves the head. */
  private truncateAt: number | undefined;
  private readonly chunks: ChunkRefCounts;
  /** The bodies on disk, or being written. */
  private readonly storedBodies: StoredBodies;
  /** Commits from this one up to the head are obsolete and not deleted yet. */
  private oldestCommit: number;
  /** The commit that collects new data for the next write. */
  private open = new Commit();
  /** The commit that is being written. */
  private inFlight: Commit | undefined;
  private writing: Promise<void> | undefined;
  /** Set while the open commit has data that no callback waits for. Forces a write after `FLUSH_DELAY_MS`. */
  private timer: NodeJS.Timeout | undefined;
  private isOverdue = false;
  private failure: NodeError | undefined;
  private state: "open" | "closing" | "closed" = "open";

  private constructor(db: Database, recovery: RecoveryResult, format: WalCodec, options: WalOptions) {
    this.db = db;
    this.path = options.path;
    this.format = format;
    this.onFailure = options.onFailure;
    this.recovered = recovery.recovered;
    this.head = recovery.head;
    this.positions = [...recovery.positions];
    this.nextPosition = recovery.nextPosition;
    this.chunks = recovery.chunks;
    this.storedBodies = new StoredBodies(recovery.recovered.bodies.keys());
    this.oldestCommit = recovery.oldestCommit;
  }

  /** Throws if the WAL is damaged or belongs to another chain. */
  static async open(options: WalOptions): Promise<Wal> {
    const { path, chain } = options;
    if (openPaths.has(path)) throw new NodeError("STORE_LOCKED", { at: path });
    // N-112: opened for use by several threads, so that a backup can read it while the node runs.
    const db = await openLevel({ path, format: WAL_FORMAT, cacheBytes: CACHE_BYTES });
    try {
      const format = new WalCodec(chain);
      const wal = new Wal(db, await new WalRecovery(db, path, chain).read(format), format, options);
      wal.schedule();
      openPaths.add(path);
      return wal;
    } catch (error) {
      await db.close();
      throw error;
    }
  }

  /** Returns the recovered data and releases it. Can be called only once. */
  takeRecovered(): RecoveredWal {
    const { recovered } = this;
    assert(recovered !== undefined, "the recovered WAL can be taken only once");
    this.recovered = undefined;
    return recovered;
  }

  append(record: WalRecord): number {
    this.checkOpen();
    const { records, chunks } = this.format.encode(record);
    const position = this.nextPosition;
    this.nextPosition += records.length;
    if (this.failure !== undefined) return position;
    const hasChunks = record.kind === "checkpoint";
    for (const [i, bytes] of records.entries())
      this.open.records.push({ bytes, hasChunks: hasChunks && i === 0 });
    if (hasChunks) this.storeChunks(position, chunks);
    this.schedule();
    return position;
  }

  private storeChunks(position: number, chunks: readonly WalChunk[]): void {
    const newDigests = new Set(
      this.chunks.retain(
        position,
        chunks.map((it) => it.digest),
      ),
    );
    for (const chunk of chunks) if (newDigests.has(chunk.digest)) this.open.chunks.push(chunk);
  }

  whenDurable(run: () => void): void {
    this.checkOpen();
    if (this.failure !== undefined) return;
    // If the open commit has no data, the callback only needs the write in progress.
    const commit = this.open.hasData ? this.open : (this.inFlight ?? this.open);
    commit.callbacks.push(run);
    this.schedule();
  }

  truncateBefore(position: number): void {
    this.checkOpen();
    assert(position <= this.nextPosition, "the truncation position must not be beyond the end of the WAL");
    if (this.failure !== undefined || position <= (this.truncateAt ?? this.head.position)) return;
    this.truncateAt = position;
    this.schedule();
  }

  /** S-1: the body becomes durable with the records of the same event loop iteration. */
  storeBody(txid: Txid, bytes: Uint8Array): void {
    this.checkOpen();
    if (this.failure !== undefined) return;
    const key = bytesToKey(txid);
    this.open.bodies.set(key, { txid, bytes });
    this.open.deleted.delete(key);
    this.schedule();
  }

  /** Does not trigger a write. The deletions go with the next one. */
  deleteBodies(txids: readonly Txid[]): void {
    this.checkOpen();
    if (this.failure !== undefined) return;
    for (const txid of txids) {
      const key = bytesToKey(txid);
      this.open.bodies.delete(key);
      this.open.deleted.set(key, txid);
    }
  }

  /** Waits until all data is durable and all callbacks have run. Returns at once after a disk failure. */
  async close(): Promise<void> {
    if (this.state !== "open") return;
    this.state = "closing";
    while (this.writing !== undefined || this.needsWrite) {
      this.schedule();
      await this.writing;
    }
    this.state = "closed";
    await this.db.close();
    openPaths.delete(this.path);
  }

  private get needsWrite(): boolean {
    if (this.failure !== undefined) return false;
    const { open, state } = this;
    if (open.callbacks.length > 0 || this.truncateAt !== undefined || this.isOverdue) return true;
    return state === "closing" ? !open.isEmpty : this.hasObsolete;
  }

  private get hasObsolete(): boolean {
    return this.oldestCommit < this.head.commit || this.chunks.hasUnreferenced;
  }

  private checkOpen(): void {
    assert(this.state !== "closed", "the WAL is closed");
  }

  private schedule(): void {
    if (this.needsWrite) this.writing ??= this.writeAll();
    else if (this.open.hasData) {
      this.timer ??= setTimeout(() => {
        this.isOverdue = true;
        this.schedule();
      }, FLUSH_DELAY_MS);
    }
  }

  /** Starts a new open commit and returns the previous one. */
  private takeOpen(): Commit {
    clearTimeout(this.timer);
    this.timer = undefined;
    this.isOverdue = false;
    const { open } = this;
    this.open = new Commit();
    return open;
  }

  private async writeAll(): Promise<void> {
    do {
      // Lets the rest of this event loop iteration join the commit.
      await nextTurn();
      const commit = this.takeOpen();
      this.inFlight = commit;
      await this.write(commit);
      this.inFlight = undefined;
      // An exception in a callback is an internal error. It stops further writes and ends the process.
      if (this.failure === undefined) for (const run of commit.callbacks) run();
    } while (this.needsWrite);
    this.writing = undefined;
  }

  private async write(commit: Commit): Promise<void> {
    const batch = this.db.batch();
    // Runs before the head moves, so keys that this write makes obsolete are deleted by a later one.
    this.deleteObsolete(batch, commit.hasData ? DELETES_WITH_DATA : DELETES_WITHOUT_DATA);
    const deleted = batch.length;
    this.put(batch, commit);
    this.moveHead(batch);
    try {
      if (batch.length > 0) await batch.write({ sync: batch.length > deleted });
      else await batch.close();
    } catch (error) {
      this.failure = toStoreError(this.path, error);
      this.takeOpen();
      this.onFailure(this.failure);
    }
  }

  private put(batch: Batch, { records, chunks, bodies, deleted, isEmpty }: Commit): void {
    if (isEmpty) return;
    const putChecked = (at: Uint8Array, value: Uint8Array) => batch.put(at, addChecksum(at, value));
    for (const { digest, bytes } of chunks) putChecked(chunkKey(digest), bytes());
    for (const [name, { txid, bytes }] of bodies) {
      this.storedBodies.add(name, txid);
      putChecked(bodyKey(txid), bytes);
    }
    for (const [name, txid] of deleted) if (this.storedBodies.delete(name, txid)) batch.del(bodyKey(txid));
    const key = commitKey(this.head.commit + this.positions.length);
    const position = this.nextPosition - records.length;
    batch.put(key, encodeCommit(key, { position, bodies: this.storedBodies.checksum, records }));
    this.positions.push(position);
  }

  private moveHead(batch: Batch): void {
    const { truncateAt, head, positions } = this;
    if (truncateAt === undefined) return;
    this.truncateAt = undefined;
    const at = Math.max(
      0,
      positions.findLastIndex((position) => position <= truncateAt),
    );
    positions.splice(0, at);
    this.head = { ...head, position: truncateAt, commit: head.commit + at };
    batch.put(HEAD_KEY, encodeHead(this.head));
    this.chunks.releaseBefore(truncateAt);
  }

  private deleteObsolete(batch: Batch, count: number): void {
    const digests = this.chunks.takeUnreferenced(count);
    for (const digest of digests) batch.del(chunkKey(digest));
    const before = Math.min(this.head.commit, this.oldestCommit + count - digests.length);
    for (; this.oldestCommit < before; this.oldestCommit++) batch.del(commitKey(this.oldestCommit));
  }
}
