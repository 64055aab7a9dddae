import { rmSync } from "node:fs";
import { assert, type Height, must } from "@touchmark/core";
import { type AppliedBlock, Engine, registry, StateStore } from "@touchmark/state";
import type { ChainGenesis } from "../execution/chain-genesis.ts";
import { type BlockRecord, itemsIn, type RecordSource, recordIn, tables } from "../execution/tables.ts";
import { NodeError } from "../runtime/errors.ts";
import { LevelStore } from "../storage/level-store.ts";
import { openState } from "../storage/open-state.ts";
import { type StateChunks, takeChunks } from "./state-pieces.ts";

/** N-110: executes stored blocks again, on a state of its own beside the chain database. */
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

  /** From these pieces on, or from the genesis. What an earlier run has left in the folder is thrown away. */
  static async begin(
    start: ChainGenesis,
    directory: string,
    chunks: StateChunks | undefined,
  ): Promise<Replay> {
    rmSync(directory, { recursive: true, force: true });
    const store = await LevelStore.open({
      path: directory,
      sync: false,
      keepsLeaves: true,
      // The next block is executed while the last one is written.
      writesBehind: true,
    });
    try {
      if (chunks === undefined)
        return new Replay(start, store, StateStore.begin(start.chain, store, start.writes));
      await takeChunks(start.chain, store, chunks, { at: directory });
      return new Replay(start, store, openState(start.chain, store));
    } catch (error) {
      await remove(store);
      throw error;
    }
  }

  get height(): Height {
    return this.state.head.height;
  }

  apply({ transactions, ...block }: BlockRecord, contents: readonly Uint8Array[]): AppliedBlock {
    assert(contents.length === transactions.length, "each transaction comes with its content");
    const applied = this.engine.applyBlock({
      ...block,
      transactions: transactions.map((it, i) => ({ ...it, content: must(contents[i], "a content") })),
    });
    this.state.write(applied);
    return applied;
  }

  close(): Promise<void> {
    return remove(this.store);
  }
}

/** Also where its last write has failed, which is heard here. */
async function remove(store: LevelStore): Promise<void> {
  try {
    await store.close();
  } finally {
    rmSync(store.path, { recursive: true, force: true });
  }
}

/** A block as it is stored, with the bytes of its transactions. */
export function storedBlock(source: RecordSource, height: Height) {
  const block = recordIn(source, tables.blocks, height);
  if (block === undefined)
    throw new NodeError("STORE_CORRUPT", {
      at: source.path,
      what: `the block of height ${height} is missing`,
    });
  return { block, contents: [...itemsIn(source, tables.contents, height, block.transactions.length)] };
}
