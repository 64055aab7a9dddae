/**
 * L-23: persists the state together with its metadata: the head (height and root), the recent-transaction
 * lists (L-13), the location of the tree's pages (T-15) and the progress of a snapshot import.
 * Metadata keys use the reserved keyspace number 0 and
 * are not in the Merkle tree.
 */
import {
  assert,
  binary,
  compareBytes,
  concatBytes,
  DIGEST_BYTES,
  decode,
  encode,
  equalBytes,
  Height,
  isRejection,
  must,
  optional,
  packList,
  type Result,
  reject,
  type Schema,
  tuple,
  unpackList,
  type ValueOf,
} from "@touchmark/core";
import { type BuildListener, buildTree } from "../merkle/build.ts";
import { stateRootSchema, toStateRoot } from "../merkle/digest.ts";
import type { TreeKeying } from "../merkle/entry-hasher.ts";
import type { Paging } from "../merkle/page-store.ts";
import type { Catalog } from "../records/catalog.ts";
import { type SavedCommitment, savedCommitment, TreeCommitment } from "../store/commitment.ts";
import { decodeStored, numberOfKey } from "../store/keyspace.ts";
import {
  type Reader,
  readAll,
  type SnapshotStore,
  type StoredEntry,
  viewOf,
  type Write,
} from "../store/store.ts";
import type { AppliedBlock } from "./engine.ts";
import { recent, recentListDigest } from "./recent-transactions.ts";
import { nextSaltSource, type SecretHolder, saltSourceAt } from "./secret-rotation.ts";

/** Identifies a state by its height and the root that a finality certificate confirms. */
const stateHead = tuple({ height: Height.schema, root: stateRootSchema });
export type StateHead = ValueOf<typeof stateHead>;

/** An unfinished snapshot import. `next` is the first key hash still missing, if there is one. */
export const importProgress = tuple({ head: stateHead, next: optional(binary(DIGEST_BYTES)) });
export type ImportProgress = ValueOf<typeof importProgress>;

const HEAD = 1;
const LIST = 2;
const IMPORT = 3;
const TREE = 4;
const CHANGED = 5;
const IMPORT_RUNS = 6;

/** T-15: at least one of this many flushes saves the tree. A restart repeats the updates of the others. */
export const FLUSHES_PER_TREE_SAVE = 16;

function metadataKey(kind: number, rest: Uint8Array = new Uint8Array()): Uint8Array {
  return concatBytes(Uint8Array.of(0, 0, kind), rest);
}

const HEAD_KEY: Uint8Array = metadataKey(HEAD);
const TREE_KEY: Uint8Array = metadataKey(TREE);
/** One record for each flush since the tree was saved. It lists the keys of the entries that the flush changed. */
const CHANGED_KEYS: readonly Uint8Array[] = Array.from({ length: FLUSHES_PER_TREE_SAVE - 1 }, (_, flush) =>
  metadataKey(CHANGED, Uint8Array.of(flush)),
);
export const IMPORT_KEY: Uint8Array = metadataKey(IMPORT);
/** N-47: the addresses of the sorted runs of imported entries, until a node has merged them. */
export const IMPORT_RUNS_KEY: Uint8Array = metadataKey(IMPORT_RUNS);

export function listKey(height: Height): Uint8Array {
  return metadataKey(LIST, encode(Height.schema, height));
}

/** Undecodable metadata counts as missing. `StateStore.open` then reports the store as damaged. */
function readMetadata<T>(reader: Reader, key: Uint8Array, schema: Schema<T>): T | undefined {
  const value = decode(schema, reader.get(key) ?? new Uint8Array());
  return isRejection(value) ? undefined : value;
}

export function headOf(reader: Reader): StateHead | undefined {
  return readMetadata(reader, HEAD_KEY, stateHead);
}

export function readImportProgress(reader: Reader): ImportProgress | undefined {
  return readMetadata(reader, IMPORT_KEY, importProgress);
}

export function headWrite(head: StateHead): Write {
  return { key: HEAD_KEY, value: encode(stateHead, head) };
}

export function readSavedTree(reader: Reader): SavedCommitment | undefined {
  return readMetadata(reader, TREE_KEY, savedCommitment);
}

/** T-15: the saved tree, if it has this head's root or later flushes have listed their changes. */
export function readUsableTree(reader: Reader, { root }: StateHead): SavedCommitment | undefined {
  const saved = readSavedTree(reader);
  if (saved === undefined || equalBytes(saved.tree.root, root)) return saved;
  return CHANGED_KEYS.some((it) => reader.get(it) !== undefined) ? saved : undefined;
}

/** T-15: updates a saved tree with the entries that later flushes changed. Returns whether it reaches the head. */
function catchUp(commitment: TreeCommitment, reader: Reader, { root }: StateHead): boolean {
  for (const record of CHANGED_KEYS) {
    if (equalBytes(commitment.root, root)) break;
    const keys = unpackList(reader.get(record) ?? new Uint8Array()) ?? [];
    commitment.update(keys.map((key) => ({ key, value: reader.get(key) })));
  }
  return equalBytes(commitment.root, root);
}

/** Every state entry, in ascending key order. */
export function* allEntries(catalog: Catalog, reader: Reader): Iterable<StoredEntry> {
  for (const number of catalog.keyspaceNumbers) yield* reader.entries(number);
}

function entryKeysOf(catalog: Catalog, batch: readonly Write[]): readonly Uint8Array[] {
  const numbers = new Set(catalog.keyspaceNumbers);
  return batch.map(({ key }) => key).filter((key) => numbers.has(numberOfKey(key)));
}

/** T-15: the pages must be durable before this write is. */
export function savedTreeWrite(saved: SavedCommitment): Write {
  return { key: TREE_KEY, value: encode(savedCommitment, saved) };
}

export type StateCode =
  /** The store is empty. Initialise it from genesis or from a snapshot. */
  | "STATE_NONE"
  /** A snapshot import is in progress. */
  | "STATE_UNFINISHED"
  /** L-59: the state is salted with a secret that this node lacks. */
  | "STATE_SECRET"
  /** The entries do not match the stored root, or a recent-transaction list does not match its digest. */
  | "STATE_DAMAGED";

export interface OpenOptions {
  /** Without it, the whole tree is in memory. */
  readonly paging?: Paging;
  readonly onProgress?: BuildListener | undefined;
}

/** The state at one height, which later blocks do not change. */
export interface PinnedState {
  readonly head: StateHead;
  readonly reader: Pick<Reader, "get">;
  /** Only the pin that was read last keeps its tree in memory, because peers can lease thousands. */
  readonly commitment: TreeCommitment;
  release(): void;
}

/** A pinned tree is read in order, so it gains little from a cache. */
const PINNED_CACHE_BYTES = 2 * 1024 * 1024;

/** The latest flush that saved the tree. */
interface TreeSave {
  readonly height: Height;
  readonly keying: TreeKeying;
  laterFlushes: number;
}

/** A store and the Merkle tree of its entries. */
export class StateStore {
  readonly store: SnapshotStore;
  readonly commitment: TreeCommitment;
  /**
   * T-17: checks each state entry against the tree, which must not include a block that the store lacks. The node's
   * own records are not in the tree, and must be read from `store`.
   */
  readonly reader: Reader;
  /** T-17: whether `open` built the tree again, because its saved pages were missing or damaged. */
  hasRebuiltTree = false;
  private readonly catalog: Catalog;
  private readonly paging: Paging | undefined;
  private current: StateHead;
  /** Each releases the pages of one flush, oldest first. */
  private readonly flushed: (() => void)[] = [];
  /** Undefined if the next flush must save the tree. */
  private lastSave: TreeSave | undefined;
  private openPin: { readonly saved: SavedCommitment; readonly commitment: TreeCommitment } | undefined;

  private constructor(
    catalog: Catalog,
    store: SnapshotStore,
    commitment: TreeCommitment,
    head: StateHead,
    paging?: Paging,
  ) {
    this.catalog = catalog;
    this.store = store;
    this.commitment = commitment;
    this.reader = checkedReader(store, commitment);
    this.paging = paging;
    this.current = head;
  }

  /** L-20: writes the genesis state to an empty store. */
  static create(
    catalog: Catalog,
    chain: TreeKeying,
    store: SnapshotStore,
    writes: readonly Write[],
    paging?: Paging,
  ): StateStore {
    assert(isStoreEmpty(catalog, store), "the genesis state must be written to an empty store");
    const commitment = new TreeCommitment(chain, paging);
    const head = { height: Height.of(0), root: toStateRoot(commitment.update(writes)) };
    store.write([...writes, headWrite(head)]);
    return new StateStore(catalog, store, commitment, head, paging);
  }

  /**
   * L-23: opens an existing store. If the page store has a usable tree, no entry is scanned.
   * Otherwise this builds the tree from all entries, and compares the roots.
   */
  static open(
    catalog: Catalog,
    chain: SecretHolder,
    store: SnapshotStore,
    { paging, onProgress }: OpenOptions = {},
  ): Result<StateStore, StateCode> {
    const head = headOf(store);
    if (readImportProgress(store) !== undefined) return reject("STATE_UNFINISHED");
    if (head === undefined) {
      return isStoreEmpty(catalog, store) ? reject("STATE_NONE") : reject("STATE_DAMAGED");
    }

    const { height } = head;
    const salts = saltSourceAt(chain, viewOf(store), height);
    if (salts === undefined) return reject("STATE_SECRET", { height });

    const saved = readUsableTree(store, head);
    const found =
      paging && saved
        ? TreeCommitment.open(salts, paging, saved, nextSaltSource(chain, viewOf(store), height))
        : undefined;
    const isCaughtUp = found !== undefined && catchUp(found, store, head);
    const opened = isCaughtUp ? found : undefined;

    if (opened === undefined) paging?.pages.releaseBefore(paging.pages.end);
    const commitment =
      opened ??
      new TreeCommitment(salts, paging, buildTree(salts, allEntries(catalog, store), paging, onProgress));
    if (!equalBytes(commitment.root, head.root)) return reject("STATE_DAMAGED", { height });

    for (const [listHeight, digest] of readAll(store, recent)) {
      const list = store.get(listKey(listHeight));
      const isValid = list !== undefined && equalBytes(recentListDigest(chain, list), digest);
      if (!isValid) return reject("STATE_DAMAGED", { height, list: listHeight });
    }

    const state = new StateStore(catalog, store, commitment, head, paging);
    state.hasRebuiltTree = paging !== undefined && saved !== undefined && opened === undefined;
    if (opened && paging) state.flushed.push(paging.pages.retainFrom(0));
    paging?.pages.releaseBefore(commitment.oldestPage);
    return state;
  }

  /** The height and root of the last block written. */
  get head(): StateHead {
    return this.current;
  }

  /** L-13: supplies the recent-transaction lists to a starting engine. */
  readonly recentList = (height: Height): Uint8Array | undefined => this.store.get(listKey(height));

  /** Writes a block's results and the caller's `extraWrites` in one atomic batch. */
  write(
    { height, stateRoot, writes, recentList, expiredRecent }: AppliedBlock,
    extraWrites: readonly Write[] = [],
  ): void {
    assert(
      height === this.current.height + 1,
      `blocks must be written in order: expected height ${this.current.height + 1}, got ${height}`,
    );
    const head = { height, root: toStateRoot(stateRoot) };
    const lists: Write[] = expiredRecent.map((expired) => ({ key: listKey(expired), value: undefined }));
    if (recentList !== undefined) lists.push({ key: listKey(height), value: recentList });
    this.store.write([...writes, ...lists, headWrite(head), ...extraWrites]);
    this.current = head;
    this.paging?.pages.releaseBefore(this.commitment.oldestPage);
  }

  get isTreeSaved(): boolean {
    return this.lastSave?.height === this.current.height;
  }

  /** Makes the next flush save the tree, even if no block is written before it. */
  requestSave(): void {
    this.store.write([headWrite(this.current)]);
    this.lastSave = undefined;
  }

  /**
   * T-15: returns the writes to add to this batch. Most flushes only list the changed keys, because a page is about
   * 30 times as large as a key and consecutive flushes change the same pages. A list cannot express new salts.
   */
  prepareFlush(batch: readonly Write[]): readonly Write[] {
    const written = batch.findLast((it) => equalBytes(it.key, HEAD_KEY))?.value;
    if (written === undefined) return [];
    const { lastSave, commitment } = this;
    const mayDefer = lastSave?.keying === commitment.keying;
    if (mayDefer) {
      const record = CHANGED_KEYS[lastSave.laterFlushes];
      lastSave.laterFlushes++;
      if (record !== undefined) return [{ key: record, value: packList(entryKeysOf(this.catalog, batch)) }];
    }

    const removals = CHANGED_KEYS.map((key) => ({ key, value: undefined }));
    return [this.saveTree(decodeStored(stateHead, written, "the state head")), ...removals];
  }

  /**
   * Writes the pages of this head. The tree may be one block ahead of it. If it is further ahead, nothing is saved,
   * and a restart builds it again.
   */
  private saveTree({ height, root }: StateHead): Write {
    const { pages } = must(this.paging, "a page store");
    const { oldestPage, keying } = this.commitment;
    const saved = this.commitment.save(root);
    this.lastSave = saved && { height, keying, laterFlushes: 0 };
    if (saved === undefined) return { key: TREE_KEY, value: undefined };
    this.flushed.push(pages.retainFrom(oldestPage));
    return savedTreeWrite(saved);
  }

  /** Call when the prepared flush is durable. */
  completeFlush(): void {
    for (const release of this.flushed.splice(0, this.flushed.length - 1)) release();
  }

  /** Copies nothing, unless the whole tree is in memory. */
  pin(): PinnedState {
    const { head, paging } = this;
    // A pin flushes the store and needs the pages, so that flush can save the tree at no cost.
    this.lastSave = undefined;
    const reader = this.store.pin();
    const { keying, oldestPage } = this.commitment;

    if (paging === undefined) {
      const tree = buildTree(keying, allEntries(this.catalog, this.store));
      const commitment = new TreeCommitment(keying, undefined, tree);
      return { head, reader, commitment, release: () => reader.release() };
    }

    const { pages } = paging;
    const saved = must(this.commitment.save(head.root), "the tree of the last block");
    const releasePages = pages.retainFrom(oldestPage);
    const release = () => {
      reader.release();
      releasePages();
      if (this.openPin?.saved === saved) this.openPin = undefined;
    };

    const open = (): TreeCommitment => {
      if (this.openPin?.saved === saved) return this.openPin.commitment;
      const commitment = TreeCommitment.open(keying, { pages, cacheBytes: PINNED_CACHE_BYTES }, saved);
      if (commitment === undefined) throw pages.damaged("page", "the root page is damaged");
      this.openPin = { saved, commitment };
      return commitment;
    };

    return {
      head,
      reader,
      release,
      get commitment() {
        return open();
      },
    };
  }

  /**
   * T-18: does one step of building the tree of the node's newest secret. Returns the share that is built, or
   * undefined if that secret is already in force. The tree must not include a speculative block.
   */
  prepareRotation(chain: SecretHolder): number | undefined {
    const salts = nextSaltSource(chain, viewOf(this.store), this.current.height);
    if (salts === undefined) return undefined;
    const share = this.commitment.prepareResalt(salts, this.store);
    // Blinded entries (T-19) move to random pages, so saving at every flush would write a page for each of them.
    // The write of the head causes flushes on an idle chain, some of which save the progress.
    if (share < 1) this.store.write([headWrite(this.current)]);
    else this.requestSave();
    return share;
  }
}

function checkedReader(store: Reader, commitment: TreeCommitment): Reader {
  return {
    get: (key) => commitment.read(key, store),
    *entries(...range) {
      for (const entry of store.entries(...range)) {
        commitment.check(entry);
        yield entry;
      }
    },
  };
}

/** The writes that turn `from` into `to`, including the recent-transaction lists and the head. */
export function* diffStores(catalog: Catalog, from: Reader, to: Reader): Iterable<Write> {
  for (const number of catalog.keyspaceNumbers) {
    const target = to.entries(number)[Symbol.iterator]();
    let next = target.next();
    for (const { key, value } of from.entries(number)) {
      for (; next.done !== true && compareBytes(next.value.key, key) < 0; next = target.next()) {
        yield next.value;
      }
      const existsInTarget = next.done !== true && equalBytes(next.value.key, key);
      if (!existsInTarget) yield { key, value: undefined };
      else {
        if (!equalBytes(next.value.value, value)) yield next.value;
        next = target.next();
      }
    }
    for (; next.done !== true; next = target.next()) yield next.value;
  }
  const lists = new Set([...readAll(from, recent), ...readAll(to, recent)].map(([height]) => height));
  for (const height of lists) yield { key: listKey(height), value: to.get(listKey(height)) };
  const head = headOf(to);
  if (head !== undefined) yield headWrite(head);
}

/** Whether the store has no entries and no metadata. */
export function isStoreEmpty(catalog: Catalog, store: Reader): boolean {
  if (headOf(store) !== undefined || readImportProgress(store) !== undefined) return false;
  for (const _ of allEntries(catalog, store)) return false;
  return true;
}
