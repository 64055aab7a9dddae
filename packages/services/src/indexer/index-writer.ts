/**
 * Moves an index database forward, one SQL transaction at a time. Building an index has three phases:
 * 1. The scan reads every indexed kind of record from the state. It finds the records that no stored block mentions.
 * 2. The replay applies the stored blocks up to `scanHeight`, which adds their history. It can take hours, so
 *    `updateRecords` meanwhile writes the records that newer blocks change, and raises `scanHeight`.
 * 3. From then on, each step applies the next group of final blocks.
 *
 * The cursor is the one row of `index_state`:
 *
 *   scan_key                   where the scan continues, or NULL once it is complete
 *   height                     the last block that was applied
 *   scan_height                the rows of records include at least the blocks up to this height
 *   state_height, state_root   the node's state when the last transaction ended
 *
 * Rows of records come from the latest state, which can be ahead of `height` and need not be final. On opening, the
 * writer therefore starts again if the chain is now below `state_height`, or has another root there.
 *
 * What must stay true:
 * - Rows and cursor change in the same transaction, and a transaction covers whole blocks. History rows and counts are
 *   added, not replaced, so a block that was applied twice or in part would corrupt them.
 * - A pruned block may be skipped only up to `scanHeight`. A later one changed records that the index would never learn
 *   of, so the writer starts a new scan.
 * - After a failed transaction the writer is unusable, because its fields can be ahead of the database. Open a new one.
 */
import { byteAt, bytesToHex, compareBytes, Height, hexToBytes, ID_BYTES } from "@touchmark/core";
import type { ChainReader } from "@touchmark/node/execution/chain-reader";
import { reportProgress } from "@touchmark/node/runtime/progress";
import { firstKeyOf } from "@touchmark/node/storage/level-store";
import { KEYSPACE_NUMBER_BYTES, keyOf } from "@touchmark/state";
import { cachedView } from "./cached-view.ts";
import { type MetadataResult, storeMetadata } from "./catalogue/catalogue.ts";
import { Changes } from "./changes.ts";
import { Strings } from "./compact-rows.ts";
import { insert, numberIn, type Row, type Sql, textIn } from "./database.ts";
import { type IndexedEntity, indexedEntities } from "./ids.ts";
import { clearTables, createTables, dropTables, hasTable, SCHEMA_VERSION, TABLES } from "./schema.ts";
import { StatementRows } from "./statements/statement-rows.ts";

/** The part of the chain database that the indexer reads. */
export type IndexedChain = Pick<
  ChainReader,
  "view" | "height" | "first" | "outcome" | "receipts" | "events" | "entries"
>;

/**
 * A transaction ends with the block that reaches one of these limits. Ids are random, so each transaction
 * rewrites many index pages, and catching up is much faster with large ones.
 */
const GROUP_ROWS_MAX = 10_000;
const GROUP_RECEIPTS_MAX = 10_000;
const GROUP_BLOCKS_MAX = 10_000;
/** A page of the scan loads at most this much, even if every record has its largest size. */
const SCAN_BYTES_MAX = 32 * 1024 * 1024;
const SCAN_START = firstKeyOf(1);

/** The kinds of record whose keys do not all precede this store key, in the order of the scan. */
function entitiesFrom(key: Uint8Array): readonly IndexedEntity[] {
  const keyspace = key.subarray(0, KEYSPACE_NUMBER_BYTES);
  return [...indexedEntities().values()]
    .filter((it) => compareBytes(firstKeyOf(it.number), keyspace) >= 0)
    .sort((a, b) => a.number - b.number);
}

export async function readIndexState(sql: Sql): Promise<Row | undefined> {
  if (!(await hasTable(sql, "index_state"))) return undefined;
  const [row] = await sql.query("SELECT * FROM index_state");
  return row;
}

/** Whether the database holds an index of this chain that a release with another schema wrote. */
export async function hasOtherSchema(sql: Sql, chainId: string): Promise<boolean> {
  const stored = await readIndexState(sql);
  if (stored === undefined || textIn(stored, "chain_id") !== chainId) return false;

  return numberIn(stored, "schema_version") !== SCHEMA_VERSION;
}

/** The database holds the index of another chain. */
export class ForeignIndexError extends Error {}

export class IndexWriter {
  /** The height that queries see. Undefined until the scan is complete. */
  committed: number | undefined;
  private height = 0;
  private readonly sql: Sql;
  private readonly chain: IndexedChain;
  private readonly chainId: string;
  /**
   * The rows of records include the blocks up to this height, once the scan is complete. Those blocks only add
   * history, so they may be missing. It starts as the state's height, and `updateRecords` raises it.
   */
  private scanHeight = 0;
  /** The store key after which the scan continues. Undefined once every record has been scanned. */
  private scan: Uint8Array | undefined;
  private strings: Strings;
  private queue: Promise<unknown> = Promise.resolve();

  private constructor(sql: Sql, chain: IndexedChain, chainId: string) {
    this.sql = sql;
    this.strings = new Strings(sql);
    this.chain = chain;
    this.chainId = chainId;
  }

  /** Continues the index in the database, or starts a new one if it does not fit the chain. */
  static async open(sql: Sql, chain: IndexedChain, chainId: string): Promise<IndexWriter> {
    const writer = new IndexWriter(sql, chain, chainId);
    await writer.transaction(() => writer.resume());
    return writer;
  }

  hasReached(height: number): boolean {
    return this.committed !== undefined && this.committed >= height;
  }

  /**
   * Whether a rebuild has indexed every record, and still replays old blocks. It stays false if one group of blocks
   * is enough, because a query can wait for that group.
   */
  get isReplaying(): boolean {
    return this.committed !== undefined && this.committed > 0 && this.committed < this.scanHeight;
  }

  get progress(): string {
    const { scan } = this;
    if (scan === undefined) return `indexed height ${this.height} of ${this.chain.height}`;
    const [entity, ...later] = entitiesFrom(scan);
    if (entity === undefined) return "indexed every record";
    // Ids are uniformly distributed, so the first byte shows the share that is done.
    const share = scan.length > KEYSPACE_NUMBER_BYTES ? byteAt(scan, scan.length - ID_BYTES) / 256 : 0;
    return `indexed ${Math.floor(100 * share)}% of ${entity.name}, with ${later.length} more kinds of record to follow`;
  }

  /** Applies the next group of blocks up to `finalHeight`, or the next page of the scan. */
  step(finalHeight: number): Promise<void> {
    return this.transaction(async () => {
      if (this.scan !== undefined) return await this.scanPage(this.scan);
      const pruned = this.chain.first - 1;
      if (pruned > Math.max(this.height, this.scanHeight)) return await this.restart();
      return await this.applyBlocks(Math.max(this.height, pruned), finalHeight);
    });
  }

  /**
   * During a replay, writes the records that the blocks up to `finalHeight` have changed. The inbox needs them now,
   * and the replay can take hours to reach those blocks.
   */
  async updateRecords(finalHeight: number): Promise<void> {
    // If the next block has been pruned, the next step starts a new scan.
    const hasNextBlock = () => this.chain.first <= this.scanHeight + 1 && this.scanHeight < finalHeight;

    while (this.isReplaying && hasNextBlock()) {
      await this.transaction(() => this.writeChangedRecords(finalHeight));
    }
  }

  /** Applies every stored block. The chain must not grow meanwhile. */
  async catchUp(): Promise<void> {
    while (!this.hasReached(this.chain.height)) {
      await this.step(this.chain.height);
      reportProgress("Building the search index", this.progress);
    }
  }

  rebuild(): Promise<void> {
    return this.transaction(() => this.restart());
  }

  storeMetadata(results: readonly MetadataResult[]): Promise<void> {
    return this.transaction(async () => {
      await storeMetadata(this.sql, this.chain.view, results);
      await this.moveCursor(this.height);
    });
  }

  /**
   * Runs one transaction at a time. After a failure, the fields may differ from the database, so every later
   * transaction fails too.
   */
  private transaction(work: () => Promise<void>): Promise<void> {
    const run = async () => {
      await this.sql.query(this.sql.dialect === "sqlite" ? "BEGIN IMMEDIATE" : "BEGIN");
      await work();
      await this.sql.query("COMMIT");
      this.committed = this.scan === undefined ? this.height : undefined;
    };
    const done = this.queue.then(run);
    this.queue = done;
    return done;
  }

  private async resume(): Promise<void> {
    const { sql } = this;
    const stored = await readIndexState(sql);
    if (stored !== undefined && textIn(stored, "chain_id") !== this.chainId) {
      throw new ForeignIndexError(
        `the database holds the index of chain ${textIn(stored, "chain_id")}, and this node runs ${this.chainId}; use another database`,
      );
    }
    if (stored === undefined || numberIn(stored, "schema_version") !== SCHEMA_VERSION) {
      if (await hasTable(sql, "index_state")) await dropTables(sql);
      await createTables(sql);
    } else if (this.canContinue(stored)) {
      this.height = numberIn(stored, "height");
      this.scanHeight = numberIn(stored, "scan_height");
      this.scan =
        stored["scan_key"] === null ? undefined : (hexToBytes(textIn(stored, "scan_key")) ?? SCAN_START);
      return;
    }
    await this.restart();
  }

  /** After a rollback or a restore, the index may hold records that the state does not have. */
  private canContinue(stored: Row): boolean {
    const root = this.stateRootAt(numberIn(stored, "state_height"));
    return (
      Math.max(numberIn(stored, "height"), numberIn(stored, "state_height")) <= this.chain.height &&
      (root === undefined || root === textIn(stored, "state_root"))
    );
  }

  private stateRootAt(height: number): string | undefined {
    const root = this.chain.outcome(Height.of(height))?.stateRoot;
    return root && bytesToHex(root);
  }

  /** The scan finds the records that have no stored event: those of the genesis, a snapshot or pruned blocks. */
  private async restart(): Promise<void> {
    await clearTables(this.sql);
    this.strings = new Strings(this.sql);
    const row = { chain_id: this.chainId, schema_version: SCHEMA_VERSION, height: 0, state_height: 0 };
    this.height = 0;
    this.scanHeight = this.chain.height;
    await insert(this.sql, "index_state", [{ ...row, scan_height: this.scanHeight }]);
    await this.moveScan(SCAN_START);
  }

  private async scanPage(after: Uint8Array): Promise<void> {
    const [entity] = entitiesFrom(after);
    if (entity === undefined) return await this.moveScan(undefined);
    const limit = Math.min(GROUP_ROWS_MAX, Math.ceil(SCAN_BYTES_MAX / entity.value.maxBytes));
    const entries = await this.chain.entries({ prefix: firstKeyOf(entity.number), after, limit });
    const nextKind = firstKeyOf(entity.number + 1);
    // A kind without records needs no transaction of its own.
    if (entries.length === 0) return await this.scanPage(nextKind);
    const changes = new Changes();
    for (const { key } of entries) changes.mention({ kind: entity.idKind, id: keyOf(entity, key) });
    await changes.write(this.strings, cachedView(this.chain.view));
    await this.moveScan(entries[limit - 1]?.key ?? nextKind);
  }

  private async moveScan(key: Uint8Array | undefined): Promise<void> {
    await this.sql.query("UPDATE index_state SET scan_key = ?", [key && bytesToHex(key)]);
    await this.moveCursor(0);
    this.scan = key;
  }

  private async writeChangedRecords(finalHeight: number): Promise<void> {
    const { chain } = this;
    const state = cachedView(chain.view);
    const last = Math.min(finalHeight, this.scanHeight + GROUP_BLOCKS_MAX);

    let changes = new Changes();
    let hasWritten = false;
    let height = this.scanHeight;
    let receipts = 0;
    while (height < last && !hasWritten && receipts < GROUP_RECEIPTS_MAX) {
      const next = Height.of(height + 1);
      if (!this.hasBlock(next)) break;
      height = next;

      for (const receipt of chain.receipts(next)) {
        receipts++;
        changes.addRecordsOf(receipt, state);
        if (changes.size < GROUP_ROWS_MAX) continue;

        await changes.write(this.strings, state);
        changes = new Changes();
        hasWritten = true;
      }
    }
    await changes.write(this.strings, state);

    await this.sql.query("UPDATE index_state SET scan_height = ?", [height]);
    await this.moveCursor(this.height);
    this.scanHeight = height;
  }

  /** Whether the node still has this final block. If it was pruned a moment ago, the next step finds the gap. */
  private hasBlock(height: Height): boolean {
    if (this.chain.outcome(height) !== undefined) return true;
    if (height < this.chain.first) return false;

    throw new Error(`the chain database lacks the final block ${height}`);
  }

  private async applyBlocks(from: number, finalHeight: number): Promise<void> {
    const { chain, sql } = this;
    // Every final block has been executed, so no cached entry is older than a block of this group.
    const state = cachedView(chain.view);

    let changes = new Changes();
    let statements = new StatementRows();
    let hasWritten = false;
    const write = async () => {
      await changes.write(this.strings, state);
      await statements.write(sql);
      changes = new Changes();
      statements = new StatementRows();
      hasWritten = true;
    };

    const last = Math.min(finalHeight, from + GROUP_BLOCKS_MAX);
    let height = Height.of(from);
    let receipts = 0;
    while (height < last && !hasWritten && receipts < GROUP_RECEIPTS_MAX) {
      const next = Height.of(height + 1);
      if (!this.hasBlock(next)) break;
      height = next;

      let position = 0;
      for (const receipt of chain.receipts(height)) {
        receipts++;
        changes.addBlock(height, [receipt], state, position);
        statements.addBlock(height, [receipt], state);
        position += receipt.events.length;
        // N-660: the rows of a whole block can exceed the memory limit, which would end each restart too.
        if (changes.size + statements.size >= GROUP_ROWS_MAX) await write();
      }
    }
    await write();

    for (const { name, isHistory } of TABLES) {
      if (isHistory) await sql.query(`DELETE FROM ${name} WHERE height < ?`, [chain.first]);
    }
    await this.moveCursor(height);
  }

  /** Fails if another writer has moved the cursor, which discards the whole transaction. */
  private async moveCursor(height: number): Promise<void> {
    const stateHeight = this.chain.height;
    const updated = await this.sql.query(
      "UPDATE index_state SET height = ?, state_root = ?, state_height = ? WHERE height = ? RETURNING height",
      [height, this.stateRootAt(stateHeight), stateHeight, this.height],
    );
    if (updated.length !== 1) throw new Error("another process has written to the index database");
    this.height = height;
  }
}
