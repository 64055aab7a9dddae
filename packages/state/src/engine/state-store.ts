/**
 * L-23: persists the state together with its metadata: the head (height and root), the recent-transaction
 * lists (L-13) and the progress of a snapshot import. Metadata keys use the reserved keyspace number 0 and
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
  optional,
  type Result,
  reject,
  type Schema,
  tuple,
  type ValueOf,
} from "@touchmark/core";
import { stateRootSchema, toStateRoot } from "../merkle/digest.ts";
import type { TreeKeying } from "../merkle/entry-hasher.ts";
import { KEYSPACE_NUMBERS } from "../records/all.ts";
import { TreeCommitment } from "../store/commitment.ts";
import { type Reader, readAll, type SnapshotStore, viewOf, type Write } from "../store/store.ts";
import { allEntries } from "./all-entries.ts";
import type { AppliedBlock } from "./engine.ts";
import { recent, recentListDigest } from "./recent-transactions.ts";
import { type SecretHolder, saltSourceAt } from "./secret-rotation.ts";

/** Identifies a state by its height and the root that a finality certificate confirms. */
export const stateHead = tuple({ height: Height.schema, root: stateRootSchema });
export type StateHead = ValueOf<typeof stateHead>;

/** An unfinished snapshot import. `next` is the first key hash still missing, if there is one. */
export const importProgress = tuple({ head: stateHead, next: optional(binary(DIGEST_BYTES)) });
export type ImportProgress = ValueOf<typeof importProgress>;

const [HEAD, LIST, IMPORT] = [1, 2, 3];

function metadataKey(kind: number, rest: Uint8Array = new Uint8Array()): Uint8Array {
  return concatBytes(Uint8Array.of(0, 0, kind), rest);
}

const HEAD_KEY: Uint8Array = metadataKey(HEAD);
export const IMPORT_KEY: Uint8Array = metadataKey(IMPORT);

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

export type StateCode =
  /** The store is empty. Initialise it from genesis or from a snapshot. */
  | "STATE_NONE"
  /** A snapshot import is in progress. */
  | "STATE_UNFINISHED"
  /** L-59: the state is salted with a secret that this node lacks. */
  | "STATE_SECRET"
  /** The entries do not match the stored root, or a recent-transaction list does not match its digest. */
  | "STATE_DAMAGED";

/** A store whose entries have been checked against its recorded state root. */
export class StateStore {
  readonly store: SnapshotStore;
  readonly commitment: TreeCommitment;
  private current: StateHead;

  private constructor(store: SnapshotStore, commitment: TreeCommitment, head: StateHead) {
    this.store = store;
    this.commitment = commitment;
    this.current = head;
  }

  /** L-20: writes the genesis state to an empty store. */
  static create(chain: TreeKeying, store: SnapshotStore, writes: readonly Write[]): StateStore {
    assert(isEmpty(store), "the genesis state must be written to an empty store");
    const commitment = new TreeCommitment(chain);
    const head = { height: Height.of(0), root: toStateRoot(commitment.update(writes)) };
    store.write([...writes, headWrite(head)]);
    return new StateStore(store, commitment, head);
  }

  /**
   * L-23: opens an existing store. A disk can lose writes silently, so this rebuilds the Merkle tree from all
   * entries and compares its root with the stored one.
   */
  static open(chain: SecretHolder, store: SnapshotStore): Result<StateStore, StateCode> {
    const head = headOf(store);
    if (readImportProgress(store) !== undefined) return reject("STATE_UNFINISHED");
    if (head === undefined) return isEmpty(store) ? reject("STATE_NONE") : reject("STATE_DAMAGED");
    const { height } = head;
    const salts = saltSourceAt(chain, viewOf(store), height);
    if (salts === undefined) return reject("STATE_SECRET", { height });
    const commitment = new TreeCommitment(salts);
    commitment.resalt(salts, allEntries(store));
    if (!equalBytes(commitment.root, head.root)) return reject("STATE_DAMAGED", { height });
    for (const [listHeight, digest] of readAll(store, recent)) {
      const list = store.get(listKey(listHeight));
      const isValid = list !== undefined && equalBytes(recentListDigest(chain, list), digest);
      if (!isValid) return reject("STATE_DAMAGED", { height, list: listHeight });
    }
    return new StateStore(store, commitment, head);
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
  }
}

/** The writes that turn `from` into `to`, including the recent-transaction lists and the head. */
export function* diffStores(from: Reader, to: Reader): Iterable<Write> {
  for (const number of KEYSPACE_NUMBERS) {
    const target = to.entries(number)[Symbol.iterator]();
    let next = target.next();
    for (const { key, value } of from.entries(number)) {
      for (; next.done !== true && compareBytes(next.value.key, key) < 0; next = target.next())
        yield next.value;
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
export function isEmpty(store: Reader): boolean {
  if (headOf(store) !== undefined || readImportProgress(store) !== undefined) return false;
  for (const _ of allEntries(store)) return false;
  return true;
}
