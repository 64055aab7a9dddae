/** The consistent copy of a node's data from which a backup is written. */

import { existsSync, renameSync, rmSync, statfsSync, statSync } from "node:fs";
import { basename, join, resolve } from "node:path";
import { createDirectory } from "@touchmark/client/native";
import { startingPoint } from "@touchmark/consensus";
import type { Height } from "@touchmark/core";
import { type HomePaths, homePaths } from "@touchmark/node/config/home";
import { LOG_NAMES } from "@touchmark/node/execution/tables";
import { linkOrCopy } from "@touchmark/node/runtime/durable-file";
import { NodeError } from "@touchmark/node/runtime/errors";
import { checkAllFiles } from "@touchmark/node/storage/level-files/check-files";
import { LevelStore, openState } from "@touchmark/node/storage/level-store";
import { directorySize } from "@touchmark/node/storage/open-level";
import { readWalRecords } from "@touchmark/node/storage/wal/offline-wal";
import { DirectoryStore, storeDirectoryOf } from "@touchmark/services/files/directory-store";
import { nodeLedger } from "@touchmark/services/ledger/node-ledger";
import { copyMessages } from "@touchmark/services/messages/message-store";
import { activationSnapshots } from "./activation-snapshot.ts";
import { copyChain, linkClosedSegments, verifySegments } from "./copy-history.ts";
import { createCheckpointWal, readHomeGenesis } from "./databases.ts";

export interface StagedBackup {
  /** The latest height in the copy. */
  readonly height: Height;
}

/** Headroom beyond the size of the copy. A node whose disk fills up pauses. */
const HEADROOM_BYTES = 256 * 1024 * 1024;

/** The temporary path that is renamed to `to` once it is complete. */
export function tempPathOf(to: string): string {
  return `${resolve(to)}.new`;
}

/** Creates an empty directory in which to prepare the destination `to`, replacing any left by a crash. */
function createWorkDirectory(path: string, to: string): void {
  try {
    rmSync(path, { recursive: true, force: true });
    createDirectory(path);
  } catch (cause) {
    throw new NodeError("DESTINATION_UNWRITABLE", { at: to, cause });
  }
}

/** Creates the parent directories of `to`, and throws if nothing can be written there. */
export function prepareDestination(to: string): void {
  const probe = `${to}.probe`;
  createWorkDirectory(probe, to);
  rmSync(probe, { recursive: true });
}

/**
 * N-592: Copies a home's data to `to/data`. The chain is copied as of one moment, and the WAL is reduced to its
 * latest checkpoint (Y-1) without the validator's own signed messages. The state root and the history are
 * verified before the copy gets its final name. Files that never change are linked, so they take no space.
 */
export async function stageBackup(home: string, to: string): Promise<StagedBackup> {
  const paths = homePaths(home);
  const tempPath = tempPathOf(to);
  if (existsSync(to)) throw new NodeError("DESTINATION_EXISTS", { at: to });
  if (!existsSync(paths.chain)) throw new NodeError("STORE_EMPTY", { at: paths.chain });

  const copy = homePaths(tempPath);
  const { chain } = readHomeGenesis(paths);
  createWorkDirectory(tempPath, to);
  try {
    createDirectory(copy.data);
    requireSpace(paths.data, spaceForCopy(paths));
    checkAllFiles(paths.chain);

    for (const { path } of activationSnapshots(paths)) {
      createDirectory(copy.snapshots);
      linkOrCopy(path, join(copy.snapshots, basename(path)));
    }
    linkClosedSegments(paths.chain, copy.chain);

    // The WAL is read first, so that the chain copy has the state of the checkpoint at which the WAL starts.
    const records = await readWalRecords(paths.wal, chain);
    await copyChain(paths.chain, copy.chain);
    const height = await verifiedHeight(copy.chain, chain);
    const { checkpoint } = startingPoint({ records, stateHeight: height });
    await createCheckpointWal(copy.wal, chain, checkpoint);

    // N-189: The stored files, but not a bucket or partial files.
    await storeOf(paths).linkTo(storeOf(copy));
    if (existsSync(paths.messages)) copyMessages(paths.messages, copy.messages);

    renameSync(tempPath, to);
    return { height };
  } catch (error) {
    rmSync(tempPath, { recursive: true, force: true });
    throw error;
  }
}

function spaceForCopy(paths: HomePaths): number {
  const messageBytes = statSync(paths.messages, { throwIfNoEntry: false })?.size ?? 0;
  const linkedBytes = LOG_NAMES.reduce((sum, it) => sum + directorySize(join(paths.chain, it)), 0);
  // The tree is not copied, but the check of the copy builds a temporary one.
  return directorySize(paths.chain) - linkedBytes + messageBytes;
}

function storeOf({ files }: HomePaths): DirectoryStore {
  return new DirectoryStore(storeDirectoryOf(files));
}

export function requireSpace(directory: string, bytes: number): void {
  const { bavail, bsize } = statfsSync(directory);
  const free = bavail * bsize;
  const required = bytes + HEADROOM_BYTES;
  const detail = `${megabytes(required)} required, ${megabytes(free)} free`;
  if (free < required) throw new NodeError("BACKUP_NO_SPACE", { at: directory, detail });
}

function megabytes(bytes: number): string {
  return `${Math.ceil(bytes / 1e6)} MB`;
}

/** L-23: Returns the copy's height. Opening the state throws if its entries do not match its root. */
async function verifiedHeight(path: string, chain: Parameters<typeof openState>[1]): Promise<Height> {
  await using store = await LevelStore.open({ path });
  verifySegments(store);
  return openState(nodeLedger, chain, store).head.height;
}
