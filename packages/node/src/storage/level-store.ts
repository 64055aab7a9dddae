import { rmSync } from "node:fs";
import { join, resolve } from "node:path";
import { assert, isRejection, must } from "@touchmark/core";
import {
  type BuildListener,
  type OpenOptions,
  type Paging,
  type PinnedReader,
  type SecretHolder,
  type SnapshotStore,
  StateStore,
  type StoredEntry,
  viewOf,
  type Write,
} from "@touchmark/engine";
import { NodeError, type NodeErrorCode } from "../runtime/errors.ts";
import { loadModulesOf, type NodeLedger } from "../runtime/ledger.ts";
import { reportProgress } from "../runtime/progress.ts";
import type { BufferedWrites } from "./buffered-store.ts";
import { localDisk } from "./disk.ts";
import { EntryCache } from "./entry-cache.ts";
import { BlockingLevelClient } from "./level-client.ts";
import type { Database } from "./level-handle.ts";
import { checkKeys, isStateEntry } from "./level-keys.ts";
import { pack, toStoreError, unpack } from "./level-protocol.ts";
import { LevelReader } from "./level-reader.ts";
import { openLevel } from "./open-level.ts";
import { DEFAULT_TREE_CACHE_BYTES, PageFiles } from "./page-files.ts";
import type { SharedView } from "./write-buffer.ts";

export interface LevelStoreOptions {
  /** A directory for this store alone. Created if it does not exist. */
  readonly path: string;
  /** If false, writes are not flushed: they survive a process crash but not a power failure. */
  readonly sync?: boolean;
  /** The size of LevelDB's block cache. */
  readonly cacheBytes?: number;
  /** Caches the state entries that are read. Meant for the store that executes blocks. */
  readonly cacheEntries?: boolean;
  /**
   * Lets `write` return before the data is written. A read that misses the cache waits for that write, and
   * the next call throws if it failed. Only for callers that start over after a failure.
   */
  readonly writeBehind?: boolean;
  /** N-403: looks for damage in the background. Meant for the store of a running node. */
  readonly scrubs?: boolean;
}

const BLOCK_CACHE_BYTES = 8 * 1024 * 1024;
/** Large enough to hold the state entries that payments among 300,000 accounts read. */
const ENTRY_CACHE_BYTES = 128 * 1024 * 1024;
const NUMBER_MAX = 0xffff;

/** The directory for the pages of a tree that a tool builds. The database's lock protects it. */
const TEMPORARY_PAGES = "tree.tmp";

/**
 * Opens a database that other threads will use. Call it before they open the database, and close it after
 * they do. LevelDB's block cache belongs to the first opener, and a read after that one has closed crashes
 * the process.
 */
export function openSharedDatabase(path: string): Promise<Database> {
  return openLevel({ path, cacheBytes: BLOCK_CACHE_BYTES });
}

/** LevelDB's lock only excludes other processes, so this set rejects a second store in the same process. */
const openPaths = new Set<string>();

/** A lower bound for all keys of a keyspace. */
export function firstKeyOf(number: number): Uint8Array {
  assert(
    Number.isInteger(number) && number > 0 && number <= NUMBER_MAX,
    "a keyspace number must be between 1 and 65535",
  );
  return Uint8Array.of(number >> 8, number & 255);
}

/** A database that cannot be read is not empty. The read that needs the data reports the failure. */
async function isEmptyDatabase(db: Database, path: string): Promise<boolean> {
  try {
    return (await new LevelReader(db, path).range({ limit: 1 })).length === 0;
  } catch {
    return false;
  }
}

/**
 * L-1: the state store on LevelDB. Point reads run on this thread. Writes and iteration run on a worker
 * thread while this one blocks.
 *
 * A disk can lose writes without an error. Open a chain's state with `openState`, which checks the
 * entries against the last block's root.
 */
export class LevelStore implements SnapshotStore {
  readonly path: string;
  private readonly db: Database;
  private readonly reader: LevelReader;
  private readonly client: BlockingLevelClient;
  private readonly cache: EntryCache | undefined;
  private readonly writeBehind: boolean;
  private readonly temporaryPages: PageFiles[] = [];
  private isOpen = true;
  private writes = 0;
  /** Listing every keyspace of a new store would otherwise take hundreds of requests to the database thread. */
  private readonly wasEmpty: boolean;

  private constructor(
    options: LevelStoreOptions,
    db: Database,
    client: BlockingLevelClient,
    wasEmpty: boolean,
  ) {
    const { path, cacheEntries = false, writeBehind = false } = options;
    this.cache = cacheEntries ? new EntryCache(ENTRY_CACHE_BYTES) : undefined;
    this.writeBehind = writeBehind;
    this.path = path;
    this.db = db;
    // N-401: too slow for execution. It checks each state entry against the Merkle tree instead (T-17).
    this.reader = new LevelReader(db, path, { checksTables: false });
    this.client = client;
    this.wasEmpty = wasEmpty;
  }

  static async open(options: LevelStoreOptions): Promise<LevelStore> {
    const { sync = true, cacheBytes = BLOCK_CACHE_BYTES, scrubs = false } = options;
    const path = resolve(options.path);
    if (openPaths.has(path)) throw new NodeError("STORE_LOCKED", { at: path });
    openPaths.add(path);
    let db: Database | undefined;
    try {
      db = await openLevel({ path, cacheBytes });
      rmSync(join(path, TEMPORARY_PAGES), { recursive: true, force: true });
      const wasEmpty = await isEmptyDatabase(db, path);
      const client = await BlockingLevelClient.start({ path, sync, scrubs });
      return new LevelStore({ ...options, path }, db, client, wasEmpty);
    } catch (error) {
      await db?.close();
      openPaths.delete(path);
      throw error;
    }
  }

  get(key: Uint8Array): Uint8Array | undefined {
    this.checkUsable();
    const cache = isStateEntry(key) ? this.cache : undefined;
    const cached = cache?.get(key);
    if (cached !== undefined) return cached;
    const found = this.read(key);
    if (found === undefined) return undefined;
    cache?.add(key, found);
    return found;
  }

  /** Reads lazily, so the store must not be written during the iteration. */
  *entries(number: number, from: Uint8Array = firstKeyOf(number)): Iterable<StoredEntry> {
    this.checkUsable();
    const { writes } = this;
    if (this.wasEmpty && writes === 0) return;
    for (const entry of this.list(number, from)) {
      assert(this.writes === writes, "the store must not be written during an iteration");
      yield entry;
    }
  }

  /** Returns a view of the store as it is now. LevelDB keeps overwritten data until the view is released. */
  pin(): PinnedReader {
    this.checkUsable();
    this.finishWrite();
    const snapshot = this.reader.snapshot();
    return { get: (key) => this.reader.get(key, snapshot), release: () => void snapshot.close() };
  }

  private *list(number: number, first: Uint8Array): Iterable<StoredEntry> {
    const before = number === NUMBER_MAX ? undefined : firstKeyOf(number + 1);
    for (let from: Uint8Array | undefined = first; from !== undefined;) {
      const { entries, next }: ReturnType<LevelStore["page"]> = this.page(from, before);
      yield* entries;
      from = next;
    }
  }

  private page(from: Uint8Array, before: Uint8Array | undefined) {
    this.checkUsable();
    const reply = this.client.call({ kind: "page", from, before });
    if (reply.kind === "damaged") throw new NodeError("STORE_CORRUPT", reply);
    assert(reply.kind === "page", "a page request must return a page");
    // Copied, so that keeping one entry does not retain the whole page.
    const entries = Array.from(unpack(reply.packed), ({ key, value }) => {
      return { key: new Uint8Array(key), value: new Uint8Array(must(value, "the value of a stored entry")) };
    });
    return { entries, next: reply.next };
  }

  /** Writes the batch atomically. After a failure, the store is unusable until it is reopened. */
  write(batch: readonly Write[]): void {
    this.startWrite(batch, []);
    if (!this.writeBehind) this.finishWrite();
  }

  /**
   * N-392: like `write`, but in the background, and only after the files and directories are synced. The database
   * thread reads the buffered writes from shared memory, and puts them before the batch.
   */
  startWrite(batch: readonly Write[], syncFirst: readonly string[], buffered?: BufferedWrites): void {
    checkKeys(batch);
    this.startPackedWrite(pack(batch, true), syncFirst, buffered?.all);

    if (buffered !== undefined) this.updateCache(buffered.ofState);
    this.updateCache(batch);
  }

  /** Like `startWrite`, for a batch that is packed with checksums. It does not update the cache of entries. */
  startPackedWrite(packed: Uint8Array, syncFirst: readonly string[], buffered?: SharedView): void {
    this.checkUsable();
    this.writes++;
    this.client.send({ kind: "write", buffered, packed, syncFirst });
  }

  private updateCache(writes: readonly Write[]): void {
    const { cache } = this;
    if (cache === undefined) return;
    for (const { key, value } of writes) if (isStateEntry(key)) cache.update(key, value);
  }

  get isWriting(): boolean {
    return this.client.isBusy;
  }

  finishWrite(): void {
    this.client.waitForPending();
    // Another request may have waited for the write, and received its failure.
    this.client.checkFailure();
  }

  /** Reclaims the disk space of deleted and overwritten data in a range, without blocking. */
  async compact(from: Uint8Array, before: Uint8Array): Promise<void> {
    this.checkUsable();
    this.client.waitForPending();
    try {
      await this.db.compactRange(from, before);
    } catch (error) {
      throw toStoreError(this.path, error);
    }
  }

  /** An empty page store, which is deleted when this store closes. */
  temporaryPaging(): Paging {
    const directory = join(this.path, TEMPORARY_PAGES, `${this.temporaryPages.length}`);
    const pages = new PageFiles(directory, { disk: localDisk, sync: false });
    this.temporaryPages.push(pages);
    return { pages, cacheBytes: DEFAULT_TREE_CACHE_BYTES };
  }

  async close(): Promise<void> {
    if (!this.isOpen) return;
    this.isOpen = false;
    try {
      await this.client.close();
    } finally {
      for (const pages of this.temporaryPages) await pages.close();
      rmSync(join(this.path, TEMPORARY_PAGES), { recursive: true, force: true });
      await this.db.close();
      openPaths.delete(this.path);
    }
  }

  [Symbol.asyncDispose](): Promise<void> {
    return this.close();
  }

  private read(key: Uint8Array): Uint8Array | undefined {
    if (this.writeBehind) this.client.waitForPending();
    return this.reader.get(key);
  }

  private checkUsable(): void {
    assert(this.isOpen, "the store is closed");
    this.client.checkFailure();
  }
}

const CODES = {
  STATE_NONE: "STORE_EMPTY",
  STATE_UNFINISHED: "STORE_IMPORT_INCOMPLETE",
  STATE_SECRET: "SECRET_OUTDATED",
  STATE_DAMAGED: "STORE_CORRUPT",
} as const satisfies Readonly<Record<string, NodeErrorCode>>;

/**
 * L-23: opens the stored state for a tool, and checks every entry against the root.
 * A caller that has a finality certificate for the height should also compare the root with it.
 */
export function openState(
  ledger: NodeLedger,
  chain: SecretHolder,
  store: LevelStore,
  onProgress?: BuildListener,
): StateStore {
  return requireState(ledger, chain, store, { paging: store.temporaryPaging(), onProgress });
}

/** L-20: like `openState`, for the genesis state in an empty store. */
export function createState(
  ledger: NodeLedger,
  chain: SecretHolder,
  store: LevelStore,
  writes: readonly Write[],
): StateStore {
  return StateStore.create(ledger.catalog, chain, store, writes, store.temporaryPaging());
}

export const reportBuild: BuildListener = (entries, total) =>
  reportProgress(total === undefined ? "Reading state entries" : "Building the state tree", entries, total);

export function requireState(
  ledger: NodeLedger,
  chain: SecretHolder,
  store: SnapshotStore & { readonly path: string },
  options: OpenOptions,
): StateStore {
  loadModulesOf(ledger, viewOf(store));
  const state = StateStore.open(ledger.catalog, chain, store, {
    ...options,
    onProgress: options.onProgress ?? reportBuild,
  });
  if (!isRejection(state)) return state;
  throw new NodeError(CODES[state.code], { at: store.path, detail: state.toString() });
}
