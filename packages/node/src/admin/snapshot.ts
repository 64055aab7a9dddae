/** `touchmark-node snapshot export` and `snapshot import`. */
import { existsSync, rmSync } from "node:fs";
import { setTimeout } from "node:timers/promises";
import type { SetChange } from "@touchmark/consensus";
import { Epoch, type Height } from "@touchmark/core";
import { toStateRoot } from "@touchmark/state";
import { homePaths, readGenesis } from "../config/home.ts";
import { readChainGenesis } from "../execution/chain-genesis.ts";
import { ChainReader } from "../execution/chain-reader.ts";
import { installImport, StateImport } from "../execution/state-import.ts";
import { NodeError } from "../runtime/errors.ts";
import type { SnapshotRequest, SnapshotResponse } from "../sync/snapshot-protocol.ts";
import { createCheckpointWal, DatabaseSnapshot, latestCheckpoint } from "./databases.ts";
import { invalidSnapshot, nextChunk, SnapshotFile, writeSnapshotFile } from "./snapshot-file.ts";

export interface ExportedSnapshot {
  readonly snapshot: string;
  readonly chainId: string;
  readonly height: Height;
}

const RETRY_MS = 200;
const SET_CHANGES_MAX = 128;

/**
 * N-113: Exports the state at the latest checkpoint, fetching chunks from the running node as a peer would
 * (N-46).
 */
export async function exportSnapshot(
  home: string,
  to: string,
  serve: (request: SnapshotRequest) => Promise<SnapshotResponse>,
): Promise<ExportedSnapshot> {
  if (existsSync(to)) throw new NodeError("DESTINATION_EXISTS", { at: to });
  const paths = homePaths(home);
  const start = readChainGenesis(readGenesis(paths.genesis).bytes);
  const { chain } = start;
  const reader = await ChainReader.open(paths.chain);
  const walCopy = `${to}.log`;
  try {
    rmSync(walCopy, { recursive: true, force: true });
    await (await DatabaseSnapshot.open(paths.wal)).copyTo(walCopy);
    const checkpoint = await latestCheckpoint(walCopy, chain, reader.height);
    if (checkpoint === undefined) throw invalidSnapshot(to, "the chain has no checkpoint yet");
    const { height, stateRoot } = checkpoint.finality;
    const fetchChunk = async (request: SnapshotRequest): Promise<Uint8Array> => {
      for (;;) {
        const response = await serve(request);
        if (response.kind === "chunk") return response.bytes;
        if (response.kind !== "preparing")
          throw invalidSnapshot(
            to,
            `the state at height ${height} is no longer available; retry after the next checkpoint`,
          );
        await setTimeout(RETRY_MS);
      }
    };
    const state = {
      head: { height, root: toStateRoot(stateRoot) },
      chunk: (at: Uint8Array) => fetchChunk({ kind: "chunk", height, at }),
      list: (of: Height) => fetchChunk({ kind: "list", height, of }),
    };
    const changes = (await setChangesOf(reader, to)).filter(({ finality }) => finality.height < height);
    await writeSnapshotFile(start, to, { checkpoint, changes, state });
    return { snapshot: to, chainId: chain.chainId, height };
  } finally {
    await reader.close();
    rmSync(walCopy, { recursive: true, force: true });
  }
}

/** N-86: All changes since genesis, because genesis is all that the importer trusts. */
async function setChangesOf(reader: ChainReader, at: string): Promise<readonly SetChange[]> {
  const changes = await reader.setChanges(Epoch.of(0), SET_CHANGES_MAX + 1);
  if (changes === undefined)
    throw invalidSnapshot(at, "this node does not have the validator set changes since genesis");
  if (changes.length > SET_CHANGES_MAX)
    throw invalidSnapshot(at, `the validator set has changed more than ${SET_CHANGES_MAX} times`);
  return changes;
}

export interface ImportedSnapshot {
  readonly home: string;
  readonly height: Height;
}

/** N-113: Initialises the chain database and the WAL of a home directory that has neither. */
export async function importSnapshot(home: string, path: string): Promise<ImportedSnapshot> {
  const paths = homePaths(home);
  if (!existsSync(paths.config)) throw new NodeError("HOME_MISSING", { at: home });
  for (const directory of [paths.chain, paths.wal])
    if (existsSync(directory)) throw new NodeError("DESTINATION_EXISTS", { at: directory });
  if (!existsSync(path)) throw invalidSnapshot(path, "file not found");
  const start = readChainGenesis(readGenesis(paths.genesis).bytes);
  const file = SnapshotFile.open(start, path);
  try {
    const state = await StateImport.begin(paths.chain, start, file.finality);
    try {
      while (!state.isComplete) {
        const error = state.accept(await nextChunk(file, state.needs, path));
        if (error !== undefined) throw invalidSnapshot(path, error);
      }
      await createCheckpointWal(paths.wal, start.chain, file.checkpoint);
      await state.finish();
    } finally {
      await state.close();
    }
    // If the process dies before this step, the next start completes it.
    installImport(paths.chain);
    return { home, height: file.head.height };
  } finally {
    file.close();
  }
}
