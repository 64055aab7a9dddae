import { closeSync } from "node:fs";
import { compareBytes } from "@touchmark/core";
import { requireUndamaged } from "./damage-marker.ts";
import { Manifest, type TableFile } from "./manifest.ts";
import { openTable, TableIndex } from "./table.ts";

/** An index takes about 100 kB of memory. */
const CACHED_INDEXES_MAX = 64;

/** What has been checked since the thread last yielded. One request often reads the same blocks many times. */
interface Round {
  readonly tables: readonly TableFile[];
  readonly checkedBlocks: Map<TableFile, Set<number>>;
}

/**
 * N-401: verifies the parts of LevelDB's table files that decide a read. LevelDB stores a checksum with each
 * block, but classic-level cannot make it verify them. A damaged key, index or Bloom filter would hide an entry
 * or expose an older version, and no checksum inside a value can show that.
 */
export class RangeChecker {
  private readonly directory: string;
  private readonly manifest: Manifest;
  /** Least recently used first. */
  private readonly indexes = new Map<TableFile, TableIndex>();
  private round: Round | undefined;

  /** The database must be open. */
  constructor(directory: string) {
    this.directory = directory;
    this.manifest = new Manifest(directory);
  }

  /** Throws if damage can affect the keys from `from` to `to`, inclusive. */
  check(from: Uint8Array, to: Uint8Array | undefined): void {
    const round = this.round ?? this.startRound();
    for (const table of round.tables) {
      const overlaps =
        compareBytes(table.largest, from) >= 0 && (to === undefined || compareBytes(table.smallest, to) <= 0);
      if (overlaps) this.checkTable(round, table, from, to);
    }
  }

  private startRound(): Round {
    requireUndamaged(this.directory);
    this.round = { tables: this.manifest.tables(), checkedBlocks: new Map() };
    queueMicrotask(() => {
      this.round = undefined;
    });
    return this.round;
  }

  private checkTable(round: Round, table: TableFile, from: Uint8Array, to: Uint8Array | undefined): void {
    const fd = openTable(table);
    if (fd === undefined) return;
    try {
      const cached = this.indexes.get(table);
      if (!round.checkedBlocks.has(table)) cached?.checkMetadata(fd);
      const index = this.remember(table, cached ?? new TableIndex(table, fd));
      const checked = round.checkedBlocks.get(table) ?? new Set();
      round.checkedBlocks.set(table, checked);
      const [first, last] = index.blocksBetween(from, to);
      for (let block = first; block <= last; block++) {
        if (!checked.has(block)) index.checkBlock(fd, block);
        checked.add(block);
      }
    } finally {
      closeSync(fd);
    }
  }

  private remember(table: TableFile, index: TableIndex): TableIndex {
    this.indexes.delete(table);
    this.indexes.set(table, index);
    const [oldest] = this.indexes.keys();
    if (oldest !== undefined && this.indexes.size > CACHED_INDEXES_MAX) this.indexes.delete(oldest);
    return index;
  }
}
