/** N-1044: brings a node's data to the disk format of this release. */
import { existsSync } from "node:fs";
import { assert, equalBytes, must } from "@touchmark/core";
import { installImport } from "@touchmark/node/execution/state-import";
import { syncPath } from "@touchmark/node/runtime/durable-file";
import { NodeError } from "@touchmark/node/runtime/errors";
import { relayProgress, throttled } from "@touchmark/node/runtime/progress";
import {
  encodeMarker,
  FORMAT_KEY,
  type FormatMarker,
  OLDEST_DISK_FORMAT,
  requireFormat,
} from "@touchmark/node/storage/disk-format";
import { checkAllFiles } from "@touchmark/node/storage/level-files/check-files";
import type { Database } from "@touchmark/node/storage/level-handle";
import { pack, toStoreError, unpack } from "@touchmark/node/storage/level-protocol";
import { LevelReader } from "@touchmark/node/storage/level-reader";
import { MIGRATIONS, type Migration } from "@touchmark/node/storage/migrations";
import { openLevel, readMarker, requireUnlocked } from "@touchmark/node/storage/open-level";
import type { Write } from "@touchmark/state";

const CACHE_BYTES = 8 * 1024 * 1024;
/** N-554: a node resumes with this much spare disk space, so a step then fits. */
const STEP_BYTES_MAX = 32 * 1024 * 1024;

export interface MigrateOptions {
  readonly migrations?: readonly Migration[];
  readonly report?: (line: string) => void;
  /** Asked before each step. */
  readonly shouldStop?: () => boolean;
}

/** Resolves to false if it stopped early. The database stays open throughout, so its lock excludes other processes. */
export async function migrateData(path: string, options: MigrateOptions = {}): Promise<boolean> {
  const { migrations = MIGRATIONS, report = relayProgress, shouldStop = () => false } = options;
  await requireUnlocked(path);
  // N-47: the earlier release may have completed a state sync just before it stopped.
  installImport(path);
  if (!existsSync(path)) return true;

  await using db = await openLevel({ path, cacheBytes: CACHE_BYTES, acceptsAnyFormat: true });
  const found = readMarker(db);
  const target = OLDEST_DISK_FORMAT + migrations.length;
  if (found.format > target) requireFormat(found, path, target);
  if (found.format < target && found.cursor === undefined) {
    // No release can repair partly migrated data, so damage must be found before the first change.
    report("checking the database before its migration");
    checkAllFiles(path);
  }

  for (let marker = found; marker.format < target || marker.cursor !== undefined;) {
    if (shouldStop()) return false;
    marker = await runMigration(db, marker, { migrations, report, shouldStop });
  }
  return true;
}

/** Continues the incomplete migration, or runs the next one. */
async function runMigration(
  db: Database,
  from: FormatMarker,
  { migrations, report, shouldStop }: Required<MigrateOptions>,
): Promise<FormatMarker> {
  const isResumed = from.cursor !== undefined;
  const format = isResumed ? from.format : from.format + 1;
  const migration = must(migrations[format - OLDEST_DISK_FORMAT - 1], "the migration to a known format");
  const name = `the migration to disk format ${format} (${migration.description})`;
  const reader = new LevelReader(db, db.location);
  const reportSometimes = throttled(report);

  report(`${isResumed ? "resuming" : "starting"} ${name}`);
  try {
    let cursor: Uint8Array | undefined = from.cursor ?? new Uint8Array();
    // A step may change files, so earlier releases must be locked out before the first one.
    if (!isResumed) await commit(db, [], { format, cursor });

    for (let steps = 1, written = 0; cursor !== undefined && !shouldStop(); steps++) {
      const next = await migration.step(reader, cursor);
      const hasMoved = next.cursor === undefined || !equalBytes(next.cursor, cursor);
      assert(hasMoved || next.writes.length > 0, "a step must write, or move its cursor");

      cursor = next.cursor;
      await commit(db, next.writes, { format, cursor });
      written += next.writes.length;
      reportSometimes(`running ${name}: ${steps} steps, ${written} entries written`);
    }

    report(`${cursor === undefined ? "completed" : "interrupted"} ${name}`);
    return { format, cursor };
  } catch (cause) {
    if (cause instanceof NodeError) throw cause;
    throw new NodeError("MIGRATION_FAILED", { at: db.location, detail: `${name}: ${cause}`, cause });
  }
}

async function commit(db: Database, writes: readonly Write[], marker: FormatMarker): Promise<void> {
  // N-400: packing appends the checksums.
  const packed = pack(writes, true);
  assert(packed.length <= STEP_BYTES_MAX, `a step must write at most ${STEP_BYTES_MAX} bytes`);
  const batch = [...unpack(packed), { key: FORMAT_KEY, value: encodeMarker(marker) }].map(({ key, value }) =>
    value === undefined ? { type: "del" as const, key } : { type: "put" as const, key, value },
  );
  try {
    await db.batch(batch, { sync: true });
    // The next step may delete a file. LevelDB syncs neither the name of a new log nor, on macOS, the drive's cache.
    syncPath(db.location);
  } catch (error) {
    throw toStoreError(db.location, error);
  }
}
