import { copyFileSync, cpSync, existsSync, mkdirSync, renameSync, rmSync, statfsSync } from "node:fs";
import { dirname, resolve } from "node:path";
import type { Height } from "@touchmark/core";
import { saidIn } from "../config/config.ts";
import { homePaths, type MadeHome, makeHome, readGenesis } from "../config/home.ts";
import { syncDirectoryOf, syncTree } from "../config/own-file.ts";
import { readChainGenesis } from "../execution/chain-genesis.ts";
import { NodeError } from "../runtime/errors.ts";
import { bytesIn } from "../storage/bytes-in.ts";
import { LevelStore } from "../storage/level-store.ts";
import { openState } from "../storage/open-state.ts";
import { FixedDatabase } from "./copy-database.ts";
import { newestCheckpoint, writeLog } from "./public-log.ts";

export interface MadeBackup {
  readonly backup: string;
  readonly chainId: string;
  /** The newest height that it has. */
  readonly height: Height;
}

/** More than the copy takes: a node whose disk is full stops, and doesn't start again. */
const ROOM_LEFT_BYTES = 256 * 1024 * 1024;

/** What isn't whole yet, or never will be. */
export function draftOf(to: string): string {
  return `${resolve(to)}.new`;
}

/**
 * N-112: a home without keys, and with a log in which nothing is signed: both databases as they are at one moment, the
 * log cut down to the newest checkpoint (Y-1) without what this validator had signed behind it. So whoever restores it
 * can sign nothing twice, however old it is. Its state is read and judged before it is called a backup.
 */
export async function makeBackup(
  home: string,
  to: string,
  freeBytesAt: (directory: string) => number = freeBytes,
): Promise<MadeBackup> {
  const [paths, draft] = [homePaths(home), draftOf(to)];
  if (!existsSync(paths.config)) throw new NodeError("HOME_MISSING", { at: home });
  if (existsSync(to)) throw new NodeError("BACKUP_EXISTS", { at: to });
  const copy = homePaths(draft);
  const { chain } = readChainGenesis(readGenesis(paths.genesis).bytes);
  try {
    rmSync(draft, { recursive: true, force: true });
    mkdirSync(dirname(copy.config), { recursive: true, mode: 0o700 });
    mkdirSync(copy.data, { mode: 0o700 });
    const wanted = bytesIn(paths.chain) + bytesIn(paths.wal) + ROOM_LEFT_BYTES;
    const free = freeBytesAt(draft);
    if (free < wanted)
      throw new NodeError("BACKUP_NO_ROOM", {
        at: to,
        what: `${megabytes(wanted)} wanted, ${megabytes(free)} free`,
      });
    await copyDatabases(paths, copy);
    const height = await heightOf(copy.chain, chain);
    const checkpoint = await newestCheckpoint(copy.wal, chain, height);
    rmSync(copy.wal, { recursive: true });
    await writeLog(copy.wal, chain, checkpoint);
    copyFileSync(paths.config, copy.config);
    copyFileSync(paths.genesis, copy.genesis);
    syncTree(draft);
    renameSync(draft, to);
    syncDirectoryOf(to);
    return { backup: resolve(to), chainId: chain.chainId, height };
  } catch (error) {
    rmSync(draft, { recursive: true, force: true });
    throw error;
  }
}

function freeBytes(directory: string): number {
  const { bavail, bsize } = statfsSync(directory);
  return bavail * bsize;
}

function megabytes(bytes: number): string {
  return `${Math.ceil(bytes / 1e6)} MB`;
}

type Databases = Pick<ReturnType<typeof homePaths>, "wal" | "chain">;

/** The log is fixed first: its checkpoints are then of heights that the chain has. */
async function copyDatabases(from: Databases, to: Databases): Promise<void> {
  const fixed: FixedDatabase[] = [];
  try {
    for (const name of ["wal", "chain"] as const) fixed.push(await FixedDatabase.open(from[name]));
    for (const name of ["wal", "chain"] as const) await fixed.shift()?.copyTo(to[name]);
  } finally {
    for (const it of fixed) await it.close();
  }
}

/** L-23 */
async function heightOf(path: string, chain: Parameters<typeof openState>[0]): Promise<Height> {
  const store = await LevelStore.open({ path });
  try {
    return openState(chain, store).head.height;
  } finally {
    await store.close();
  }
}

export interface RestorePlan {
  readonly backup: string;
  readonly home: string;
  /** Seals the key that is made; none keeps it plain. */
  readonly passphrase: string | undefined;
}

/** N-112: a new home of a backup, with a key of its own: the one that was backed up never signs again from here. */
export async function restoreHome({ backup, home, passphrase }: RestorePlan): Promise<MadeHome> {
  const from = homePaths(backup);
  const isBackup = [from.config, from.genesis, from.chain, from.wal].every((it) => existsSync(it));
  // The home of a node has its key and its log: two nodes of one key are a validator that contradicts itself.
  if (!isBackup || existsSync(from.validatorKey)) throw new NodeError("BACKUP_INVALID", { at: backup });
  if (existsSync(home)) throw new NodeError("HOME_EXISTS", { at: home });
  const draft = `${home}.restored`;
  try {
    rmSync(draft, { recursive: true, force: true });
    const { settings, peers } = saidIn(from.config);
    // N-102: a signer would sign with the old key.
    const { "signer.socket": _, ...kept } = settings;
    const plan = { genesisFile: from.genesis, validatorKeyFile: undefined, settings: kept, peers };
    const made = await makeHome({ home: draft, passphrase, ...plan });
    cpSync(from.data, homePaths(draft).data, { recursive: true });
    renameSync(draft, home);
    return { ...made, home };
  } catch (error) {
    rmSync(draft, { recursive: true, force: true });
    throw error;
  }
}
