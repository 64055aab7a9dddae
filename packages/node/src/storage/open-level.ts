import { open, readdir } from "node:fs/promises";
import { dirname } from "node:path";
import { bytesToHex } from "@touchmark/core";
import { ClassicLevel } from "classic-level";
import { NodeError } from "../runtime/errors.ts";
import { nodeErrorOf } from "./level-calls.ts";

export type Database = ClassicLevel<Uint8Array, Uint8Array>;

export interface OpenLevelOptions {
  readonly path: string;
  /** What stands in the folder's first record; a folder with any other is somebody else's. */
  readonly format: Uint8Array;
  /** What LevelDB keeps of its blocks in memory. */
  readonly cacheBytes: number;
  /** Whether several threads share it. */
  readonly multithreading: boolean;
}

/** Shorter than any other key, and before them all: no list ever comes upon it. */
const FORMAT_KEY = Uint8Array.of(0);

/** What LevelDB has written when it is stopped before its first store is there: nothing that anybody stored. */
const UNBORN = /^(?:LOCK|LOG|LOG\.old|MANIFEST-000001|000001\.dbtmp)$/;
/** Lists the other files; CURRENT names the one that counts. */
const MANIFEST = /^MANIFEST-\d+$/;
/** Files that only LevelDB makes. */
const OF_LEVEL = /^(?:CURRENT|MANIFEST-\d+|\d+\.(?:log|ldb|sst))$/;

/** Whether the folder holds a store. Throws where it holds anything else. */
async function isThere(path: string): Promise<boolean> {
  let names: readonly string[];
  try {
    names = await readdir(path);
  } catch (cause) {
    const code = cause instanceof Error && "code" in cause ? cause.code : undefined;
    if (code === "ENOENT") return false;
    throw new NodeError(code === "ENOTDIR" ? "STORE_FOREIGN" : "STORE_IO", { at: path, cause });
  }
  if (names.includes("CURRENT") && names.some((name) => MANIFEST.test(name))) return true;
  if (names.every((name) => UNBORN.test(name))) return false;
  // Without CURRENT LevelDB would begin anew here and delete the files of what was before.
  const isDamaged = names.some((name) => OF_LEVEL.test(name));
  throw new NodeError(isDamaged ? "STORE_CORRUPT" : "STORE_FOREIGN", { at: path });
}

async function checkFormat(db: Database, { path, format }: OpenLevelOptions): Promise<void> {
  const found = db.getSync(FORMAT_KEY);
  if (found === undefined) {
    const [any] = await db.keys({ limit: 1 }).all();
    if (any !== undefined) throw new NodeError("STORE_FOREIGN", { at: path });
    await db.put(FORMAT_KEY, format, { sync: true });
  } else if (bytesToHex(found) !== bytesToHex(format)) {
    throw new NodeError("STORE_FOREIGN", { at: path });
  }
}

/** A folder's names are in the folder, which a loss of power would take back. */
export async function syncDirectory(path: string): Promise<void> {
  const directory = await open(path, "r");
  try {
    await directory.sync();
  } finally {
    await directory.close();
  }
}

/** A database of this format: the one that is there, or a new one where nothing is. */
export async function openLevel(options: OpenLevelOptions): Promise<Database> {
  const { path, cacheBytes, multithreading } = options;
  const isNew = !(await isThere(path));
  const db: Database = new ClassicLevel(path, {
    keyEncoding: "view",
    valueEncoding: "view",
    createIfMissing: isNew,
    cacheSize: cacheBytes,
    multithreading,
  });
  try {
    await db.open();
    await checkFormat(db, options);
    if (isNew) for (const directory of [path, dirname(path)]) await syncDirectory(directory);
    return db;
  } catch (error) {
    await db.close();
    throw error instanceof NodeError ? error : nodeErrorOf(path, error);
  }
}
