/** Moves an index database forward. Each step is one SQL transaction that includes the cursor. */
import { bytesToHex, Height } from "@touchmark/core";
import type { ChainReader } from "@touchmark/node/execution/chain-reader";
import { firstKeyOf } from "@touchmark/node/storage/level-store";
import { keyOf } from "@touchmark/state";
import { Changes } from "./changes.ts";
import { insert, numberIn, type Row, type Sql, textIn } from "./database.ts";
import { type MetadataResult, storeMetadata } from "./designs/catalogue.ts";
import { indexedEntities } from "./ids.ts";
import { StatementRows } from "./payments/statement-rows.ts";
import type { NewRow } from "./row-rule.ts";
import {
  clearTables,
  createTables,
  dropTables,
  hasSchema,
  SCHEMA_VERSION,
  type TableName,
} from "./schema.ts";
import { meterRows } from "./service/meter-rows.ts";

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

/** The index keeps these rows for as long as the node keeps their blocks. */
export const HISTORY_TABLES: readonly TableName[] = [
  "events",
  "meter_readings",
  "unit_locations",
  "movement_blocks",
  "earnings",
];

interface ScanPosition {
  /** The kinds that are not complete yet. */
  readonly kinds: readonly string[];
  readonly after: Uint8Array | undefined;
}

export class ForeignIndexError extends Error {}

export class IndexWriter {
  /** The height that queries see. Undefined until the scan is complete. */
  committed: number | undefined;
  private height = 0;
  private readonly sql: Sql;
  private readonly chain: IndexedChain;
  private readonly chainId: string;
  /** The state's height when the scan began. Blocks up to it only add history, so they may be missing. */
  private scanHeight = 0;
  /** Undefined once every record has been scanned. */
  private scan: ScanPosition | undefined;
  private queue: Promise<unknown> = Promise.resolve();

  private constructor(sql: Sql, chain: IndexedChain, chainId: string) {
    this.sql = sql;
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

  /** Applies the next group of blocks up to `finalHeight`, or the next page of the scan. */
  step(finalHeight: number): Promise<void> {
    return this.transaction(async () => {
      if (this.scan !== undefined) return await this.scanPage(this.scan);
      const pruned = this.chain.first - 1;
      if (pruned > Math.max(this.height, this.scanHeight)) return await this.restart();
      return await this.applyBlocks(Math.max(this.height, pruned), finalHeight);
    });
  }

  /** Applies every stored block. The chain must not grow meanwhile. */
  async catchUp(): Promise<void> {
    while (!this.hasReached(this.chain.height)) await this.step(this.chain.height);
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
    const [stored] = (await hasSchema(sql)) ? await sql.query("SELECT * FROM index_state") : [];
    if (stored !== undefined && textIn(stored, "chain_id") !== this.chainId)
      throw new ForeignIndexError(
        `the database holds the index of chain ${textIn(stored, "chain_id")}, and this node runs ${this.chainId}; use another database`,
      );
    if (stored === undefined || numberIn(stored, "schema_version") !== SCHEMA_VERSION) {
      if (await hasSchema(sql)) await dropTables(sql);
      await createTables(sql);
    } else if (this.canContinue(stored)) {
      this.height = numberIn(stored, "height");
      this.scanHeight = numberIn(stored, "scan_height");
      return;
    }
    await this.restart();
  }

  /** After a rollback or a restore, the index may hold records that the state does not have. */
  private canContinue(stored: Row): boolean {
    const root = this.stateRootAt(numberIn(stored, "height"));
    return (
      stored["scan_height"] !== null &&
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
    const row = { chain_id: this.chainId, schema_version: SCHEMA_VERSION, height: 0, state_height: 0 };
    await insert(this.sql, "index_state", [row]);
    this.height = 0;
    this.scanHeight = this.chain.height;
    this.scan = { kinds: [...indexedEntities().keys()], after: undefined };
  }

  private async scanPage({ kinds, after }: ScanPosition): Promise<void> {
    const entity = indexedEntities().get(kinds[0] ?? "");
    if (entity === undefined) {
      await this.sql.query("UPDATE index_state SET scan_height = ?", [this.scanHeight]);
      this.scan = undefined;
      return;
    }
    const entries = await this.chain.entries({
      prefix: firstKeyOf(entity.number),
      after,
      limit: GROUP_ROWS_MAX,
    });
    const changes = new Changes();
    for (const { key } of entries) changes.mention({ kind: entity.idKind, id: keyOf(entity, key) });
    await changes.write(this.sql, this.chain.view);
    await this.moveCursor(0);
    const isComplete = entries.length < GROUP_ROWS_MAX;
    this.scan = isComplete
      ? { kinds: kinds.slice(1), after: undefined }
      : { kinds, after: entries.at(-1)?.key };
  }

  private async applyBlocks(from: number, finalHeight: number): Promise<void> {
    const { chain, sql } = this;
    let changes = new Changes();
    let statements = new StatementRows();
    let readings: NewRow[] = [];
    let hasWritten = false;
    const write = async () => {
      await changes.write(sql, chain.view);
      await statements.write(sql);
      await insert(sql, "meter_readings", readings);
      [changes, statements, readings, hasWritten] = [new Changes(), new StatementRows(), [], true];
    };
    const last = Math.min(finalHeight, from + GROUP_BLOCKS_MAX);
    let height = Height.of(from);
    let receipts = 0;
    while (height < last && !hasWritten && receipts < GROUP_RECEIPTS_MAX) {
      const next = Height.of(height + 1);
      const outcome = chain.outcome(next);
      // The block was pruned a moment ago. The next step finds the gap.
      if (outcome === undefined && next < chain.first) break;
      if (outcome === undefined) throw new Error(`the chain database lacks the final block ${next}`);
      height = next;
      receipts += outcome.receipts;
      let position = 0;
      for (const receipt of chain.receipts(height)) {
        changes.addBlock(height, [receipt], position);
        for (const row of meterRows(height, [receipt], position)) readings.push(row);
        statements.addBlock(height, [receipt], chain.view);
        position += receipt.events.length;
        // N-660: the rows of a whole block can exceed the memory limit, which would end each restart too.
        if (changes.size + statements.size + readings.length >= GROUP_ROWS_MAX) await write();
      }
    }
    await write();
    for (const table of HISTORY_TABLES)
      await sql.query(`DELETE FROM ${table} WHERE height < ?`, [chain.first]);
    await this.moveCursor(height);
  }

  /** Fails if another writer has moved the cursor, which discards the whole transaction. */
  private async moveCursor(height: number): Promise<void> {
    const updated = await this.sql.query(
      "UPDATE index_state SET height = ?, state_root = ?, state_height = ? WHERE height = ? RETURNING height",
      [height, this.stateRootAt(height), this.chain.height, this.height],
    );
    if (updated.length !== 1) throw new Error("another process has written to the index database");
    this.height = height;
  }
}
