import { existsSync, renameSync, rmSync } from "node:fs";
import type { FinalityCertificate, WalRecord } from "@touchmark/consensus";
import { assert, equalBytes, Height, isRejection, must } from "@touchmark/core";
import {
  blocks,
  Engine,
  type ImportCode,
  numberOfKey,
  recent,
  SINGLETON_KEY,
  SnapshotImport,
  type StateHead,
  type Store,
  toStateRoot,
  viewOf,
  type Write,
} from "@touchmark/engine";
import { syncDirectoryOf } from "../runtime/durable-file.ts";
import { BufferedStore } from "../storage/buffered-store.ts";
import { localDisk } from "../storage/disk.ts";
import { isOtherFormat } from "../storage/disk-format.ts";
import { EntrySorter } from "../storage/entry-sorter.ts";
import { LevelStore, requireState } from "../storage/level-store.ts";
import { PageFiles } from "../storage/page-files.ts";
import { WriteBuffer } from "../storage/write-buffer.ts";
import { type ImportChunk, type ImportNeeds, LISTS_PER_REQUEST_MAX } from "../sync/snapshot-protocol.ts";
import { consensusFieldsOf } from "./block-records.ts";
import type { ChainGenesis } from "./chain-genesis.ts";
import { loadRules, upgradeRequired } from "./supported-version.ts";
import { recordWrite, tables } from "./tables.ts";

/** Chunks arrive in the order of the tree, so few pages are needed twice. */
const TREE_CACHE_BYTES = 8 * 1024 * 1024;

/** A background flush starts after this many bytes of entries. After a crash, the unflushed ones are fetched again. */
const FLUSH_BYTES = 8 * 1024 * 1024;

/** Directory suffixes of an import in progress and of a complete one. */
const IN_PROGRESS = ".import";
const COMPLETE = ".next";

interface ImportTarget {
  /** The directory of the chain database. */
  readonly path: string;
  readonly start: ChainGenesis;
  readonly finality: FinalityCertificate;
}

interface ImportStorage {
  readonly database: LevelStore;
  readonly store: BufferedStore;
  readonly pages: PageFiles;
  readonly sorter: EntrySorter;
}

/** The import reads back its metadata and the digests of the lists (T-12). All other entries wait in the sorter. */
function sortingStore({ store, sorter }: ImportStorage): Store {
  const isReadBack = ({ key }: Write) => numberOfKey(key) === 0 || numberOfKey(key) === recent.number;
  return {
    get: (key) => store.get(key),
    entries: (number) => store.entries(number),
    write(batch) {
      // The entries come first, so that no flush has the progress without them.
      sorter.add(batch.filter((it) => !isReadBack(it)));
      store.write(batch.filter(isReadBack));
    },
  };
}

/**
 * N-47: imports a snapshot into a separate directory. The chain database stays intact until the import is
 * complete, because the WAL depends on it. The next start swaps the directories.
 */
export class StateImport {
  private readonly target: ImportTarget;
  private readonly storage: ImportStorage;
  private readonly chunks: SnapshotImport;

  private constructor(target: ImportTarget, storage: ImportStorage, chunks: SnapshotImport) {
    this.target = target;
    this.storage = storage;
    this.chunks = chunks;
  }

  /** Resumes an interrupted import of the same snapshot. An import of a different one is discarded. */
  static async begin(path: string, start: ChainGenesis, finality: FinalityCertificate): Promise<StateImport> {
    const directory = path + IN_PROGRESS;
    const { height, stateRoot } = finality;
    const head: StateHead = { height, root: toStateRoot(stateRoot) };
    for (;;) {
      const storage = await openStorage(directory);
      const { database, pages } = storage;
      const chunks = SnapshotImport.begin(start.ledger.catalog, start.chain, sortingStore(storage), head, {
        pages,
        cacheBytes: TREE_CACHE_BYTES,
      });
      if (!isRejection(chunks)) return new StateImport({ path, start, finality }, storage, chunks);
      await database.close();
      rmSync(directory, { recursive: true });
    }
  }

  get needs(): ImportNeeds {
    return { chunk: this.chunks.nextChunk, lists: this.chunks.nextLists(LISTS_PER_REQUEST_MAX) };
  }

  /** Whether every chunk and list has arrived. */
  get isComplete(): boolean {
    return this.chunks.isComplete;
  }

  /** Whether `finish` has no entries left to sort, which would take minutes for a large state. */
  get isSorted(): boolean {
    return this.isComplete && this.storage.sorter.isEmpty;
  }

  /** Returns the rejection code if the chunk is invalid, in which case nothing changes. */
  accept(chunk: ImportChunk): ImportCode | undefined {
    if (chunk.kind === "sort") return void this.sortBatch();
    const result =
      chunk.kind === "chunk"
        ? this.chunks.acceptChunk(chunk.bytes)
        : this.chunks.acceptList(chunk.of, chunk.bytes);
    if (this.storage.sorter.pendingBytes >= FLUSH_BYTES) this.startFlush();
    if (!isRejection<ImportCode>(result)) return undefined;
    if (result.code !== "CHUNK_KEYSPACE") return result.code;
    // N-372: a quorum has certified this entry, so its sender is not to blame.
    const need = `the snapshot of height ${this.target.finality.height} has records of a later version`;
    throw upgradeRequired(this.target.path, need);
  }

  private startFlush(): void {
    const { database, store, pages } = this.storage;
    const { oldestPage } = this.chunks;
    store.whenDurable(() => pages.releaseBefore(oldestPage));
    // A disk that is slower than the download must not let the entries pile up in memory.
    database.finishWrite();
    store.startFlush();
  }

  private sortBatch(): void {
    assert(this.isComplete, "the entries must be sorted only after the last chunk");
    this.storage.store.flush();
    this.storage.sorter.mergeBatch();
  }

  /** Stores the outcome of the snapshot's height and any `records`, and marks the directory as complete. */
  async finish(records: readonly Write[] = []): Promise<void> {
    try {
      while (!this.isSorted) this.sortBatch();
      this.storeOutcome(records);
    } finally {
      await this.close();
    }
    renameSync(this.target.path + IN_PROGRESS, this.target.path + COMPLETE);
  }

  private storeOutcome(records: readonly Write[]): void {
    const { store, pages } = this.storage;
    // Opening the state releases pages that the last flush may still need.
    store.flush();
    const { start, finality } = this.target;
    const { height, epoch, blockHash, stateRoot } = finality;
    loadRules(start.ledger, store, this.target.path);
    const state = requireState(start.ledger, start.chain, store, {
      paging: { pages, cacheBytes: TREE_CACHE_BYTES },
    });
    const { commitment, recentList } = state;
    const engine = new Engine({
      ledger: start.ledger,
      chain: start.chain,
      reader: store,
      commitment,
      recentList,
    });
    const block = must(viewOf(store).get(blocks, height), "L-16: the last block's record in its state");
    assert(equalBytes(block.hash, blockHash), "the imported block hash must match the certificate");
    const results = { height, epoch, blockHash, stateRoot, receiptsRoot: block.receiptsRoot };
    const outcome = { ...results, receipts: 0, events: 0, ...consensusFieldsOf(engine.consensusState()) };
    store.write([
      ...records,
      recordWrite(tables.adopted, height, outcome),
      recordWrite(tables.finalities, height, finality),
      recordWrite(tables.first, SINGLETON_KEY, Height.of(height + 1)),
    ]);
  }

  async close(): Promise<void> {
    const { database, store, pages, sorter } = this.storage;
    try {
      if (store.hasUnflushedWrites) store.flush();
    } finally {
      await sorter.close();
      await pages.close();
      await database.close();
      // The next start would otherwise resume the merge, and stop at the same page.
      if (sorter.isDamaged) rmSync(database.path, { recursive: true, force: true });
    }
  }
}

/** T-15: each flush first makes the new pages and entries durable. */
async function openStorage(path: string): Promise<ImportStorage> {
  const database = await LevelStore.open({ path }).catch((error: unknown) => {
    if (!isOtherFormat(error)) throw error;
    // N-1045: another release began this import.
    rmSync(path, { recursive: true });
    return LevelStore.open({ path });
  });
  const pages = await PageFiles.open(database.path, { disk: localDisk, sync: true });
  const sorter = new EntrySorter(database);
  const store = new BufferedStore(database, WriteBuffer.create(), [
    sorter,
    { prepareFlush: () => ({ paths: pages.takeUnsynced(), writes: [] }), completeFlush: () => undefined },
  ]);
  return { database, store, pages, sorter };
}

/** Call after modifying the chain database, which invalidates an import in progress. */
export function discardImport(path: string): void {
  rmSync(path + IN_PROGRESS, { recursive: true, force: true });
}

/** The certificate of an interrupted import, which can resume while peers have its snapshot (N-46). */
export function interruptedImport(
  path: string,
  records: readonly WalRecord[],
  height: Height,
): FinalityCertificate | undefined {
  if (!existsSync(path + IN_PROGRESS)) return undefined;
  const found = records.findLast((it) => it.kind === "checkpoint" && it.checkpoint.finality.height > height);
  return found?.kind === "checkpoint" ? found.checkpoint.finality : undefined;
}

/** N-47: replaces the closed chain database with a complete import. Safe to repeat after a crash. */
export function installImport(path: string): void {
  if (!existsSync(path + COMPLETE)) return;
  rmSync(path, { recursive: true, force: true });
  renameSync(path + COMPLETE, path);
  syncDirectoryOf(path);
}

/** N-407: replaces the closed chain database with a closed, durable one. A crash leaves one of the two. */
export function replaceChain(path: string, directory: string): void {
  renameSync(directory, path + COMPLETE);
  syncDirectoryOf(path);
  installImport(path);
  syncDirectoryOf(path);
}
