import { existsSync, readdirSync } from "node:fs";
import { join } from "node:path";
import { Height } from "@touchmark/core";
import { Snapshot } from "@touchmark/state";
import type { ChainGenesis } from "../execution/chain-genesis.ts";
import { firstIn, type RecordSource } from "../execution/tables.ts";
import { NodeError } from "../runtime/errors.ts";
import { LevelStore } from "../storage/level-store.ts";
import { Replay } from "./replay.ts";
import { SnapshotFile } from "./snapshot-file.ts";

export interface ReplayAsk {
  readonly start: ChainGenesis;
  readonly source: RecordSource;
  /** A snapshot's file, where the operator names one. */
  readonly snapshot: string | undefined;
  /** The last height that is wanted, and so the highest at which a replay may begin. */
  readonly to: Height;
  /** Whether the fewest blocks are to be executed, or the most. */
  readonly from: "newest" | "oldest";
}

/**
 * N-110: a replay from a state whose next block is here: the one in the file that was named, else the genesis or a copy
 * that this node has made for others (N-46). A copy is judged by its root (T-12) as if anybody had sent it.
 */
export async function beginReplay(ask: ReplayAsk): Promise<Replay> {
  const { start, source, snapshot } = ask;
  const directory = `${source.path}.replay`;
  const first = firstIn(source);
  if (snapshot !== undefined) {
    const file = SnapshotFile.open(start, snapshot);
    try {
      const { height } = file.head;
      if (height >= first - 1 && height <= ask.to) return await Replay.begin(start, directory, file);
      const what = `it is of height ${height}, and the blocks here are ${first} to ${ask.to}`;
      throw new NodeError("STATE_NONE_TO_START", { at: snapshot, what });
    } finally {
      file.close();
    }
  }
  const copies = copiesIn(`${source.path}.copies`).filter((it) => it >= first - 1 && it <= ask.to);
  const height = ask.from === "newest" ? copies.at(-1) : copies[0];
  if (first === 1 && (ask.from === "oldest" || height === undefined))
    return await Replay.begin(start, directory, undefined);
  if (height === undefined)
    throw new NodeError("STATE_NONE_TO_START", {
      at: source.path,
      what: `the blocks here begin with height ${first}`,
    });
  return await fromCopy(start, directory, join(`${source.path}.copies`, `${height}`));
}

/** Ascending. */
function copiesIn(directory: string): readonly Height[] {
  const names = existsSync(directory) ? readdirSync(directory) : [];
  return names
    .flatMap((name) => (Height.is(Number(name)) ? [Height.of(Number(name))] : []))
    .sort((a, b) => a - b);
}

async function fromCopy(start: ChainGenesis, directory: string, path: string): Promise<Replay> {
  const store = await LevelStore.open({ path, sync: false });
  try {
    const chunks = Snapshot.open(store);
    if (chunks === undefined)
      throw new NodeError("STATE_NONE_TO_START", { at: path, what: "the copy isn't whole" });
    return await Replay.begin(start, directory, chunks);
  } finally {
    await store.close();
  }
}
