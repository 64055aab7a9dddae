import { existsSync, renameSync, rmSync } from "node:fs";
import type { DurableRecord, FinalityCertificate } from "@touchmark/consensus";
import { assert, equalBytes, Height, isRejection, must } from "@touchmark/core";
import {
  blocks,
  Engine,
  type ImportCode,
  ONLY_KEY,
  registry,
  SnapshotImport,
  type StateHead,
  toStateRoot,
  viewOf,
} from "@touchmark/state";
import { LevelStore } from "../storage/level-store.ts";
import { openState } from "../storage/open-state.ts";
import { type ChainGenesis, toValidatorKeys } from "./chain-genesis.ts";
import { tables, writeIn } from "./tables.ts";

/** What an import wants next. */
export interface ImportWants {
  /** Where the chunk begins; none where all are there. */
  readonly chunk: Uint8Array | undefined;
  /** Lists of recent transactions, once all chunks are there. */
  readonly lists: readonly Height[];
}

/** A piece as it came from a peer. */
export type ImportChunk =
  | { readonly kind: "chunk"; readonly bytes: Uint8Array }
  | { readonly kind: "list"; readonly of: Height; readonly bytes: Uint8Array };

/** So many lists are named as wanted at a time. */
const LISTS_WANTED = 32;

/** While it grows, and when it is whole. */
const [GROWING, WHOLE] = [".import", ".next"];

/**
 * N-47: a fetched state grows in a folder of its own beside the chain database, which stays as it is until the new one
 * is whole: until then the log needs the old one. The next start puts it in its place.
 */
export class StateImport {
  private readonly start: ChainGenesis;
  private readonly path: string;
  private readonly finality: FinalityCertificate;
  private readonly store: LevelStore;
  private readonly chunks: SnapshotImport;

  private constructor(
    { path, start, finality }: { path: string; start: ChainGenesis; finality: FinalityCertificate },
    store: LevelStore,
    chunks: SnapshotImport,
  ) {
    this.path = path;
    this.start = start;
    this.finality = finality;
    this.store = store;
    this.chunks = chunks;
  }

  /** Goes on with what an earlier run has of this very state; what is there of another one is thrown away. */
  static async begin(path: string, start: ChainGenesis, finality: FinalityCertificate): Promise<StateImport> {
    const directory = path + GROWING;
    const { height, stateRoot } = finality;
    const head: StateHead = { height, root: toStateRoot(stateRoot) };
    for (;;) {
      const store = await LevelStore.open({ path: directory });
      const chunks = SnapshotImport.begin(start.chain, store, head);
      if (!isRejection(chunks)) return new StateImport({ path, start, finality }, store, chunks);
      await store.close();
      rmSync(directory, { recursive: true });
    }
  }

  get wants(): ImportWants {
    return { chunk: this.chunks.nextChunk, lists: this.chunks.nextLists(LISTS_WANTED) };
  }

  get isComplete(): boolean {
    return this.chunks.isComplete;
  }

  /** Why it isn't taken; it changes nothing then. */
  take(chunk: ImportChunk): ImportCode | undefined {
    const taken =
      chunk.kind === "chunk"
        ? this.chunks.acceptChunk(chunk.bytes)
        : this.chunks.acceptList(chunk.of, chunk.bytes);
    return isRejection<ImportCode>(taken) ? taken.code : undefined;
  }

  /** Once it is complete: with what consensus is to be told of its height, it waits for the next start. */
  async end(): Promise<void> {
    const { store, finality, start } = this;
    const { height, epoch, blockHash, stateRoot } = finality;
    const state = openState(start.chain, store);
    const { commitment, recentList } = state;
    const engine = new Engine({ registry, chain: start.chain, reader: store, commitment, recentList });
    const block = must(viewOf(store).get(blocks, height), "L-16: the last block stands in its state");
    assert(equalBytes(block.hash, blockHash), "the certificate's block hash is that in the state it signs");
    const { validators, nextValidators, joiners, suspended, ...rest } = engine.standing();
    const outcome = {
      ...{ height, epoch, blockHash, stateRoot, receiptsRoot: block.receiptsRoot },
      ...{ nextTimerDue: rest.nextTimerDue, suspends: rest.suspends, receipts: 0, events: 0 },
      validators: toValidatorKeys(validators),
      nextValidators: nextValidators && toValidatorKeys(nextValidators),
      joiners: toValidatorKeys(joiners),
      suspended: toValidatorKeys(suspended),
    };
    store.write([
      writeIn(tables.adopted, height, outcome),
      writeIn(tables.finalities, height, finality),
      writeIn(tables.first, ONLY_KEY, Height.of(height + 1)),
    ]);
    await store.close();
    renameSync(this.path + GROWING, this.path + WHOLE);
  }

  close(): Promise<void> {
    return this.store.close();
  }
}

/** Behind a change of the chain database nobody goes on with it. */
export function dropUnfinished(path: string): void {
  rmSync(path + GROWING, { recursive: true, force: true });
}

/** The state that an earlier run was fetching when it was cut off: peers keep it for a while longer (N-46). */
export function unfinishedState(
  path: string,
  records: readonly DurableRecord[],
  height: Height,
): FinalityCertificate | undefined {
  if (!existsSync(path + GROWING)) return undefined;
  const found = records.findLast((it) => it.kind === "checkpoint" && it.checkpoint.finality.height > height);
  return found?.kind === "checkpoint" ? found.checkpoint.finality : undefined;
}

/** N-47: before the chain database is opened. A crash at any moment leaves either of them whole. */
export function putInPlace(path: string): void {
  if (!existsSync(path + WHOLE)) return;
  rmSync(path, { recursive: true, force: true });
  renameSync(path + WHOLE, path);
}
