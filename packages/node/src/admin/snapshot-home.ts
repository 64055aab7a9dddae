import { existsSync } from "node:fs";
import type { Height } from "@touchmark/core";
import { homePaths, readGenesis } from "../config/home.ts";
import { readChainGenesis } from "../execution/chain-genesis.ts";
import { putInPlace, StateImport } from "../execution/state-import.ts";
import { NodeError } from "../runtime/errors.ts";
import { writeLog } from "./public-log.ts";
import { SnapshotFile } from "./snapshot-file.ts";
import { nextChunk, refused } from "./state-pieces.ts";

export interface ImportedSnapshot {
  readonly home: string;
  readonly height: Height;
}

/** N-113: a home that has no chain yet begins from the file. Without its log nothing would say how that chain goes on. */
export async function importSnapshot(home: string, path: string): Promise<ImportedSnapshot> {
  const paths = homePaths(home);
  if (!existsSync(paths.config)) throw new NodeError("HOME_MISSING", { at: home });
  for (const directory of [paths.chain, paths.wal])
    if (existsSync(directory)) throw new NodeError("BACKUP_EXISTS", { at: directory });
  if (!existsSync(path)) throw refused(path, "there is no such file");
  const start = readChainGenesis(readGenesis(paths.genesis).bytes);
  const file = SnapshotFile.open(start, path);
  try {
    const state = await StateImport.begin(paths.chain, start, file.finality);
    try {
      while (!state.isComplete) {
        const refusal = state.take(await nextChunk(file, state.wants, path));
        if (refusal !== undefined) throw refused(path, refusal);
      }
      await writeLog(paths.wal, start.chain, file.checkpoint);
      await state.end();
    } finally {
      await state.close();
    }
    // Where this doesn't come to pass any more, the next start does it.
    putInPlace(paths.chain);
    return { home, height: file.head.height };
  } finally {
    file.close();
  }
}
