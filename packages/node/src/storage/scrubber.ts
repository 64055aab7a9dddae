import { closeSync, rmSync } from "node:fs";
import { setImmediate as nextTurn } from "node:timers/promises";
import { isDamage, reportDamage } from "./damage-reports.ts";
import { isOutOfSpace } from "./disk-space.ts";
import { checkedValue } from "./level-checksum.ts";
import { checkLogFiles, checkTable } from "./level-files/check-files.ts";
import { markDamaged } from "./level-files/damage-marker.ts";
import { Manifest, type TableFile } from "./level-files/manifest.ts";
import { compareRetained, retain, retainedDirectory, retainedPath } from "./level-files/retained-tables.ts";
import { type FileOnDisk, openTable, TableIndex } from "./level-files/table.ts";
import { FIRST_DATA_KEY } from "./level-handle.ts";
import { toStoreError } from "./level-protocol.ts";

const STEP_INTERVAL_MS = 1_000;
/** The pause between two passes over the database. */
const REST_STEPS = 600;
/** The thread yields after this many blocks of 4 KiB, so that a write never waits long. */
const BLOCKS_PER_TURN = 64;

/** N-403: looks for damage in the background, and marks the database if it finds any. */
export class Scrubber {
  private readonly path: string;
  private readonly manifest: Manifest;
  private readonly live: Set<TableFile>;
  private unlinked: FileOnDisk[] = [];
  /** The links that have yet to be verified and deleted. A crash can leave some. */
  private readonly replaced: Set<FileOnDisk>;
  private timer: NodeJS.Timeout | undefined;
  private running: Promise<void> | undefined;
  /** The tables that the current pass has yet to read, and the position in the last of them. */
  private unchecked: TableFile[] = [];
  private nextBlock = 0;
  private restSteps = 0;

  constructor(path: string) {
    this.path = path;
    this.manifest = new Manifest(path);
    this.live = new Set(this.manifest.tables());
    const { unlinked, replaced } = compareRetained(path, [...this.live]);
    this.replaced = new Set(replaced);
    retain(path, unlinked);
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
      else this.checkNextBlocks();
    });
  }

  async close(): Promise<void> {
    clearInterval(this.timer);
    await this.running;
    await this.recordDamage(async () => {
      await this.checkReplacedTables();
      rmSync(retainedDirectory(this.path), { recursive: true, force: true });
    });
  }

  private async recordDamage(check: () => Promise<void>): Promise<void> {
    try {
      await check();
    } catch (error) {
      // A link needs a directory entry. A full disk is not damage, and the next step tries again.
      if (isOutOfSpace(error)) return;
      const failure = toStoreError(this.path, error);
      reportDamage(failure);
      // An IO error may be temporary, so the next step tries again.
      if (!isDamage(failure)) return;
      clearInterval(this.timer);
      this.mark(`${failure.at}: ${failure.detail ?? failure.cause}`);
    }
  }

  private mark(detail: string): void {
    try {
      markDamaged(this.path, detail);
    } catch (error) {
      // A disk that cannot be written stops the node at its next write.
      reportDamage(toStoreError(this.path, error));
    }
  }

  /** N-733: follows the manifest's changes, so that a step does not depend on the number of tables. */
  private async checkReplacedTables(): Promise<void> {
    this.manifest.update({
      added: (table) => {
        this.live.add(table);
        this.unlinked.push(table);
      },
      removed: (table) => {
        this.live.delete(table);
        this.replaced.add({ path: retainedPath(table), size: table.size });
      },
    });
    retain(this.path, this.unlinked);
    this.unlinked = [];
    for (const table of this.replaced) {
      for (const block of checkTable(table)) if (block % BLOCKS_PER_TURN === 0) await nextTurn();
      rmSync(table.path, { force: true });
      this.replaced.delete(table);
    }
  }

  /** Reads the files directly. LevelDB maps them into memory, so an iterator would make all of them resident. */
  private checkNextBlocks(): void {
    if (this.unchecked.length === 0) this.unchecked = [...this.live];
    const table = this.unchecked.at(-1);
    if (table !== undefined && this.live.has(table) && !this.checkEntries(table)) return;
    this.unchecked.pop();
    this.nextBlock = 0;
    if (this.unchecked.length > 0) return;
    checkLogFiles(this.path);
    this.restSteps = REST_STEPS;
  }

  /** Returns true at the end of the table. A value's own checksum also shows damage from before a compaction. */
  private checkEntries(table: TableFile): boolean {
    const fd = openTable(table);
    if (fd === undefined) return true;
    try {
      const index = new TableIndex(table, fd);
      const end = Math.min(index.blockCount, this.nextBlock + BLOCKS_PER_TURN);
      for (; this.nextBlock < end; this.nextBlock++) {
        for (const { key, value } of index.versions(fd, this.nextBlock)) {
          if (value !== undefined && key.length >= FIRST_DATA_KEY.length) {
            checkedValue(key, value, table.path);
          }
        }
      }
      return end === index.blockCount;
    } finally {
      closeSync(fd);
    }
  }
}
