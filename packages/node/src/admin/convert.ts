/** `touchmark-node convert`: brings a stopped node's data from the previous release's format to this one. */
import { existsSync, renameSync, rmSync } from "node:fs";
import { join, relative } from "node:path";
import { headOf } from "@touchmark/state";
import { homePaths } from "../config/home.ts";
import type { ChainGenesis } from "../execution/chain-genesis.ts";
import { discardImport, installImport, replacementPathOf } from "../execution/state-import.ts";
import { syncDirectoryOf, syncTree } from "../runtime/durable-file.ts";
import { NodeError } from "../runtime/errors.ts";
import { isDamage } from "../storage/damage-reports.ts";
import { localDisk } from "../storage/disk.ts";
import { LevelStore, openState } from "../storage/level-store.ts";
import { openLevel, UNCONVERTED_FORMAT } from "../storage/open-level.ts";
import { convertWal } from "../storage/wal/convert-wal.ts";
import { copyEntries, copyHistory, type ProgressListener } from "./convert-chain.ts";
import { readHomeGenesis } from "./databases.ts";

export interface ConvertResult {
  readonly home: string;
  /** The directories that were converted, relative to the home. Empty if there was nothing to do. */
  readonly converted: readonly string[];
}

const BLOCK_CACHE_BYTES = 8 * 1024 * 1024;

/**
 * N-397: builds a converted copy next to each old database, and replaces the old one only when the copy is
 * complete and durable. After a crash, the next run converts whatever is left.
 */
export async function convertHome(home: string, onProgress: ProgressListener): Promise<ConvertResult> {
  const paths = homePaths(home);
  if (!existsSync(paths.config)) throw new NodeError("HOME_MISSING", { at: home });
  const start = readHomeGenesis(paths);
  const converted: string[] = [];
  const progressOf = (path: string) => (text: string) => onProgress(`${relative(home, path)}: ${text}`);
  // The chain database is the large part, and the one that can fill the disk. Nothing changes until it is built.
  const chain = await buildCopy(paths.chain, start, progressOf(paths.chain));
  if (await convertWal(paths.wal, start.chain)) converted.push(paths.wal);
  const copies = `${paths.chain}.copies`;
  for (const name of new Set(localDisk.list(copies).map((it) => it.replace(/\..*/, "")))) {
    const path = join(copies, name);
    const copy = await buildCopy(path, undefined, progressOf(path)).catch((error: unknown) => {
      // These snapshots are never synced. The node deletes one that it cannot read (N-46).
      if (isDamage(error)) return undefined;
      throw error;
    });
    if (copy !== undefined) converted.push(replace(path, copy));
  }
  if (chain !== undefined) {
    discardImport(paths.chain);
    converted.push(replace(paths.chain, chain));
  }
  return { home, converted: converted.map((it) => relative(home, it)) };
}

/** Throws if another process has the database open. */
async function needsConversion(path: string): Promise<boolean> {
  installImport(path);
  if (!existsSync(path)) return false;
  try {
    await (await LevelStore.open({ path })).close();
    return false;
  } catch (error) {
    if (error instanceof NodeError && error.code === "STORE_NEEDS_CONVERSION") return true;
    throw error;
  }
}

/**
 * Returns the directory of the converted copy, or undefined if the database needs none. `start` is undefined
 * for a snapshot that the node keeps for its peers (N-46), which has no history.
 */
async function buildCopy(
  path: string,
  start: ChainGenesis | undefined,
  onProgress: ProgressListener,
): Promise<string | undefined> {
  if (!(await needsConversion(path))) return undefined;
  const directory = `${path}.converting`;
  const old = await openLevel({ path, format: UNCONVERTED_FORMAT, cacheBytes: BLOCK_CACHE_BYTES });
  try {
    rmSync(directory, { recursive: true, force: true });
    const store = await LevelStore.open({ path: directory });
    try {
      await copyEntries(path, store, onProgress);
      if (start !== undefined) await copyHistory(old, store, onProgress);
      // L-23: opening the state checks the copied entries against the root.
      if (start !== undefined && headOf(store) !== undefined) openState(start.chain, store);
    } finally {
      await store.close();
    }
    syncTree(directory);
    return directory;
  } catch (error) {
    rmSync(directory, { recursive: true, force: true });
    throw error;
  } finally {
    await old.close();
  }
}

/** The rename is the step that commits the conversion. If the rest is interrupted, a start completes it. */
function replace(path: string, copy: string): string {
  renameSync(copy, replacementPathOf(path));
  syncDirectoryOf(path);
  installImport(path);
  return path;
}

export function formatConvertResult({ converted }: ConvertResult): string {
  return converted.length === 0
    ? "convert: the data is already in the current format"
    : `convert: converted ${converted.join(", ")}`;
}
