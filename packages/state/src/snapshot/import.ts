/**
 * T-12: a state from chunks that anybody hands in, under a root that a certificate of finality vouches for.
 *
 * upon a chunk that is proven and begins where the one before it ends: its leaves and how far the import is are
 *   written as one batch, so that what is there is never fetched again, whenever the machine stops
 * upon the last chunk: the leaves `recent` say which lists are needed (L-13)
 * upon a list that has its leaf's digest: it is written
 * upon the last of all: the store is at the height and root, as if it had executed the blocks
 *
 * What is refused changes nothing: another source can give it.
 */
import {
  assert,
  byteAt,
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
import type { Chain } from "../engine/module.ts";
import { recent, recentList, recentListDigest } from "../engine/recent.ts";
import { type ChunkCode, ChunkSequence, FIRST_KEY_HASH } from "../merkle/chunk.ts";
import { keyHashOf, valueHashOf } from "../merkle/digest.ts";
import { KEYSPACE_NUMBERS } from "../store/keyspace.ts";
import { readAll, type Store, type Write } from "../store/reader.ts";
import {
  headWrite,
  IMPORT_KEY,
  importOf,
  importProgress,
  isEmpty,
  listKey,
  type StateHead,
} from "../store/state-store.ts";
import { SNAPSHOT_CHUNK_BYTES_MAX, type SnapshotChunk, snapshotChunk } from "./wire.ts";

export type ImportCode =
  | ChunkCode
  /** The store has a state, or leaves of an unknown one. */
  | "IMPORT_NOT_EMPTY"
  /** The import that has begun here is of another height or root. */
  | "IMPORT_OTHER"
  | "CHUNK_TOO_LONG"
  | "CHUNK_MALFORMED"
  /** A leaf of a keyspace that this program doesn't know. */
  | "CHUNK_KEYSPACE"
  /** There is no such list, or it is here already. */
  | "LIST_NOT_NEEDED"
  | "LIST_TOO_LONG"
  | "LIST_DIGEST";

const NUMBERS: ReadonlySet<number> = new Set(Object.values(KEYSPACE_NUMBERS));

type ImportChain = Pick<Chain, "hasher" | "chainId">;

export class SnapshotImport {
  private readonly chain: ImportChain;
  private readonly store: Store;
  private readonly head: StateHead;
  private readonly sequence: ChunkSequence;
  /** By height; none while chunks are missing. */
  private lists: Map<Height, Digest> = new Map();
  private isDone = false;

  private constructor(chain: ImportChain, store: Store, head: StateHead, next: Uint8Array | undefined) {
    this.chain = chain;
    this.store = store;
    this.head = head;
    this.sequence = ChunkSequence.from(chain.hasher, head.root, next);
    this.endIfWhole();
  }

  /** The import of this state: a new one where the store is empty, else the one that was stopped in it. */
  static begin(chain: ImportChain, store: Store, head: StateHead): Result<SnapshotImport, ImportCode> {
    const begun = importOf(store);
    if (begun !== undefined) {
      const isSame = begun.head.height === head.height && equalBytes(begun.head.root, head.root);
      if (!isSame) return reject("IMPORT_OTHER", { height: begun.head.height });
      return new SnapshotImport(chain, store, head, begun.next);
    }
    if (!isEmpty(store)) return reject("IMPORT_NOT_EMPTY");
    store.write([progressWrite(head, FIRST_KEY_HASH)]);
    return new SnapshotImport(chain, store, head, FIRST_KEY_HASH);
  }

  /** Where the chunk begins that is wanted; none where all are there. */
  get nextChunk(): Uint8Array | undefined {
    return this.sequence.next;
  }

  /** Of which heights lists are wanted, once all chunks are there: the first of them, of thousands. */
  nextLists(most: number): readonly Height[] {
    const wanted: Height[] = [];
    for (const height of this.lists.keys()) {
      if (wanted.length >= most) break;
      wanted.push(height);
    }
    return wanted;
  }

  get isComplete(): boolean {
    return this.isDone;
  }

  /** After a failure of the store the import is begun again, from what is there. */
  acceptChunk(bytes: Uint8Array): Result<true, ImportCode> {
    if (bytes.length > SNAPSHOT_CHUNK_BYTES_MAX) return reject("CHUNK_TOO_LONG", { bytes: bytes.length });
    const chunk = decode(snapshotChunk, bytes);
    if (isRejection(chunk)) return reject("CHUNK_MALFORMED", { code: chunk.code });
    const fault = this.judge(chunk);
    if (fault !== undefined) return fault;
    this.store.write([...chunk.leaves, progressWrite(this.head, this.sequence.next)]);
    this.endIfWhole();
    return true;
  }

  acceptList(height: Height, bytes: Uint8Array): Result<true, ImportCode> {
    const digest = this.lists.get(height);
    if (digest === undefined) return reject("LIST_NOT_NEEDED", { height });
    if (bytes.length > recentList.maxBytes) return reject("LIST_TOO_LONG", { bytes: bytes.length });
    if (!equalBytes(recentListDigest(this.chain, bytes), digest)) return reject("LIST_DIGEST", { height });
    this.store.write([{ key: listKey(height), value: bytes }]);
    this.lists.delete(height);
    this.endIfWhole();
    return true;
  }

  /** T-9: whether the sequence takes it. */
  private judge({ proof, leaves }: SnapshotChunk) {
    const { hasher } = this.chain;
    const stranger = leaves.find(({ key }) => !NUMBERS.has(byteAt(key, 0) * 256 + byteAt(key, 1)));
    if (stranger !== undefined) return reject("CHUNK_KEYSPACE", { key: bytesToHex(stranger.key) });
    const hashed = leaves.map(({ key, value }) => ({
      keyHash: keyHashOf(hasher, key),
      valueHash: valueHashOf(hasher, value),
    }));
    const taken = this.sequence.accept({ proof, leaves: hashed });
    return isRejection<ChunkCode>(taken) ? taken : undefined;
  }

  private endIfWhole(): void {
    if (!this.sequence.isComplete) return;
    if (this.lists.size === 0) this.lists = this.missingLists();
    if (this.lists.size > 0) return;
    assert(!this.isDone, "an import ends once");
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
