import {
  type ArchivedBlock,
  type ArchiveShelf,
  batchDigest,
  type FinalityCertificate,
  type LaneBatch,
} from "@touchmark/consensus";
import { bytesToKey, concatBytes, type Digest, equalBytes, Height, must, type Nanos } from "@touchmark/core";
import { type AppliedBlock, chainSpace, ONLY_KEY, StateStore, viewOf, type Write } from "@touchmark/state";
import { NodeError } from "../runtime/errors.ts";
import { LevelStore } from "../storage/level-store.ts";
import { openState } from "../storage/open-state.ts";
import { blockWrites, removalOf, timestampWrites } from "./block-records.ts";
import type { ChainGenesis } from "./chain-genesis.ts";
import { beginEarlier, dropEnded, earlierWrites, endEarlier } from "./earlier-leaves.ts";
import { type BlockRecord, firstIn, type OutcomeRecord, recordIn, tables, writeIn } from "./tables.ts";

export interface ChainStoreOptions {
  readonly path: string;
  readonly sync: boolean;
  /** N-115: what every leaf was stays. */
  readonly keepsHistory?: boolean;
}

/** An executed block with all that is kept of it. */
export interface ExecutedBlock {
  readonly block: BlockRecord;
  readonly contents: readonly Uint8Array[];
  readonly applied: AppliedBlock;
  readonly outcome: OutcomeRecord;
}

/**
 * N-40: the chain database. The executor thread alone writes it: each block with its leaves, contents, receipts and
 * outcome as one batch.
 */
export class ChainStore implements ArchiveShelf {
  readonly state: StateStore;
  private readonly store: LevelStore;
  private readonly start: ChainGenesis;
  private readonly keepsHistory: boolean;
  /** What goes with the next batch; nobody waits for it alone. */
  private pending: Write[] = [];
  private firstHeight: Height | undefined;
  /** N-115: goes with the first block that isn't kept: a start that was a mistake, and executed nothing, costs nothing. */
  private endOfHistory: readonly Write[] = [];

  private constructor(store: LevelStore, start: ChainGenesis, keepsHistory: boolean) {
    this.store = store;
    this.state = stateIn(store, start);
    this.start = start;
    this.keepsHistory = keepsHistory;
    if (keepsHistory) this.pending.push(...beginEarlier(store, this.height));
    else this.endOfHistory = endEarlier(store);
    this.flush();
  }

  static async open(
    { keepsHistory = false, ...options }: ChainStoreOptions,
    start: ChainGenesis,
  ): Promise<ChainStore> {
    const store = await LevelStore.open({ ...options, keepsLeaves: true });
    try {
      await dropEnded(store);
      return new ChainStore(store, start, keepsHistory);
    } catch (error) {
      await store.close();
      throw error;
    }
  }

  get path(): string {
    return this.store.path;
  }

  get height(): Height {
    return this.state.head.height;
  }

  /** N-49: the first height whose block is here, or will be. */
  get first(): Height {
    this.firstHeight ??= firstIn(this.store);
    return this.firstHeight;
  }

  /** Up to which consensus time this height orders. */
  horizon(height: Height): Nanos | undefined {
    return recordIn(this.store, tables.blocks, height)?.horizon;
  }

  /** Whether it is here what this height came to: a state that was imported has none of the heights before it. */
  knows(height: Height): boolean {
    return height >= this.first || recordIn(this.store, tables.adopted, height) !== undefined;
  }

  /** Of a height that is executed. */
  outcome(height: Height): OutcomeRecord {
    const outcome =
      recordIn(this.store, tables.outcomes, height) ?? recordIn(this.store, tables.adopted, height);
    return this.needed(outcome, `the outcome of height ${height}`);
  }

  append({ block, contents, applied, outcome }: ExecutedBlock): void {
    const { height } = block;
    this.state.write(applied, [
      ...this.pending,
      ...(this.keepsHistory ? earlierWrites(this.store, height, applied.writes) : this.endOfHistory),
      ...this.setChange(outcome),
      writeIn(tables.outcomes, height, outcome),
      ...blockWrites(block, contents, applied),
    ]);
    this.pending = [];
    this.endOfHistory = [];
  }

  /** The first block of an epoch with another set says so at the epoch before. */
  private setChange({ height, epoch, validators }: OutcomeRecord): readonly Write[] {
    if (height === 1) return [];
    const last = this.outcome(Height.of(height - 1));
    const isSame =
      last.epoch === epoch ||
      bytesToKey(concatBytes(...last.validators)) === bytesToKey(concatBytes(...validators));
    return isSame ? [] : [writeIn(tables.setChanges, last.epoch, { height: last.height, validators })];
  }

  /** Certificates stand at their own heights; one that vouches for several comes several times. */
  keepFinality(finality: FinalityCertificate): void {
    this.pending.push(writeIn(tables.finalities, finality.height, finality));
  }

  /** N-44 */
  archive({ cut, finality, batches }: ArchivedBlock): void {
    const { height } = cut;
    const digests = batches.map((batch) => batchDigest(this.start.chain, batch));
    const record = { cut, finality: finality.height, batches: digests };
    this.keepFinality(finality);
    this.pending.push(writeIn(tables.archived, height, record), ...timestampWrites(height, batches));
    for (const [i, batch] of batches.entries())
      this.pending.push(writeIn(tables.batches, must(digests[i], "a digest"), batch));
  }

  /** N-49: takes the first height away, and with it what hangs on it; it goes with the next batch. */
  removeFirst(): void {
    const first = this.first;
    this.pending.push(...removalOf(this.store, first), writeIn(tables.first, ONLY_KEY, Height.of(first + 1)));
    this.firstHeight = Height.of(first + 1);
  }

  get isWaiting(): boolean {
    return this.pending.length > 0;
  }

  flush(): void {
    if (this.pending.length === 0) return;
    this.store.write(this.pending);
    this.pending = [];
  }

  block(height: Height): ArchivedBlock | undefined {
    const record = recordIn(this.store, tables.archived, height);
    if (record === undefined) return undefined;
    const { cut, batches } = record;
    const finality = this.needed(
      recordIn(this.store, tables.finalities, record.finality),
      `the finality of height ${record.finality}`,
    );
    const batchOf = (digest: Digest) => this.needed(this.batch(digest), `a batch of height ${height}`);
    // Whoever is asked for the cut only doesn't read the batches.
    return {
      cut,
      finality,
      get batches() {
        return batches.map(batchOf);
      },
    };
  }

  batch(digest: Digest): LaneBatch | undefined {
    return recordIn(this.store, tables.batches, digest);
  }

  /** LevelDB keeps what was taken away until it comes past it again. */
  compact(from: Uint8Array, before: Uint8Array): Promise<void> {
    return this.store.compact(from, before);
  }

  close(): Promise<void> {
    return this.store.close();
  }

  private needed<T>(record: T | undefined, what: string): T {
    if (record === undefined)
      throw new NodeError("STORE_CORRUPT", { at: this.path, what: `${what} is missing` });
    return record;
  }
}

/** L-20, L-23: the state of this chain: that of height 0 in a new folder, or the one that is there. */
function stateIn(store: LevelStore, { chain, genesis, writes }: ChainGenesis): StateStore {
  const { path } = store;
  const origin = viewOf(store).get(chainSpace, ONLY_KEY);
  if (origin !== undefined && !equalBytes(origin.genesis, genesis.digest))
    throw new NodeError("CHAIN_FOREIGN", { at: path, what: `it holds ${origin.name}` });
  const state = stateOrNew(store, chain, writes);
  const { height, root } = state.head;
  const finality = recordIn(store, tables.finalities, height);
  if (finality !== undefined && !equalBytes(finality.stateRoot, root))
    throw new NodeError("STORE_CORRUPT", { at: path, what: `height ${height} is final with another root` });
  return state;
}

function stateOrNew(store: LevelStore, chain: ChainGenesis["chain"], writes: readonly Write[]): StateStore {
  try {
    return openState(chain, store);
  } catch (error) {
    if (!(error instanceof NodeError) || error.code !== "STORE_EMPTY") throw error;
    return StateStore.begin(chain, store, writes);
  }
}
