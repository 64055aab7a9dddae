/** Re-executes stored blocks from genesis or a snapshot file, for `touchmark-node verify` and `rollback`. */

import { rmSync } from "node:fs";
import { assert, type Height, must } from "@touchmark/core";
import type { ChainGenesis } from "@touchmark/node/execution/chain-genesis";
import { requireSaltSource } from "@touchmark/node/execution/secret-at-height";
import { loadRules } from "@touchmark/node/execution/supported-version";
import { type BlockRecord, firstStoredHeight, type RecordSource } from "@touchmark/node/execution/tables";
import { NodeError } from "@touchmark/node/runtime/errors";
import { createState, LevelStore, reportBuild, requireState } from "@touchmark/node/storage/level-store";
import { nodeLedger } from "@touchmark/services/ledger/node-ledger";
import {
  type AppliedBlock,
  type Chain,
  Engine,
  manufacturingLedger,
  type StateStore,
  viewOf,
} from "@touchmark/state";
import type { StoppedChain } from "./databases.ts";
import { importChunks, SnapshotFile, type StateChunks } from "./snapshot.ts";

/** N-110: Re-executes stored blocks on a temporary state next to the chain database. */
export class Replay {
  readonly state: StateStore;
  readonly store: LevelStore;
  readonly engine: Engine;
  private readonly chain: Chain;

  private constructor({ chain }: ChainGenesis, store: LevelStore, state: StateStore) {
    this.chain = chain;
    this.store = store;
    this.state = state;
    loadRules(nodeLedger, store, store.path);
    const { store: reader, commitment, recentList } = state;
    commitment.onResaltProgress = reportBuild;
    this.engine = new Engine({
      ledger: manufacturingLedger,
      chain,
      reader,
      commitment,
      recentList,
      containsFaults: true,
    });
  }

  /** Starts from the state in `chunks`, or from genesis. Empties `directory` first. */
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
        return new Replay(start, store, createState(nodeLedger, start.chain, store, start.writes));
      const paging = store.temporaryPaging();
      await importChunks(start.chain, store, chunks, { at: directory, paging });
      return new Replay(start, store, requireState(nodeLedger, start.chain, store, { paging }));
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
    loadRules(nodeLedger, this.store, this.store.path, { ...block, transactions });
    requireSaltSource(this.chain, viewOf(this.store), block.height);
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
export function storedBlock({ source, blocks }: Pick<StoppedChain, "source" | "blocks">, height: Height) {
  const block = blocks.block(height);
  if (block === undefined)
    throw new NodeError("STORE_CORRUPT", { at: source.path, detail: `block ${height} is missing` });
  return { block, bodies: [...blocks.bodies(height)] };
}

export interface ReplayOptions {
  readonly start: ChainGenesis;
  readonly source: RecordSource;
  /** Path of a snapshot file to start from. */
  readonly snapshot: string | undefined;
  /** The height to replay up to. The state that the replay starts from must not be above it. */
  readonly to: Height;
}

/**
 * N-110: Starts a replay from the snapshot file if one is given, and otherwise from genesis. The blocks that
 * follow the starting state must still be in the database.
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
  if (first === 1) return await Replay.start(start, directory, undefined);
  throw new NodeError("REPLAY_BASE_MISSING", {
    at: source.path,
    detail: `the stored blocks start at height ${first}`,
  });
}
