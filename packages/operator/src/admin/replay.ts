/** Re-executes stored blocks from genesis or a snapshot file, for `touchmark-node verify` and `rollback`. */

import { rmSync } from "node:fs";
import { assert, type Height, must } from "@touchmark/core";
import type { HomePaths } from "@touchmark/node/config/home";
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
  LEDGER_VERSION,
  manufacturingLedger,
  type StateStore,
  versionsOf,
  viewOf,
} from "@touchmark/state";
import { findActivationSnapshot } from "./activation-snapshot.ts";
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
      if (chunks === undefined) {
        return new Replay(start, store, createState(nodeLedger, start.chain, store, start.writes));
      }
      const paging = store.temporaryPaging();
      await importChunks(start.chain, store, chunks, { at: directory, paging });
      requireUsableBase(store);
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
  if (block === undefined) {
    throw new NodeError("STORE_CORRUPT", { at: source.path, detail: `block ${height} is missing` });
  }
  return { block, bodies: [...blocks.bodies(height)] };
}

/** N-1062: the command then continues in the previous program, if there is one. */
export function requireOwnVersion(state: RecordSource): void {
  const { active } = versionsOf(viewOf(state));
  const detail = `it has version ${active}, and this program runs version ${LEDGER_VERSION}`;
  if (active < LEDGER_VERSION) throw new NodeError("EARLIER_STATE", { at: state.path, detail });
}

export function requireUsableBase(state: Pick<RecordSource, "get">): void {
  const { active } = versionsOf(viewOf(state));
  const detail = `it has ledger version ${active}, and this program executes only version ${LEDGER_VERSION}`;
  if (active < LEDGER_VERSION) throw new NodeError("REPLAY_BASE_MISSING", { at: "the snapshot", detail });
}

/** N-1060: the snapshot file to execute from if the operator names none. Undefined stands for the genesis. */
export function defaultBase(paths: HomePaths, start: ChainGenesis): string | undefined {
  if (!start.isEarlierVersion) return undefined;
  const found = findActivationSnapshot(paths);
  if (found === undefined) throw new NodeError("ACTIVATION_SNAPSHOT_MISSING", { at: paths.snapshots });
  return found.path;
}

/** N-110: Starts a replay up to the height `to`. The blocks after the starting state must still be stored. */
export async function startReplay(
  { paths, start, source }: StoppedChain,
  givenSnapshot: string | undefined,
  to: Height,
): Promise<Replay> {
  const directory = `${source.path}.replay`;
  const first = firstStoredHeight(source);
  const snapshot = givenSnapshot ?? defaultBase(paths, start);

  if (snapshot !== undefined) {
    using file = SnapshotFile.open(start, snapshot);
    const { height } = file.head;
    if (height >= first - 1 && height <= to) return await Replay.start(start, directory, file);
    const detail = `the snapshot is at height ${height}, but the stored blocks are ${first} to ${to}`;
    throw new NodeError("REPLAY_BASE_MISSING", { at: snapshot, detail });
  }

  if (first === 1) return await Replay.start(start, directory, undefined);
  throw new NodeError("REPLAY_BASE_MISSING", {
    at: source.path,
    detail: `the stored blocks start at height ${first}`,
  });
}
