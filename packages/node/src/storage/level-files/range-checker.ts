import { closeSync, existsSync } from "node:fs";
import { compareBytes } from "@touchmark/core";
import { requireUndamaged } from "./damage-marker.ts";
import { Manifest, overlaps, type TableFile, type TableRange } from "./manifest.ts";
import { retainedPath } from "./retained-tables.ts";
import { openTable, TableIndex } from "./table.ts";

/** An index takes about 25 kB of memory. */
const CACHED_INDEXES_MAX = 128;
/** A typical number of entries in a block. */
const BLOCK_ENTRIES = 64;

/** The blocks checked since the thread last yielded. One request often reads the same blocks many times. */
type Round = Map<TableFile, Set<number>>;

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
  /** N-403: a read also depends on the inputs of a compaction, until the scrubber has verified them. */
  private replaced: TableFile[] = [];
  private round: Round | undefined;

  /** The database must be open. */
  constructor(directory: string) {
    this.directory = directory;
    this.manifest = new Manifest(directory);
  }

  /** Throws if damage can affect the keys from `from` to `to`, inclusive. */
  check(from: Uint8Array, to: Uint8Array | undefined): void {
    const round = this.round ?? this.startRound();
    for (const table of this.overlapping({ from, to })) this.checkTable(round, table, from, to);
  }

  /**
   * Checks the start of a range, as far as `limit` entries probably reach. LevelDB can abort the process when
   * it reads a damaged block, so this runs before an iteration.
   */
  checkStart(from: Uint8Array, to: Uint8Array | undefined, limit: number): void {
    const round = this.round ?? this.startRound();
    const reach = { from, to };
    for (const table of this.overlapping(reach)) {
      const index = this.checkTable(round, table, from, from);
      const key = index?.lastKeyOf(index.blocksBetween(from, from)[0] + Math.ceil(limit / BLOCK_ENTRIES));
      if (key !== undefined && (reach.to === undefined || compareBytes(key, reach.to) < 0)) reach.to = key;
    }
    this.check(from, reach.to);
  }

  private *overlapping(range: TableRange): Iterable<TableFile> {
    yield* this.manifest.overlapping(range);
    for (const table of this.replaced) if (overlaps(table, range)) yield table;
  }

  private startRound(): Round {
    requireUndamaged(this.directory);
    this.replaced = this.replaced.filter((it) => existsSync(it.path));
    this.manifest.update({
      removed: (table) => {
        const path = retainedPath(table);
        if (existsSync(path)) this.replaced.push({ ...table, path });
      },
    });
    this.round = new Map();
    queueMicrotask(() => {
      this.round = undefined;
    });
    return this.round;
  }

  private checkTable(round: Round, table: TableFile, from: Uint8Array, to: Uint8Array | undefined) {
    const cached = this.indexes.get(table);
    const blocks = cached?.blocksBetween(from, to);
    // Opening the file costs more than the read that is being checked.
    if (blocks !== undefined && blocks[0] === blocks[1] && round.get(table)?.has(blocks[0])) return cached;
    const fd = openTable(table);
    if (fd === undefined) return undefined;
    try {
      // A maintenance command can read the whole database without yielding.
      if (round.size > CACHED_INDEXES_MAX) round.clear();
      if (!round.has(table)) cached?.checkMetadata(fd);
      const index = this.remember(table, cached ?? new TableIndex(table, fd));
      const checked = round.getOrInsertComputed(table, () => new Set());
      const [first, last] = blocks ?? index.blocksBetween(from, to);
      for (let block = first; block <= last; block++) {
        if (!checked.has(block)) index.checkBlock(fd, block);
        checked.add(block);
      }
      return index;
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
