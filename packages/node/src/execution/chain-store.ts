import {
  type ArchivedBlock,
  type ArchiveStore,
  batchDigest,
  type FinalityCertificate,
  type LaneBatch,
} from "@touchmark/consensus";
import { type Digest, equalBytes, Height, must, type Nanos } from "@touchmark/core";
import {
  type AppliedBlock,
  chainSpace,
  SINGLETON_KEY,
  StateStore,
  viewOf,
  type Write,
} from "@touchmark/state";
import { equalKeyLists } from "../consensus/committees.ts";
import { NodeError } from "../runtime/errors.ts";
import { firstKeyOf, LevelStore, openState } from "../storage/level-store.ts";
import { blockWrites, pruneWrites, timestampWrites } from "./block-records.ts";
import type { ChainGenesis } from "./chain-genesis.ts";
import { requireSupportedVersion } from "./supported-version.ts";
import {
  type BlockRecord,
  firstStoredHeight,
  type OutcomeRecord,
  type RecordSource,
  readRecord,
  recordWrite,
  tableKey,
  tables,
} from "./tables.ts";

export interface ChainStoreOptions {
  readonly path: string;
  readonly sync: boolean;
  /** N-115: keep the previous values of state entries (the "history"), so that past states can be read. */
  readonly keepsHistory?: boolean;
}

export interface ExecutedBlock {
  readonly block: BlockRecord;
  readonly bodies: readonly Uint8Array[];
  readonly applied: AppliedBlock;
  readonly outcome: OutcomeRecord;
}

/**
 * N-40: the writable chain database, owned by the executor thread. Each block is one atomic write of its
 * state changes, transactions, receipts and execution result (its "outcome").
 */
export class ChainStore implements ArchiveStore {
  readonly state: StateStore;
  private readonly store: LevelStore;
  private readonly start: ChainGenesis;
  private readonly keepsHistory: boolean;
  /** Writes that wait for the next block or `flush`. */
  private pending: Write[] = [];
  private firstHeight: Height | undefined;
  /**
   * N-115: if history was switched off, marks it as ended. This is written only with the next block, so an
   * operator who switches it back on before then loses nothing.
   */
  private endOfHistory: readonly Write[] = [];

  private constructor(store: LevelStore, start: ChainGenesis, keepsHistory: boolean) {
    this.store = store;
    this.state = openChainState(store, start);
    this.start = start;
    this.keepsHistory = keepsHistory;
    if (keepsHistory && !hasHistory(store))
      this.pending.push(recordWrite(tables.earliestState, SINGLETON_KEY, this.height));
    // A block executed without recording history would leave a gap, which makes the older history useless.
    if (!keepsHistory && hasHistory(store))
      this.endOfHistory = [{ key: tableKey(tables.earliestState, SINGLETON_KEY), value: undefined }];
    this.flush();
  }

  static async open(
    { path, sync, keepsHistory = false }: ChainStoreOptions,
    start: ChainGenesis,
  ): Promise<ChainStore> {
    const store = await LevelStore.open({ path, sync, cacheEntries: true, scrubs: true });
    try {
      await deleteEndedHistory(store);
      const opened = new ChainStore(store, start, keepsHistory);
      requireSupportedVersion(store, opened.height, path);
      return opened;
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

  /** N-49: the lowest stored height. If no block is stored yet, the height of the next block. */
  get first(): Height {
    this.firstHeight ??= firstStoredHeight(this.store);
    return this.firstHeight;
  }

  /** The consensus time up to which this height orders transactions. */
  horizon(height: Height): Nanos | undefined {
    return readRecord(this.store, tables.blocks, height)?.horizon;
  }

  /** Whether the outcome of an executed height is stored. After state sync, earlier heights are not. */
  hasOutcome(height: Height): boolean {
    return height >= this.first || readRecord(this.store, tables.adopted, height) !== undefined;
  }

  /** The outcome of an executed height. Throws if it is not stored. */
  outcome(height: Height): OutcomeRecord {
    const outcome =
      readRecord(this.store, tables.outcomes, height) ?? readRecord(this.store, tables.adopted, height);
    return this.require(outcome, `the outcome of height ${height}`);
  }

  append({ block, bodies, applied, outcome }: ExecutedBlock): void {
    const { height } = block;
    this.state.write(applied, [
      ...this.pending,
      ...(this.keepsHistory ? historyWrites(this.store, height, applied.writes) : this.endOfHistory),
      ...this.setChange(outcome),
      recordWrite(tables.outcomes, height, outcome),
      ...blockWrites(block, bodies, applied),
    ]);
    this.pending = [];
    this.endOfHistory = [];
  }

  /** For the first block of a new validator set, records the change under the epoch that just ended. */
  private setChange({ height, epoch, validators }: OutcomeRecord): readonly Write[] {
    if (height === 1) return [];
    const last = this.outcome(Height.of(height - 1));
    const isSame = last.epoch === epoch || equalKeyLists(last.validators, validators);
    return isSame ? [] : [recordWrite(tables.setChanges, last.epoch, { height: last.height, validators })];
  }

  /** Stores a certificate under the height that it signs. Storing the same one again is harmless. */
  storeFinality(finality: FinalityCertificate): void {
    this.pending.push(recordWrite(tables.finalities, finality.height, finality));
  }

  /** N-44: stores the cut, certificate and batches of a final height. */
  archive({ cut, finality, batches }: ArchivedBlock): void {
    const { height } = cut;
    const digests = batches.map((batch) => batchDigest(this.start.chain, batch));
    const record = { cut, finality: finality.height, batches: digests };
    this.storeFinality(finality);
    this.pending.push(recordWrite(tables.archived, height, record), ...timestampWrites(height, batches));
    for (const [i, batch] of batches.entries())
      this.pending.push(recordWrite(tables.batches, must(digests[i], "the digest of a batch"), batch));
  }

  /** N-49: deletes the lowest stored height and its indexes with the next write. */
  removeFirst(): void {
    const first = this.first;
    this.pending.push(
      ...pruneWrites(this.store, first),
      recordWrite(tables.first, SINGLETON_KEY, Height.of(first + 1)),
    );
    this.firstHeight = Height.of(first + 1);
  }

  get hasPendingWrites(): boolean {
    return this.pending.length > 0;
  }

  flush(): void {
    if (this.pending.length === 0) return;
    this.store.write(this.pending);
    this.pending = [];
  }

  block(height: Height): ArchivedBlock | undefined {
    const record = readRecord(this.store, tables.archived, height);
    if (record === undefined) return undefined;
    const { cut, batches } = record;
    const finality = this.require(
      readRecord(this.store, tables.finalities, record.finality),
      `the finality certificate of height ${record.finality}`,
    );
    const batchOf = (digest: Digest) => this.require(this.batch({ digest }), `a batch of height ${height}`);
    // Lazy, so that a request for the cut alone does not read the batches.
    return {
      cut,
      finality,
      get batches() {
        return batches.map(batchOf);
      },
    };
  }

  batch({ digest }: { readonly digest: Digest }): LaneBatch | undefined {
    return readRecord(this.store, tables.batches, digest);
  }

  /** Reclaims the disk space of deleted records, which LevelDB otherwise keeps until its next compaction. */
  compact(from: Uint8Array, before: Uint8Array): Promise<void> {
    return this.store.compact(from, before);
  }

  close(): Promise<void> {
    return this.store.close();
  }

  private require<T>(record: T | undefined, description: string): T {
    if (record === undefined)
      throw new NodeError("STORE_CORRUPT", { at: this.path, detail: `${description} is missing` });
    return record;
  }
}

/** L-20, L-23: opens the stored state, or creates the genesis state in an empty database. */
function openChainState(store: LevelStore, start: ChainGenesis): StateStore {
  const { path } = store;
  const origin = viewOf(store).get(chainSpace, SINGLETON_KEY);
  if (origin !== undefined && !equalBytes(origin.genesis, start.genesis.digest))
    throw new NodeError("GENESIS_MISMATCH", {
      at: path,
      detail: `the database belongs to chain ${origin.name}`,
    });
  const state = openOrCreateState(store, start);
  const { height, root } = state.head;
  const finality = readRecord(store, tables.finalities, height);
  if (finality !== undefined && !equalBytes(finality.stateRoot, root))
    throw new NodeError("STORE_CORRUPT", {
      at: path,
      detail: `height ${height} is final with a different state root`,
    });
  return state;
}

function openOrCreateState(store: LevelStore, { chain, writes }: ChainGenesis): StateStore {
  try {
    return openState(chain, store);
  } catch (error) {
    if (!(error instanceof NodeError) || error.code !== "STORE_EMPTY") throw error;
    return StateStore.create(chain, store, writes);
  }
}

// N-115: records the previous value of each entry that a block changes. The value at an older height is the
// one recorded at the first change above that height, or the current value if there is none. Only nodes with
// `storage.history` pay for this, with one read and one write per changed entry.

function historyWrites(source: RecordSource, height: Height, changes: readonly Write[]): readonly Write[] {
  return changes.map(({ key }) => recordWrite(tables.history, { key, height }, source.get(key)));
}

function hasHistory(source: RecordSource): boolean {
  return readRecord(source, tables.earliestState, SINGLETON_KEY) !== undefined;
}

/** Deletions per write. */
const DELETE_BATCH_SIZE = 10_000;

/** Deletes a history that has ended, and reclaims its disk space. */
async function deleteEndedHistory(store: LevelStore): Promise<void> {
  const { number } = tables.history;
  if (hasHistory(store)) return;
  let hasAny = false;
  for (;;) {
    const batch: Write[] = [];
    for (const { key } of store.entries(number)) {
      batch.push({ key, value: undefined });
      if (batch.length === DELETE_BATCH_SIZE) break;
    }
    if (batch.length === 0) break;
    hasAny = true;
    store.write(batch);
  }
  if (hasAny) await store.compact(firstKeyOf(number), firstKeyOf(number + 1));
}
