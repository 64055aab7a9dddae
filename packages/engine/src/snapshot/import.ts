/**
 * T-12: restores a state from chunks sent by untrusted peers, given a root confirmed by a finality
 * certificate.
 *
 * Each verified chunk is written atomically with the import's progress, so the import resumes after a crash.
 * After the last chunk, the importer fetches the transaction lists whose digests are in the `recent` keyspace
 * (L-13), then writes the height and root. Rejected input changes nothing, so another peer can be tried.
 */

import {
  assert,
  bytesToHex,
  type Digest,
  decode,
  encode,
  equalBytes,
  type Height,
  isRejection,
  type Result,
  reject,
} from "@touchmark/core";
import { recent, recentList, recentListDigest } from "../execution/recent-transactions.ts";
import { type SecretHolder, saltSourceOf } from "../execution/secret-rotation.ts";
import {
  headOf,
  headWrite,
  IMPORT_KEY,
  importProgress,
  isStoreEmpty,
  listKey,
  readImportProgress,
  readSavedTree,
  type StateHead,
  savedTreeWrite,
} from "../execution/state-store.ts";
import { ChangeList } from "../merkle/changes.ts";
import { type ChunkCode, ChunkSequence, FIRST_KEY_HASH } from "../merkle/chunk.ts";
import { EntryHasher } from "../merkle/entry-hasher.ts";
import type { Paging } from "../merkle/page-store.ts";
import { StateTree } from "../merkle/tree.ts";
import { type Catalog, perCatalog } from "../records/catalog.ts";
import { isCustomNumber } from "../records/custom.ts";
import { numberOfKey } from "../store/keyspace.ts";
import { readAll, type Store, type Write } from "../store/store.ts";
import { SNAPSHOT_CHUNK_BYTES_MAX, type SnapshotChunk, snapshotChunk } from "./format.ts";

export type ImportCode =
  | ChunkCode
  /** The store already has a different state. */
  | "IMPORT_NOT_EMPTY"
  /** The store has an unfinished import of a different height or root. */
  | "IMPORT_OTHER"
  | "CHUNK_TOO_LONG"
  | "CHUNK_MALFORMED"
  /** The chunk matches the root, but has a keyspace that this binary does not know. */
  | "CHUNK_KEYSPACE"
  /** L-59: the chunk names a ledger secret that this node lacks. Its sender may be honest. */
  | "CHUNK_SECRET"
  /** The state has no list at this height, or the list has already been imported. */
  | "LIST_NOT_NEEDED"
  | "LIST_TOO_LONG"
  | "LIST_DIGEST";

const knownNumbers = perCatalog((it) => new Set(it.keyspaceNumbers));

export class SnapshotImport {
  private readonly catalog: Catalog;
  private readonly chain: SecretHolder;
  private readonly store: Store;
  private readonly head: StateHead;
  private readonly sequence: ChunkSequence;
  /** The digests of the missing lists, by height. Empty until all chunks have arrived. */
  private lists: Map<Height, Digest> = new Map();
  private isDone: boolean;
  /** The leaves of the chunk that was verified last. */
  private readonly changes = new ChangeList();
  /** By the digest of their secret. Each allocates a large cache, so the chunks share them. */
  private readonly hashers = new Map<string | undefined, EntryHasher>();
  /** The tree of the imported entries. Without it, `StateStore.open` has to scan them. */
  private readonly tree: StateTree | undefined;

  private constructor(
    catalog: Catalog,
    chain: SecretHolder,
    store: Store,
    head: StateHead,
    paging: Paging | undefined,
  ) {
    const progress = readImportProgress(store);
    const saved = readSavedTree(store);
    this.catalog = catalog;
    this.chain = chain;
    this.store = store;
    this.head = head;
    this.sequence = ChunkSequence.from(chain.hasher, head.root, progress?.next);
    this.tree =
      paging &&
      (saved ? StateTree.open(chain.hasher, paging, saved.tree) : new StateTree(chain.hasher, paging));
    this.isDone = progress === undefined;
    if (!this.isDone) this.finishIfComplete();
  }

  /**
   * Starts an import in an empty store, or resumes the store's import of the same state. With `paging`, it also
   * builds the tree. The new pages must then be durable before a write of the store is (T-15).
   */
  static begin(
    catalog: Catalog,
    chain: SecretHolder,
    store: Store,
    head: StateHead,
    paging?: Paging,
  ): Result<SnapshotImport, ImportCode> {
    if (isStoreEmpty(catalog, store)) store.write([progressWrite(head, FIRST_KEY_HASH)]);
    const unfinished = readImportProgress(store)?.head;
    const stored = unfinished ?? headOf(store);
    if (stored?.height === head.height && equalBytes(stored.root, head.root)) {
      return new SnapshotImport(catalog, chain, store, head, paging);
    }
    return unfinished ? reject("IMPORT_OTHER", { height: unfinished.height }) : reject("IMPORT_NOT_EMPTY");
  }

  /** The key hash to request next, or undefined once all chunks have arrived. */
  get nextChunk(): Uint8Array | undefined {
    return this.sequence.next;
  }

  /** The heights of up to `max` lists to request. Empty until all chunks have arrived. */
  nextLists(max: number): readonly Height[] {
    const heights: Height[] = [];
    for (const height of this.lists.keys()) {
      if (heights.length >= max) break;
      heights.push(height);
    }
    return heights;
  }

  /** Earlier pages can be released once the writes so far are durable. */
  get oldestPage(): number {
    return this.tree?.oldestPage ?? 0;
  }

  get isComplete(): boolean {
    return this.isDone;
  }

  /** If the store throws, discard this object and call `begin` again. */
  acceptChunk(bytes: Uint8Array): Result<true, ImportCode> {
    if (bytes.length > SNAPSHOT_CHUNK_BYTES_MAX) return reject("CHUNK_TOO_LONG", { bytes: bytes.length });
    const chunk = decode(snapshotChunk, bytes);
    if (isRejection(chunk)) return reject("CHUNK_MALFORMED", { code: chunk.code });
    // T-19: no entry is in keyspace 0, but such a key can have the hash of a blinded key, and so match the root.
    if (chunk.leaves.some(({ key }) => numberOfKey(key) === 0)) return reject("CHUNK_MALFORMED");

    const salts = saltSourceOf(this.chain, chunk.secret);
    if (salts === undefined) return reject("CHUNK_SECRET");
    const name = chunk.secret && bytesToHex(chunk.secret);
    const hasher = this.hashers.get(name) ?? new EntryHasher(salts);
    this.hashers.set(name, hasher);

    const rejection = this.verify(chunk, hasher);
    if (rejection !== undefined) return rejection;

    const { tree } = this;
    tree?.update(this.changes);
    const treeWrites = tree === undefined ? [] : [savedTreeWrite({ tree: tree.save(), next: undefined })];
    this.store.write([...chunk.leaves, ...treeWrites, progressWrite(this.head, this.sequence.next)]);
    this.finishIfComplete();
    return true;
  }

  acceptList(height: Height, bytes: Uint8Array): Result<true, ImportCode> {
    const digest = this.lists.get(height);
    if (digest === undefined) return reject("LIST_NOT_NEEDED", { height });
    if (bytes.length > recentList.maxBytes) return reject("LIST_TOO_LONG", { bytes: bytes.length });
    if (!equalBytes(recentListDigest(this.chain, bytes), digest)) return reject("LIST_DIGEST", { height });
    this.store.write([{ key: listKey(height), value: bytes }]);
    this.lists.delete(height);
    this.finishIfComplete();
    return true;
  }

  /** T-9: verifies the chunk and advances the sequence. Returns the rejection, if any. */
  private verify({ proof, leaves }: SnapshotChunk, hasher: EntryHasher) {
    // N-1020: only the complete state says which custom modules it needs.
    const isKnown = (number: number) => knownNumbers(this.catalog).has(number) || isCustomNumber(number);
    const unknown = leaves.find(({ key }) => !isKnown(numberOfKey(key)));
    // The proof comes first, so that a forged entry cannot pass for a newer ledger version (N-372).
    const sequence =
      unknown === undefined
        ? this.sequence
        : ChunkSequence.from(this.chain.hasher, this.head.root, this.sequence.next);
    const result = sequence.accept({ proof, leaves: hasher.leavesOf(leaves, this.changes) });
    if (isRejection<ChunkCode>(result)) return result;
    return unknown && reject("CHUNK_KEYSPACE", { key: bytesToHex(unknown.key) });
  }

  private finishIfComplete(): void {
    if (!this.sequence.isComplete) return;
    if (this.lists.size === 0) this.lists = this.missingLists();
    if (this.lists.size > 0) return;
    assert(!this.isDone, "an import must finish only once");
    this.store.write([headWrite(this.head), { key: IMPORT_KEY, value: undefined }]);
    this.isDone = true;
  }

  private missingLists(): Map<Height, Digest> {
    const all = [...readAll(this.store, recent)];
    return new Map(all.filter(([height]) => this.store.get(listKey(height)) === undefined));
  }
}

function progressWrite(head: StateHead, next: Uint8Array | undefined): Write {
  return { key: IMPORT_KEY, value: encode(importProgress, { head, next }) };
}
