import { existsSync, readdirSync, rmSync } from "node:fs";
import { join } from "node:path";
import { assert, Height, must } from "@touchmark/core";
import { type AppliedBlock, Engine, registry, Snapshot, StateStore } from "@touchmark/state";
import type { ChainGenesis } from "../execution/chain-genesis.ts";
import {
  type BlockRecord,
  firstStoredHeight,
  type RecordSource,
  readItems,
  readRecord,
  tables,
} from "../execution/tables.ts";
import { NodeError } from "../runtime/errors.ts";
import { LevelStore, openState } from "../storage/level-store.ts";
import { importChunks, SnapshotFile, type StateChunks } from "./snapshot-file.ts";

/** N-110: Re-executes stored blocks on a temporary state next to the chain database. */
export class Replay {
  readonly state: StateStore;
  readonly store: LevelStore;
  private readonly engine: Engine;

  private constructor({ chain }: ChainGenesis, store: LevelStore, state: StateStore) {
    this.store = store;
    this.state = state;
    const { store: reader, commitment, recentList } = state;
    this.engine = new Engine({ registry, chain, reader, commitment, recentList });
  }

  /**
   * Starts from the given chunks, or from genesis. Deletes anything that an earlier run left in the
   * directory.
   */
  static async start(
    start: ChainGenesis,
    directory: string,
    chunks: StateChunks | undefined,
  ): Promise<Replay> {
    rmSync(directory, { recursive: true, force: true });
    const store = await LevelStore.open({
      path: directory,
      sync: false,
      cacheEntries: true,
      // Execute the next block while the previous one is being written.
      writeBehind: true,
    });
    try {
      if (chunks === undefined)
        return new Replay(start, store, StateStore.create(start.chain, store, start.writes));
      await importChunks(start.chain, store, chunks, { at: directory });
      return new Replay(start, store, openState(start.chain, store));
    } catch (error) {
      await destroyStore(store);
      throw error;
    }
  }

  get height(): Height {
    return this.state.head.height;
  }

  apply({ transactions, ...block }: BlockRecord, bodies: readonly Uint8Array[]): AppliedBlock {
    assert(bodies.length === transactions.length, "every transaction must have a body");
    const applied = this.engine.applyBlock({
      ...block,
      transactions: transactions.map((it, i) => ({ ...it, body: must(bodies[i], "a transaction body") })),
    });
    this.state.write(applied);
    return applied;
  }

  close(): Promise<void> {
    return destroyStore(this.store);
  }
}

/** Removes the directory even if closing throws because the last write failed. */
async function destroyStore(store: LevelStore): Promise<void> {
  try {
    await store.close();
  } finally {
    rmSync(store.path, { recursive: true, force: true });
  }
}

/** Reads a stored block and its transaction bodies. */
export function storedBlock(source: RecordSource, height: Height) {
  const block = readRecord(source, tables.blocks, height);
  if (block === undefined)
    throw new NodeError("STORE_CORRUPT", {
      at: source.path,
      detail: `block ${height} is missing`,
    });
  return { block, bodies: [...readItems(source, tables.bodies, height, block.transactions.length)] };
}

export interface ReplayOptions {
  readonly start: ChainGenesis;
  readonly source: RecordSource;
  /** Path of a snapshot file to start from. */
  readonly snapshot: string | undefined;
  /** The target height. The base state must not be above it. */
  readonly to: Height;
  /** `newest` replays as few blocks as possible, `oldest` as many as possible. */
  readonly from: "newest" | "oldest";
}

/**
 * N-110: Starts a replay from a state whose next block is stored: the snapshot file if one is given,
 * otherwise genesis or one of the state copies that this node keeps for peers (N-46). A copy is verified
 * against its root (T-12) like any untrusted snapshot.
 */
export async function startReplay(options: ReplayOptions): Promise<Replay> {
  const { start, source, snapshot } = options;
  const directory = `${source.path}.replay`;
  const first = firstStoredHeight(source);
  if (snapshot !== undefined) {
    const file = SnapshotFile.open(start, snapshot);
    try {
      const { height } = file.head;
      if (height >= first - 1 && height <= options.to) return await Replay.start(start, directory, file);
      const detail = `the snapshot is at height ${height}, but the stored blocks are ${first} to ${options.to}`;
      throw new NodeError("REPLAY_BASE_MISSING", { at: snapshot, detail });
    } finally {
      file.close();
    }
  }
  const copies = copiesIn(`${source.path}.copies`).filter((it) => it >= first - 1 && it <= options.to);
  const height = options.from === "newest" ? copies.at(-1) : copies[0];
  if (first === 1 && (options.from === "oldest" || height === undefined))
    return await Replay.start(start, directory, undefined);
  if (height === undefined)
    throw new NodeError("REPLAY_BASE_MISSING", {
      at: source.path,
      detail: `the stored blocks start at height ${first}`,
    });
  return await fromCopy(start, directory, join(`${source.path}.copies`, `${height}`));
}

/** The heights of the state copies, in ascending order. */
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
      throw new NodeError("REPLAY_BASE_MISSING", { at: path, detail: "the state copy is incomplete" });
    return await Replay.start(start, directory, chunks);
  } finally {
    await store.close();
  }
}
