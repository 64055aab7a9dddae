import { setImmediate as nextTurn } from "node:timers/promises";
import { type Chain, type DurableRecord, LogFormat, type LoggedChunk } from "@touchmark/consensus";
import { assert, bytesToHex, bytesToKey, type Txid } from "@touchmark/core";
import type { LogPort } from "../../consensus/ports.ts";
import { NodeError } from "../../runtime/errors.ts";
import { nodeErrorOf } from "../level-calls.ts";
import { type Database, openLevel } from "../open-level.ts";
import { Commit } from "./commit.ts";
import { KeptContents } from "./kept-contents.ts";
import type { Chunks } from "./pieces.ts";
import {
  chunkKey,
  commitKey,
  contentKey,
  HEAD_KEY,
  seal,
  sealCommit,
  sealHead,
  unseal,
  WAL_FORMAT,
} from "./wal-format.ts";
import { type FoundLog, type RecoveredLog, WalReader } from "./wal-reader.ts";

export interface WalOptions {
  /** A folder for this log alone. It is made where it isn't there. */
  readonly path: string;
  readonly chain: Chain;
  /** N-32: the disk failed: nothing becomes durable any more, and no callback runs. */
  readonly onFailure: (error: NodeError) => void;
}

type Batch = ReturnType<Database["batch"]>;

/** LevelDB is written to all the time, and read at a start. */
const CACHE_BYTES = 1024 * 1024;
/** LevelDB refuses another process; within this one, threads share what they open, so a second owner is refused here. */
const openPaths = new Set<string>();
/** Keys that one write deletes beside what it stores, and where it stores nothing. */
const [DELETED_BESIDE, DELETED_ALONE] = [32, 256];
/** What nobody waits for is written with the next thing that somebody does wait for, or after so long. */
const UNAWAITED_MS = 20;

/**
 * N-30: the loop's log. One write at a time, each an fsync: it takes all that was appended within a turn of the loop
 * and while the write before it was under way; what nobody waits for begins none. What is to be deleted goes in small
 * steps, and only once the head that makes it needless is durable: then no crash can leave a hole.
 */
export class Wal implements LogPort {
  readonly path: string;
  private readonly db: Database;
  private readonly format: LogFormat;
  private readonly onFailure: (error: NodeError) => void;
  private recovered: RecoveredLog | undefined;
  /** As it is on the disk, or on its way there. */
  private head: FoundLog["head"];
  /** The first place of each commit from the head's on. */
  private readonly places: number[];
  private nextPlace: number;
  /** What stands in front of it is to go, with the next write. */
  private cut: number | undefined;
  private readonly chunks: Chunks;
  /** Those on the disk, or on their way there. */
  private readonly kept: KeptContents;
  /** Commits from this one to before the head's are needless, and still there. */
  private oldestCommit: number;
  /** Takes what comes. */
  private open = new Commit();
  /** Is being written. */
  private underWay: Commit | undefined;
  private writing: Promise<void> | undefined;
  /** Runs while something is open that nobody waits for. */
  private timer: NodeJS.Timeout | undefined;
  private isOverdue = false;
  private failure: NodeError | undefined;
  private state: "open" | "closing" | "closed" = "open";

  private constructor(db: Database, found: FoundLog, format: LogFormat, options: WalOptions) {
    this.db = db;
    this.path = options.path;
    this.format = format;
    this.onFailure = options.onFailure;
    this.recovered = found.recovered;
    this.head = found.head;
    this.places = [...found.places];
    this.nextPlace = found.nextPlace;
    this.chunks = found.chunks;
    this.kept = new KeptContents(found.recovered.contents.keys());
    this.oldestCommit = found.oldestCommit;
  }

  /** Throws where the log is of another chain, or isn't whole. */
  static async open(options: WalOptions): Promise<Wal> {
    const { path, chain } = options;
    if (openPaths.has(path)) throw new NodeError("STORE_LOCKED", { at: path });
    // N-112: a backup reads it in a thread of its own.
    const db = await openLevel({ path, format: WAL_FORMAT, cacheBytes: CACHE_BYTES, multithreading: true });
    try {
      const format = new LogFormat(chain);
      const wal = new Wal(db, await new WalReader(db, path, chain).read(format), format, options);
      wal.schedule();
      openPaths.add(path);
      return wal;
    } catch (error) {
      await db.close();
      throw error;
    }
  }

  /** What was found, once: the log doesn't hold it any longer. */
  takeRecovered(): RecoveredLog {
    const { recovered } = this;
    assert(recovered !== undefined, "what a log has recovered is taken once");
    this.recovered = undefined;
    return recovered;
  }

  append(record: DurableRecord): number {
    this.checkOpen();
    const { records, chunks } = this.format.encode(record);
    const place = this.nextPlace;
    this.nextPlace += records.length;
    if (this.failure !== undefined) return place;
    const namesChunks = record.kind === "checkpoint";
    for (const [i, bytes] of records.entries())
      this.open.records.push({ bytes, namesChunks: namesChunks && i === 0 });
    if (namesChunks) this.keepChunks(place, chunks);
    this.schedule();
    return place;
  }

  private keepChunks(place: number, chunks: readonly LoggedChunk[]): void {
    const wanted = new Set(
      this.chunks.name(
        place,
        chunks.map((it) => it.digest),
      ),
    );
    for (const chunk of chunks) if (wanted.has(chunk.digest)) this.open.chunks.push(chunk);
  }

  whenDurable(run: () => void): void {
    this.checkOpen();
    if (this.failure !== undefined) return;
    // All that it waits for may be on its way already.
    const waitsFor = this.open.storesAnything ? this.open : (this.underWay ?? this.open);
    waitsFor.callbacks.push(run);
    this.schedule();
  }

  truncateBefore(place: number): void {
    this.checkOpen();
    assert(place <= this.nextPlace, "a log is cut where it has something");
    if (this.failure !== undefined || place <= (this.cut ?? this.head.place)) return;
    this.cut = place;
    this.schedule();
  }

  /** S-1: kept until it is dropped; durable with what is appended in the same turn. */
  keepContent(txid: Txid, bytes: Uint8Array): void {
    this.checkOpen();
    if (this.failure !== undefined) return;
    const key = bytesToKey(txid);
    this.open.contents.set(key, { txid, bytes });
    this.open.dropped.delete(key);
    this.schedule();
  }

  /** Not worth a write of its own: it goes with the next one. */
  dropContents(txids: readonly Txid[]): void {
    this.checkOpen();
    if (this.failure !== undefined) return;
    for (const txid of txids) {
      const key = bytesToKey(txid);
      this.open.contents.delete(key);
      this.open.dropped.set(key, txid);
    }
  }

  /** Content that is kept, durable or not yet. */
  contentOf(txid: Txid): Uint8Array | undefined {
    this.checkOpen();
    const name = bytesToKey(txid);
    const coming = this.open.contents.get(name) ?? this.underWay?.contents.get(name);
    if (this.open.dropped.has(name) || !(this.kept.has(name) || coming)) return undefined;
    if (coming !== undefined) return coming.bytes;
    const key = contentKey(txid);
    const bytes = unseal(key, this.db.getSync(key) ?? new Uint8Array());
    if (bytes !== undefined) return bytes;
    throw new NodeError("LOG_DAMAGED", { at: `${this.path}, content ${bytesToHex(txid)}` });
  }

  /** Once all that was appended is durable, and all callbacks have run; where the disk has failed, at once. */
  async close(): Promise<void> {
    if (this.state !== "open") return;
    this.state = "closing";
    while (this.writing !== undefined || this.isWriteWanted) {
      this.schedule();
      await this.writing;
    }
    this.state = "closed";
    await this.db.close();
    openPaths.delete(this.path);
  }

  private get isWriteWanted(): boolean {
    if (this.failure !== undefined) return false;
    const { open, state } = this;
    if (open.callbacks.length > 0 || this.cut !== undefined || this.isOverdue) return true;
    return state === "closing" ? !open.isEmpty : this.hasNeedless;
  }

  private get hasNeedless(): boolean {
    return this.oldestCommit < this.head.commit || this.chunks.hasIdle;
  }

  private checkOpen(): void {
    assert(this.state !== "closed", "a log is used while it is open");
  }

  private schedule(): void {
    if (this.isWriteWanted) this.writing ??= this.writeAll();
    else if (this.open.storesAnything) {
      this.timer ??= setTimeout(() => {
        this.isOverdue = true;
        this.schedule();
      }, UNAWAITED_MS);
    }
  }

  /** What is written now has waited for long enough. */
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
      // All that this turn of the loop still brings goes with it.
      await nextTurn();
      const commit = this.takeOpen();
      this.underWay = commit;
      await this.write(commit);
      this.underWay = undefined;
      // A callback that throws is a bug: nothing is written behind it, and it ends the program.
      if (this.failure === undefined) for (const run of commit.callbacks) run();
    } while (this.isWriteWanted);
    this.writing = undefined;
  }

  private async write(commit: Commit): Promise<void> {
    const batch = this.db.batch();
    // Before the head moves: what this one makes needless goes with a later write.
    this.deleteNeedless(batch, commit.storesAnything ? DELETED_BESIDE : DELETED_ALONE);
    const deleted = batch.length;
    this.put(batch, commit);
    this.moveHead(batch);
    try {
      if (batch.length > 0) await batch.write({ sync: batch.length > deleted });
      else await batch.close();
    } catch (error) {
      this.failure = nodeErrorOf(this.path, error);
      this.takeOpen();
      this.onFailure(this.failure);
    }
  }

  private put(batch: Batch, { records, chunks, contents, dropped, isEmpty }: Commit): void {
    if (isEmpty) return;
    const putSealed = (at: Uint8Array, value: Uint8Array) => batch.put(at, seal(at, value));
    for (const { digest, bytes } of chunks) putSealed(chunkKey(digest), bytes());
    for (const [name, { txid, bytes }] of contents) {
      this.kept.add(name, txid);
      putSealed(contentKey(txid), bytes);
    }
    for (const [name, txid] of dropped) if (this.kept.delete(name, txid)) batch.del(contentKey(txid));
    const key = commitKey(this.head.commit + this.places.length);
    const place = this.nextPlace - records.length;
    batch.put(key, sealCommit(key, { place, contents: this.kept.sum, records }));
    this.places.push(place);
  }

  private moveHead(batch: Batch): void {
    const { cut, head, places } = this;
    if (cut === undefined) return;
    this.cut = undefined;
    const at = Math.max(
      0,
      places.findLastIndex((place) => place <= cut),
    );
    places.splice(0, at);
    this.head = { ...head, place: cut, commit: head.commit + at };
    batch.put(HEAD_KEY, sealHead(this.head));
    this.chunks.forgetBefore(cut);
  }

  private deleteNeedless(batch: Batch, count: number): void {
    const digests = this.chunks.takeIdle(count);
    for (const digest of digests) batch.del(chunkKey(digest));
    const before = Math.min(this.head.commit, this.oldestCommit + count - digests.length);
    for (; this.oldestCommit < before; this.oldestCommit++) batch.del(commitKey(this.oldestCommit));
  }
}
