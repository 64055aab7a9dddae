import { closeSync } from "node:fs";
import { setImmediate as nextTurn } from "node:timers/promises";
import { isDamage, reportDamage } from "./damage-reports.ts";
import { toStoreError } from "./level-client.ts";
import { checkLogFiles } from "./level-files/check-files.ts";
import { markDamaged } from "./level-files/damage-marker.ts";
import { Manifest, type TableFile } from "./level-files/manifest.ts";
import { openTable, TableIndex } from "./level-files/table.ts";
import type { LevelReader } from "./level-reader.ts";

const STEP_INTERVAL_MS = 1_000;
const ENTRIES_PER_STEP = 2_000;
/** The pause between two passes over the database. */
const REST_STEPS = 600;
/** The thread yields after this many blocks of 4 KiB, so that a write never waits long. */
const BLOCKS_PER_TURN = 64;

/**
 * N-403: looks for damage in the background, and marks the database if it finds any.
 *
 * A compaction reads tables without verifying them, and writes the result with new checksums. The scrubber
 * therefore keeps every table open, and verifies it once more after LevelDB has deleted it.
 */
export class Scrubber {
  private readonly reader: LevelReader;
  private readonly manifest: Manifest;
  private readonly openTables = new Map<TableFile, number>();
  private timer: NodeJS.Timeout | undefined;
  private running: Promise<void> | undefined;
  private after: Uint8Array | undefined;
  private restSteps = 0;

  constructor(reader: LevelReader) {
    this.reader = reader;
    this.manifest = new Manifest(reader.path);
    this.openNewTables();
  }

  start(): void {
    this.timer = setInterval(() => {
      this.running ??= this.step().finally(() => {
        this.running = undefined;
      });
    }, STEP_INTERVAL_MS);
  }

  step(): Promise<void> {
    return this.recordDamage(async () => {
      await this.checkReplacedTables();
      if (this.restSteps > 0) this.restSteps--;
      else await this.checkNextEntries();
    });
  }

  async close(): Promise<void> {
    clearInterval(this.timer);
    await this.running;
    await this.recordDamage(() => this.checkReplacedTables());
    this.closeTables();
  }

  private async recordDamage(check: () => Promise<void>): Promise<void> {
    try {
      await check();
    } catch (error) {
      const failure = toStoreError(this.reader.path, error);
      reportDamage(failure);
      // An IO error may be temporary, so the next step tries again.
      if (!isDamage(failure)) return;
      clearInterval(this.timer);
      this.closeTables();
      this.mark(`${failure.at}: ${failure.detail ?? failure.cause}`);
    }
  }

  private mark(detail: string): void {
    try {
      markDamaged(this.reader.path, detail);
    } catch (error) {
      // A disk that cannot be written stops the node at its next write.
      reportDamage(toStoreError(this.reader.path, error));
    }
  }

  private openNewTables(): ReadonlySet<TableFile> {
    const live = new Set(this.manifest.tables());
    for (const table of live) {
      const fd = this.openTables.get(table) ?? openTable(table);
      if (fd !== undefined) this.openTables.set(table, fd);
    }
    return live;
  }

  private async checkReplacedTables(): Promise<void> {
    const live = this.openNewTables();
    for (const [table, fd] of this.openTables) {
      if (live.has(table)) continue;
      const index = new TableIndex(table, fd);
      for (let block = 0; block < index.blockCount; block++) {
        if (block % BLOCKS_PER_TURN === 0) await nextTurn();
        index.checkBlock(fd, block);
      }
      this.openTables.delete(table);
      closeSync(fd);
    }
  }

  /** The reader verifies each entry and the table blocks behind it. */
  private async checkNextEntries(): Promise<void> {
    const entries = await this.reader.range({
      ...(this.after && { gt: this.after }),
      limit: ENTRIES_PER_STEP,
    });
    this.after = entries[ENTRIES_PER_STEP - 1]?.key;
    if (this.after !== undefined) return;
    checkLogFiles(this.reader.path);
    this.restSteps = REST_STEPS;
  }

  private closeTables(): void {
    for (const fd of this.openTables.values()) closeSync(fd);
    this.openTables.clear();
  }
}
