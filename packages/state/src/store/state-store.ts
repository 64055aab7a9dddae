/**
 * L-23: what a node keeps beside the leaves, in the same store and written with them as one batch: how far the state
 * is, with its root; the lists of recent transactions (L-13); and how far an import has come. Their keys have the
 * number 0, which no keyspace has, so no leaf is ever taken for one of them and none of them is in the tree.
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
import type { AppliedBlock } from "../engine/engine.ts";
import type { Chain } from "../engine/module.ts";
import { recent, recentListDigest } from "../engine/recent.ts";
import {
  ChangeList,
  keyHashOf,
  StateTree,
  stateRootSchema,
  toStateRoot,
  valueHashOf,
} from "../merkle/index.ts";
import { TreeCommitment } from "./commitment.ts";
import { KEYSPACE_NUMBERS } from "./keyspace.ts";
import { type Reader, readAll, type SnapshotStore, type StoredEntry, type Write } from "./reader.ts";

/** A state by its height, and the root that a certificate of finality vouches for. */
export const stateHead = tuple({ height: Height.schema, root: stateRootSchema });
export type StateHead = ValueOf<typeof stateHead>;

/** An import that isn't at its end: of which state, and where its next chunk begins; none where all are there. */
export const importProgress = tuple({ head: stateHead, next: optional(binary(DIGEST_BYTES)) });
export type ImportProgress = ValueOf<typeof importProgress>;

const [HEAD, LIST, IMPORT] = [1, 2, 3];

function sideKey(what: number, rest: Uint8Array = new Uint8Array()): Uint8Array {
  return concatBytes(Uint8Array.of(0, 0, what), rest);
}

const HEAD_KEY: Uint8Array = sideKey(HEAD);
export const IMPORT_KEY: Uint8Array = sideKey(IMPORT);

export function listKey(height: Height): Uint8Array {
  return sideKey(LIST, encode(Height.schema, height));
}

/** What doesn't decode is as good as not there: whoever misses it finds leaves without it. */
function sideOf<T>(reader: Reader, key: Uint8Array, schema: Schema<T>): T | undefined {
  const value = decode(schema, reader.get(key) ?? new Uint8Array());
  return isRejection(value) ? undefined : value;
}

export function headOf(reader: Reader): StateHead | undefined {
  return sideOf(reader, HEAD_KEY, stateHead);
}

export function importOf(reader: Reader): ImportProgress | undefined {
  return sideOf(reader, IMPORT_KEY, importProgress);
}

export function headWrite(head: StateHead): Write {
  return { key: HEAD_KEY, value: encode(stateHead, head) };
}

/** Every leaf of the state. */
export function* allEntries(reader: Reader): Iterable<StoredEntry> {
  for (const number of Object.values(KEYSPACE_NUMBERS)) yield* reader.entries(number);
}

export type StateCode =
  /** There is nothing: the state begins with a genesis or an import. */
  | "STATE_NONE"
  /** An import has begun and isn't at its end. */
  | "STATE_UNFINISHED"
  /** The leaves don't have the root of the last block, or a list isn't the one of its leaf. */
  | "STATE_DAMAGED";

/** The store of a chain's state. It is at the height and root that it says, or there is none. */
export class StateStore {
  readonly store: SnapshotStore;
  readonly commitment: TreeCommitment;
  private current: StateHead;

  private constructor(store: SnapshotStore, commitment: TreeCommitment, head: StateHead) {
    this.store = store;
    this.commitment = commitment;
    this.current = head;
  }

  /** L-20: the state of height 0, into a store that is empty. */
  static create(chain: Pick<Chain, "hasher">, store: SnapshotStore, writes: readonly Write[]): StateStore {
    assert(isEmpty(store), "a chain begins in an empty store");
    const commitment = new TreeCommitment(chain.hasher);
    const head = { height: Height.of(0), root: toStateRoot(commitment.update(writes)) };
    store.write([...writes, headWrite(head)]);
    return new StateStore(store, commitment, head);
  }

  /**
   * L-23: a disk may lose a piece of what was written, and not know it. So what is there is never believed: the tree
   * is built of all leaves, and its root must be that of the last block.
   */
  static open(chain: Pick<Chain, "hasher" | "chainId">, store: SnapshotStore): Result<StateStore, StateCode> {
    const head = headOf(store);
    if (importOf(store) !== undefined) return reject("STATE_UNFINISHED");
    if (head === undefined) return isEmpty(store) ? reject("STATE_NONE") : reject("STATE_DAMAGED");
    const tree = treeOf(chain, store);
    const { height } = head;
    if (!equalBytes(tree.root, head.root)) return reject("STATE_DAMAGED", { height });
    for (const [of, digest] of readAll(store, recent)) {
      const list = store.get(listKey(of));
      const isIts = list !== undefined && equalBytes(recentListDigest(chain, list), digest);
      if (!isIts) return reject("STATE_DAMAGED", { height, list: of });
    }
    return new StateStore(store, new TreeCommitment(chain.hasher, tree), head);
  }

  /** The last block that was written, and the root behind it. */
  get head(): StateHead {
    return this.current;
  }

  /** L-13: for the engine, at its start. */
  readonly recentList = (height: Height): Uint8Array | undefined => this.store.get(listKey(height));

  /** All of a block, with what the shell keeps beside it, or, if the machine stops, nothing. */
  write(
    { height, stateRoot, writes, recentList, expiredRecent: recentOver }: AppliedBlock,
    beside: readonly Write[] = [],
  ): void {
    assert(height === this.current.height + 1, "blocks are written in order, each once");
    const head = { height, root: toStateRoot(stateRoot) };
    const lists: Write[] = recentOver.map((over) => ({ key: listKey(over), value: undefined }));
    if (recentList !== undefined) lists.push({ key: listKey(height), value: recentList });
    this.store.write([...writes, ...lists, headWrite(head), ...beside]);
    this.current = head;
  }
}

/** What makes the state of one store that of another: leaves, lists of recent transactions, height and root. */
export function* diffStores(from: Reader, to: Reader): Iterable<Write> {
  for (const number of Object.values(KEYSPACE_NUMBERS)) {
    const wanted = to.entries(number)[Symbol.iterator]();
    let next = wanted.next();
    for (const { key, value } of from.entries(number)) {
      for (; next.done !== true && compareBytes(next.value.key, key) < 0; next = wanted.next())
        yield next.value;
      const isThere = next.done !== true && equalBytes(next.value.key, key);
      if (!isThere) yield { key, value: undefined };
      else {
        if (!equalBytes(next.value.value, value)) yield next.value;
        next = wanted.next();
      }
    }
    for (; next.done !== true; next = wanted.next()) yield next.value;
  }
  const lists = new Set([...readAll(from, recent), ...readAll(to, recent)].map(([height]) => height));
  for (const height of lists) yield { key: listKey(height), value: to.get(listKey(height)) };
  const head = headOf(to);
  if (head !== undefined) yield headWrite(head);
}

/** Neither a leaf nor a record. */
export function isEmpty(store: Reader): boolean {
  if (headOf(store) !== undefined || importOf(store) !== undefined) return false;
  for (const _ of allEntries(store)) return false;
  return true;
}

function treeOf({ hasher }: Pick<Chain, "hasher">, store: Reader): StateTree {
  const leaves = new ChangeList();
  for (const { key, value } of allEntries(store))
    leaves.put(keyHashOf(hasher, key), valueHashOf(hasher, value));
  return StateTree.fromLeaves(hasher, leaves);
}
