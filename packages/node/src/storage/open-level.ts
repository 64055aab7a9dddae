import { existsSync, lstatSync, readdirSync } from "node:fs";
import { readdir } from "node:fs/promises";
import { dirname, join } from "node:path";
import { equalBytes } from "@touchmark/core";
import { ClassicLevel } from "classic-level";
import { syncPath } from "../runtime/durable-file.ts";
import { NodeError } from "../runtime/errors.ts";
import {
  DISK_FORMAT,
  decodeMarker,
  encodeMarker,
  FORMAT_KEY,
  type FormatMarker,
  requireFormat,
} from "./disk-format.ts";
import { checkBeforeOpening } from "./level-files/check-files.ts";
import { Manifest } from "./level-files/manifest.ts";
import { RangeChecker } from "./level-files/range-checker.ts";
import { type Database, LEVEL_OPTIONS } from "./level-handle.ts";
import { levelCodes, toStoreError } from "./level-protocol.ts";

export interface OpenLevelOptions {
  readonly path: string;
  /** N-1043: only a migration may open a database whose format is not that of this release. */
  readonly acceptsAnyFormat?: boolean;
  /** The size of LevelDB's block cache. */
  readonly cacheBytes: number;
}

const MIB = 1024 * 1024;
/** LevelDB can hold two memtables at once, and replays one at each start. */
const MEMTABLE_BYTES = { min: 4 * MIB, max: 16 * MIB };
/** A table has about 2 MiB. */
const MEMTABLE_BYTES_PER_TABLE = MIB / 2;

/**
 * The tables of about 20 GB. A read takes seven times as long if its table is not open. LevelDB maps 1,000 tables
 * into memory, and keeps 30 to 50 kB for each further one. It uses at most a fifth of the process's file descriptors.
 */
const OPEN_TABLES_MAX = 10_000;

const CURRENT_MARKER = encodeMarker({ format: DISK_FORMAT });

/** The files that LevelDB leaves if it is interrupted while creating a database. They hold no data. */
const CREATION_FILES = /^(?:LOCK|LOG|LOG\.old|MANIFEST-000001|000001\.dbtmp)$/;
/** A manifest lists the other files, and CURRENT names the active manifest. */
const MANIFEST = /^MANIFEST-\d+$/;
/** Files that only LevelDB creates. */
const LEVEL_FILES = /^(?:CURRENT|MANIFEST-\d+|\d+\.(?:log|ldb|sst))$/;

/** Whether the directory contains a database. Throws if it contains anything else. */
async function databaseExists(path: string): Promise<boolean> {
  let names: readonly string[];
  try {
    names = await readdir(path);
  } catch (cause) {
    const code = cause instanceof Error && "code" in cause ? cause.code : undefined;
    if (code === "ENOENT") return false;
    throw new NodeError(code === "ENOTDIR" ? "STORE_FORMAT_UNKNOWN" : "STORE_IO", { at: path, cause });
  }
  if (names.includes("CURRENT") && names.some((name) => MANIFEST.test(name))) return true;
  if (names.every((name) => CREATION_FILES.test(name))) return false;
  // Without CURRENT, LevelDB would create a new database here and delete the old files.
  const isDamaged = names.some((name) => LEVEL_FILES.test(name));
  throw new NodeError(isDamaged ? "STORE_CORRUPT" : "STORE_FORMAT_UNKNOWN", { at: path });
}

export function readMarker(db: Database): FormatMarker {
  const found = db.getSync(FORMAT_KEY);
  // The marker has no checksum of its own, and a damaged one must not start a migration.
  if (found !== undefined && !equalBytes(found, CURRENT_MARKER)) {
    new RangeChecker(db.location).check(FORMAT_KEY, FORMAT_KEY);
  }
  return decodeMarker(found, db.location);
}

async function checkFormat(db: Database, { path, acceptsAnyFormat }: OpenLevelOptions): Promise<void> {
  if (db.getSync(FORMAT_KEY) === undefined && (await db.keys({ limit: 1 }).all()).length === 0) {
    await db.put(FORMAT_KEY, CURRENT_MARKER, { sync: true });
  } else if (acceptsAnyFormat !== true) {
    requireFormat(readMarker(db), path);
  }
}

/**
 * Each full memtable causes compactions, whose cost grows with the database. A small database gains little from a
 * larger memtable. LevelDB cannot change the size while it is open.
 */
export function memtableBytesOf(path: string): number {
  const tables = existsSync(path) ? readdirSync(path).filter((it) => it.endsWith(".ldb")).length : 0;
  return Math.min(MEMTABLE_BYTES.max, Math.max(MEMTABLE_BYTES.min, tables * MEMTABLE_BYTES_PER_TABLE));
}

/** Opens the database, or creates it if the directory is empty or missing. */
export async function openLevel(options: OpenLevelOptions): Promise<Database> {
  const { path, cacheBytes } = options;
  const isNew = !(await databaseExists(path));
  try {
    if (!isNew) checkBeforeOpening(path);
  } catch (error) {
    throw toStoreError(path, error);
  }
  const db: Database = new ClassicLevel(path, {
    ...LEVEL_OPTIONS,
    createIfMissing: isNew,
    cacheSize: cacheBytes,
    maxOpenFiles: OPEN_TABLES_MAX,
    writeBufferSize: memtableBytesOf(path),
  });
  try {
    const manifest = isNew ? undefined : new Manifest(path);
    await db.open().catch((error: unknown) => {
      // LevelDB refuses a torn manifest. It takes its lock first, so no other process is writing this one.
      if (levelCodes(error).includes("LEVEL_CORRUPTION") && manifest?.dropTornRecord()) return db.open();
      throw error;
    });
    await checkFormat(db, options);
    if (isNew) for (const directory of [path, dirname(path)]) syncPath(directory);
    return db;
  } catch (error) {
    await db.close();
    throw toStoreError(path, error);
  }
}

/** Throws if the database is open. LevelDB takes the lock before anything else, so no data is read or changed. */
export async function requireUnlocked(path: string): Promise<void> {
  if (!existsSync(path)) return;
  await using db = new ClassicLevel(path, { createIfMissing: false, errorIfExists: true });
  try {
    await db.open();
  } catch (cause) {
    if (levelCodes(cause).includes("LEVEL_LOCKED")) throw new NodeError("STORE_LOCKED", { at: path, cause });
  }
}

/** The total size of a directory's files, or 0 if it is missing. Tolerates concurrent deletions. */
export function directorySize(directory: string): number {
  if (lstatSync(directory, { throwIfNoEntry: false }) === undefined) return 0;
  const names = readdirSync(directory, { recursive: true, encoding: "utf8" });
  const files = names.map((name) => lstatSync(join(directory, name), { throwIfNoEntry: false }));
  // Hard links share an inode, and count once.
  const sizes = new Map(files.flatMap((it) => (it?.isFile() === true ? [[it.ino, it.size] as const] : [])));
  return [...sizes.values()].reduce((sum, size) => sum + size, 0);
}
