/**
 * Keeps the index in step with the final blocks, and answers queries on it. The index is a SQL copy of records and
 * events, for the questions that a key lookup cannot answer: searches, inboxes, traces and reports. It has no proofs,
 * and nothing in consensus depends on it. This file runs on the index thread, and decides when to write.
 * `index-writer.ts` decides what each transaction contains.
 *
 * An event says only which records changed, and their rows come from the state. Deriving those rows from events would
 * repeat the ledger's logic, and would need old blocks.
 *
 * A session is one connection to the database, with three loops. One follows the blocks. The other two read the
 * metadata files of designs: one makes the first attempts and one the retries, so that retries do not delay new files.
 * When any loop ends, the session ends. The next session continues from the cursor in the database, or starts a rebuild
 * if one was requested, the schema has changed, the SQLite file is corrupt or the index no longer fits the chain.
 *
 * What must stay true:
 * - A failure of the database ends only the session. The indexer retries until it is closed.
 * - A request calls `reach` with the final height before it queries, so a client finds what its final transaction
 *   wrote. If the index does not catch up in time, the request fails instead of returning old results. Only the inbox
 *   accepts an index that has every record and still replays the history.
 * - Queries see only committed transactions, but two queries of one request can see different heights.
 */
import { existsSync, rmSync } from "node:fs";
import { dirname } from "node:path";
import { setImmediate } from "node:timers/promises";
import { throttled } from "@touchmark/node/runtime/progress";
import { isDamage, reportDamage } from "@touchmark/node/storage/damage-reports";
import { hasReserve } from "@touchmark/node/storage/disk-space";
import type { LogFields } from "@touchmark/node/telemetry/log";
import { type Attempt, type ReadFile, readDueMetadata } from "./catalogue/metadata-reader.ts";
import { Conditions } from "./conditions.ts";
import type { Database, Dialect, Row, Sql, SqlValue } from "./database.ts";
import { hasOtherSchema, type IndexedChain, IndexWriter, readIndexState } from "./index-writer.ts";
import type { Index, NeededRows, Readiness } from "./readiness.ts";

export interface IndexSettings {
  /** The SQLite file, which is used if `url` is empty. */
  readonly path: string;
  /** A PostgreSQL connection URL. */
  readonly url: string;
  readonly chainId: string;
  /** N-551: a SQLite index stops while its disk has less free space than this. */
  readonly freeBytesMin?: number;
}

export interface IndexerOptions extends IndexSettings {
  readonly chain: IndexedChain;
  readonly readFile: ReadFile;
  /** How long an index that is ahead of the state waits for the node to catch up, before it is rebuilt. */
  readonly replayWaitMs?: number;
  /** Reports the height that queries see, which is 0 during a scan. */
  onIndexed(height: number): void;
  log(level: "info" | "warn", message: string, fields: LogFields): void;
}

/** Every change wakes the indexer, so this timeout only has to be finite. */
const IDLE_WAIT_MS = 60_000;
/** How long a query waits for the first attempt to read new metadata files. */
const METADATA_WAIT_MS = 2_000;
const METADATA_POLL_MS = 500;
const RECONNECT_DELAY_MS = 2_000;
/** How long the writer runs statements before it lets waiting queries run. */
const WRITER_TURN_MS = 10;
/** SQLITE_CORRUPT and SQLITE_NOTADB. */
const SQLITE_CORRUPTION_CODES = [11, 26];

export function dialectOf({ url }: Pick<IndexSettings, "url">): Dialect {
  return url === "" ? "sqlite" : "postgres";
}

/** Loads only the driver that is in use. */
export async function openDatabase({ path, url }: IndexSettings): Promise<Database> {
  if (url === "") return (await import("./sqlite.ts")).openSqlite(path);
  const { openPostgres } = await import("./postgres.ts");
  return await openPostgres(url);
}

export function isSqliteCorruption(error: unknown): boolean {
  const code = error instanceof Error && "errcode" in error ? Number(error.errcode) : 0;
  // The low byte of an extended result code is the primary code.
  return SQLITE_CORRUPTION_CODES.includes(code & 255);
}

export function removeSqliteFiles(path: string): void {
  for (const suffix of ["-wal", "-shm", ""]) rmSync(`${path}${suffix}`, { force: true });
}

/**
 * SQLite is synchronous, so queries run only if the writer yields. One read of the inbox is many queries in a row,
 * and each would otherwise wait for a whole transaction of a rebuild.
 */
function yieldingToQueries(sql: Sql): Sql {
  let turnStartMs = performance.now();

  return {
    dialect: sql.dialect,
    async query(statement, parameters) {
      if (performance.now() - turnStartMs > WRITER_TURN_MS) {
        await setImmediate();
        turnStartMs = performance.now();
      }
      return await sql.query(statement, parameters);
    },
  };
}

/** One connection to the database, from opening it until the first failure. */
interface Session {
  readonly database: Database;
  readonly writer: IndexWriter;
  /** The height up to which every metadata file has had its first attempt. */
  metadataHeight: number;
  isOver: boolean;
}

export class Indexer implements Index {
  readonly dialect: Dialect;
  private readonly options: IndexerOptions;
  private readonly conditions = new Conditions();
  private readonly running: Promise<void>;
  private session: Session | undefined;
  private finalHeight = 0;
  private failure: string | undefined;
  private wantsRebuild = false;
  private isClosed = false;

  constructor(options: IndexerOptions) {
    this.options = options;
    this.dialect = dialectOf(options);
    this.running = this.run();
  }

  final(height: number): void {
    this.finalHeight = Math.max(this.finalHeight, height);
    this.conditions.changed();
  }

  async reach(height: number, ms: number, needed: NeededRows = "all"): Promise<Readiness> {
    this.final(height);

    const hasReached = () => this.session?.isOver === false && this.session.writer.hasReached(height);
    const isReplaying = () => this.session?.isOver === false && this.session.writer.isReplaying;
    const canAnswerEarly = () => needed === "records" && isReplaying();
    await this.conditions.until(() => hasReached() || canAnswerEarly() || this.failure !== undefined, ms);

    if (!hasReached()) {
      if (canAnswerEarly()) return "replaying";
      return this.failure === undefined ? "behind" : "failed";
    }

    await this.conditions.until(() => (this.session?.metadataHeight ?? height) >= height, METADATA_WAIT_MS);
    return "ready";
  }

  async query(statement: string, parameters?: readonly SqlValue[]): Promise<readonly Row[]> {
    if (this.session === undefined) throw new Error("the index database is not open");
    try {
      return await this.session.database.limitedReader.query(statement, parameters);
    } catch (error) {
      this.rebuildIfCorrupt(error);
      throw error;
    }
  }

  /** Discards the index and builds it again. */
  rebuild(): void {
    this.wantsRebuild = true;
    this.failure = undefined;
    this.endSession();
  }

  /** N-408: SQLite has no checksums, but it reports a file whose structure is damaged. */
  private rebuildIfCorrupt(error: unknown): void {
    if (this.wantsRebuild || !isSqliteCorruption(error)) return;
    this.options.log("warn", "the index file is damaged; rebuilding it", { error: `${error}` });
    this.rebuild();
  }

  async close(): Promise<void> {
    this.isClosed = true;
    this.endSession();
    await this.running;
  }

  private endSession(): void {
    if (this.session !== undefined) this.session.isOver = true;
    this.conditions.changed();
  }

  /** No failure leaves this loop. The indexer reconnects and continues from the stored cursor. */
  private async run(): Promise<void> {
    while (!this.isClosed) {
      try {
        await this.runSession();
      } catch (error) {
        const failure = `${error instanceof AggregateError ? error.errors[0] : error}`;
        if (failure !== this.failure) {
          this.options.log("warn", "the index failed; retrying", { error: failure });
        }
        this.failure = failure;
        if (isDamage(error)) reportDamage(error);
        const wasWanted = this.wantsRebuild;
        this.rebuildIfCorrupt(error);
        this.conditions.changed();
        await this.conditions.until(
          () => this.isClosed || this.wantsRebuild !== wasWanted,
          RECONNECT_DELAY_MS,
        );
      }
    }
  }

  private requireSpace(): void {
    const { path, freeBytesMin } = this.options;
    if (this.dialect !== "sqlite" || freeBytesMin === undefined) return;
    if (!hasReserve(existsSync(path) ? path : dirname(path), freeBytesMin)) {
      throw new Error(`the disk of ${path} is nearly full`);
    }
  }

  private async runSession(): Promise<void> {
    const { chain, chainId, path } = this.options;
    const isRebuild = this.wantsRebuild;
    // Deleting the file also replaces one that is corrupt.
    if (isRebuild && this.dialect === "sqlite") removeSqliteFiles(path);
    this.requireSpace();
    const database = await openDatabase(this.options);
    try {
      // SQLite visits every page of a table that it drops, so the next session deletes the file instead.
      if (this.dialect === "sqlite" && (await hasOtherSchema(database.writer, chainId))) {
        this.wantsRebuild = true;
        return;
      }

      await this.waitForReplay(database.writer);
      if (this.isClosed) return;

      const writer = await IndexWriter.open(yieldingToQueries(database.writer), chain, chainId);
      if (isRebuild) {
        await writer.rebuild();
        this.wantsRebuild = false;
      }
      const session = { database, writer, metadataHeight: -1, isOver: this.isClosed || this.wantsRebuild };
      this.session = session;
      this.options.onIndexed(writer.committed ?? 0);
      const loops = [
        this.followBlocks(session),
        this.readMetadata(session, "first"),
        this.readMetadata(session, "retry"),
      ];
      const results = await Promise.allSettled(loops.map((it) => it.finally(() => this.endSession())));
      for (const it of results) if (it.status === "rejected") throw it.reason;
    } finally {
      this.session = undefined;
      await database.close();
    }
  }

  /** A crash loses the unflushed blocks, which the index may already have. The node soon executes them again. */
  private async waitForReplay(sql: Sql): Promise<void> {
    const { chain, replayWaitMs = 0 } = this.options;
    const needed = Number((await readIndexState(sql))?.["state_height"] ?? 0);
    await this.conditions.until(
      () => this.isClosed || this.wantsRebuild || chain.height >= needed,
      replayWaitMs,
    );
  }

  private async followBlocks(session: Session): Promise<void> {
    const { writer } = session;
    while (!session.isOver) {
      const target = this.finalHeight;
      const report = throttled((step) => this.options.log("info", "building the index", { step }));
      while (!session.isOver && !writer.hasReached(target)) {
        this.requireSpace();
        await writer.updateRecords(this.finalHeight);
        await writer.step(target);
        report(writer.progress);
        this.options.onIndexed(writer.committed ?? 0);
        this.conditions.changed();
        // The queries that waited for this step run before the next one starts.
        await setImmediate();
      }
      if (this.failure !== undefined && !session.isOver) {
        this.failure = undefined;
        this.options.log("info", "the index has recovered", { height: target });
      }
      await this.conditions.until(() => session.isOver || !writer.hasReached(this.finalHeight), IDLE_WAIT_MS);
    }
  }

  private async readMetadata(session: Session, attempt: Attempt): Promise<void> {
    const { database, writer } = session;
    const { chain, readFile } = this.options;
    while (!session.isOver) {
      const height = writer.committed;
      const results = await readDueMetadata(database.reader, chain.view, readFile, attempt);
      if (results.length > 0) {
        await writer.storeMetadata(results);
        await setImmediate();
        continue;
      }
      if (attempt === "first") {
        session.metadataHeight = height ?? -1;
        this.conditions.changed();
      }
      const hasNewBlocks = () => attempt === "first" && writer.committed !== height;
      await this.conditions.until(() => session.isOver || hasNewBlocks(), METADATA_POLL_MS);
    }
  }
}
