import { must, Prng } from "@touchmark/core";
import { nativeHasher as hasher } from "@touchmark/core/native";
import { MemoryStore, TreeCommitment, toLedgerSecret, type Write } from "@touchmark/engine";
import { expect, test, vi } from "vitest";
import { BLINDED_MARKER } from "../../src/merkle/digest.ts";
import { MemoryPages } from "../merkle/memory-pages.ts";

const KEYING = { hasher, secret: toLedgerSecret(new Prng(1).bytes(32)) };
const NEXT_KEYING = { hasher, secret: toLedgerSecret(new Prng(2).bytes(32)) };
const WHOLE_TREE_BYTES = 1e9;

/** Every second key is blinded, so its position depends on the secret. */
function drawEntries(seed: number, count: number) {
  const prng = new Prng(seed);
  return Array.from({ length: count }, (_, i) => ({
    key: Uint8Array.of(0, 1, i % 2 === 0 ? BLINDED_MARKER : 0, ...prng.bytes(20)),
    value: prng.bytes(8),
  }));
}

const STORED = drawEntries(3, 500);
const OTHERS = drawEntries(4, 50);
const NO_VALUES = OTHERS.map(() => undefined);

function valuesOf(entries: readonly Write[]) {
  return entries.map((it) => it.value);
}

class State {
  readonly store = new MemoryStore();
  readonly storeReads = vi.spyOn(this.store, "get");
  readonly paging = { pages: new MemoryPages(), cacheBytes: WHOLE_TREE_BYTES };
  commitment = new TreeCommitment(KEYING, this.paging);

  constructor() {
    this.write(STORED);
  }

  write(writes: readonly Write[]): void {
    this.commitment.update(writes);
    this.store.write(writes);
  }

  /** Leaves only the root page in memory. */
  reopen(): void {
    const saved = must(this.commitment.save(this.commitment.root), "the saved tree");
    this.commitment = must(TreeCommitment.open(KEYING, this.paging, saved), "the reopened tree");
  }

  readInBlock(entries: readonly Write[]) {
    const { commitment, store } = this;
    return commitment.deferChecks(() => entries.map(({ key }) => commitment.read(key, store)));
  }
}

test("T-17 a block reads only the existing entries from the store", () => {
  const state = new State();
  expect(state.readInBlock(OTHERS)).toEqual(NO_VALUES);
  expect(state.storeReads).not.toHaveBeenCalled();
  expect(state.readInBlock(STORED)).toEqual(valuesOf(STORED));
});

test("T-17 a block ignores a stray entry, and any other read reports it", () => {
  const state = new State();
  const { commitment, store } = state;
  store.write(OTHERS);

  expect(state.readInBlock(OTHERS)).toEqual(NO_VALUES);
  for (const { key } of OTHERS) expect(() => commitment.read(key, store)).toThrow("damaged entry");
});

test("T-17 a block that reads a lost entry gives no root", () => {
  const state = new State();
  const lost = STORED.slice(0, 1).map(({ key }) => ({ key, value: undefined }));
  state.store.write(lost);

  state.readInBlock(lost);
  expect(() => state.commitment.update([])).toThrow("damaged entry");
});

test("T-17 a block sees the entries as they were before an undone update", () => {
  const state = new State();
  const removals = STORED.map(({ key }) => ({ key, value: undefined }));
  state.commitment.update([...removals, ...OTHERS]);
  state.commitment.undo();

  expect(state.readInBlock(OTHERS)).toEqual(NO_VALUES);
  expect(state.storeReads).not.toHaveBeenCalled();
  expect(state.readInBlock(STORED)).toEqual(valuesOf(STORED));
});

test("T-18 a block finds every entry while the tree of the next secret is incomplete, and after the switch", () => {
  const state = new State();
  expect(state.commitment.prepareResalt(NEXT_KEYING, state.store)).toBeLessThan(1);
  expect(state.readInBlock(STORED)).toEqual(valuesOf(STORED));
  state.write(OTHERS);

  state.commitment.resalt(NEXT_KEYING, state.store);
  expect(state.readInBlock([...STORED, ...OTHERS])).toEqual(valuesOf([...STORED, ...OTHERS]));
});

test("T-17 a block's reads load no page, and go to the store if their pages are on disk", () => {
  const state = new State();
  state.reopen();
  const { pages } = state.paging;
  const pageReads = pages.reads;
  state.store.write(OTHERS);

  expect(state.readInBlock(STORED)).toEqual(valuesOf(STORED));
  expect(state.readInBlock(OTHERS)).toEqual(valuesOf(OTHERS));
  expect(pages.reads).toBe(pageReads);
  expect(() => state.commitment.update([])).toThrow("damaged entry");
});

test("T-17 a page that fails verification hides no entry from a block", () => {
  const state = new State();
  state.reopen();
  const { commitment, store, paging } = state;
  // Each page becomes a well-formed page of an empty subtree.
  for (const address of paging.pages.stored.keys()) {
    paging.pages.stored.set(address, Uint32Array.of(0, 0x1_0001));
  }

  for (const { key } of STORED) expect(() => commitment.read(key, store)).toThrow("damaged page");
  expect(state.readInBlock(STORED)).toEqual(valuesOf(STORED));
});

test("T-17 an update that failed halfway hides no entry from a block", () => {
  const state = new State();
  const { commitment, paging } = state;
  // With a full cache, the update writes pages after its first group of removals.
  paging.cacheBytes = 0;
  commitment.tree.save();
  vi.spyOn(paging.pages, "append").mockImplementation(() => {
    throw new Error("the disk is full");
  });

  const removals = STORED.map(({ key }) => ({ key, value: undefined }));
  expect(() => commitment.update(removals)).toThrow("the disk is full");
  expect(commitment.tree.size).toBeLessThan(STORED.length);
  expect(state.readInBlock(STORED)).toEqual(valuesOf(STORED));
});
