import { bytesToHex, decode, encode, Height, isRejection, must } from "@touchmark/core";
import {
  catalog,
  MemoryStore,
  SNAPSHOT_CHUNK_BYTES_MAX,
  Snapshot,
  type SnapshotChunk,
  SnapshotImport,
  type SnapshotStore,
  StateStore,
  snapshotChunk,
  toStateRoot,
  ZERO_SECRET,
} from "@touchmark/state";
import { beforeAll, describe, expect, test } from "vitest";
import { CHAIN, createLedger, type History, makeHistory, openLedger } from "../history.ts";
import {
  beginImport,
  chunkStarts,
  importAll,
  importNext,
  listOf,
  nameOfNext,
  SHORT_STEP,
  snapshotOf,
  unwrap,
} from "./snapshots.ts";

const [LENGTH, MIDDLE] = [40, 25];
const CACHE_SIZE = 1_000;

/** All stored data in hex: state entries and store metadata. */
function contentOf(store: SnapshotStore): readonly string[] {
  const metadata = [1, 3].map((what) => store.get(Uint8Array.of(0, 0, what)) ?? new Uint8Array());
  const leaves = Array.from({ length: 150 }, (_, i) => [...store.entries(i + 1)]).flat();
  return [...metadata, ...leaves.flatMap(({ key, value }) => [key, value])].map(bytesToHex);
}

/** A block without transactions has no list. */
function firstList(snapshot: Snapshot) {
  const heights = Array.from({ length: MIDDLE }, (_, at) => Height.of(at + 1));
  const height = must(
    heights.find((it) => snapshot.list(it) !== undefined),
    "a height with a list",
  );
  return { height, key: Uint8Array.of(0, 0, 2, height) };
}

describe("T-12 snapshots", () => {
  let history: History;
  let source: Snapshot;

  beforeAll(() => {
    history = makeHistory(5, LENGTH, SHORT_STEP);
    const ledger = createLedger(new MemoryStore(), CACHE_SIZE);
    for (const block of history.blocks.slice(0, MIDDLE)) ledger.apply(block);
    source = snapshotOf(ledger);
    for (const block of history.blocks.slice(MIDDLE)) ledger.apply(block);
    expect(chunkStarts(source).length).toBeGreaterThan(5);
  });

  function expectChainContinues(store: SnapshotStore): void {
    const ledger = openLedger(store, CACHE_SIZE);
    const { blocks, roots } = history;
    expect(ledger.root).toBe(roots[MIDDLE - 1]);
    for (const block of blocks.slice(MIDDLE))
      expect(bytesToHex(ledger.apply(block).stateRoot)).toBe(roots[block.height - 1]);
  }

  test("T-10 a state with large entries is split by the byte limit", () => {
    const snapshot = snapshotOf(createLedger(new MemoryStore(), CACHE_SIZE), { leaves: 1_000, bytes: 600 });
    const chunks = chunkStarts(snapshot).map(
      (at) => unwrap(decode(snapshotChunk, snapshot.chunk(at))).leaves,
    );
    const sizes = chunks
      .filter((it) => it.length > 1)
      .map((entries) => entries.reduce((sum, it) => sum + it.key.length + it.value.length, 0));
    expect(Math.max(...sizes)).toBeGreaterThan(300);
    expect(Math.max(...sizes)).toBeLessThanOrEqual(600);
  });

  test("T-12 after a complete import the chain continues with the same roots", () => {
    const store = new MemoryStore();
    importAll(CHAIN, store, source);
    expectChainContinues(store);
  });

  test("T-12 an import that restarts after each item resumes with the next item", () => {
    const store = new MemoryStore();
    const requested: string[] = [];
    for (let isComplete = false; !isComplete;) {
      const running = beginImport(CHAIN, store, source);
      requested.push(nameOfNext(running));
      expect(StateStore.open(catalog, CHAIN, store)).toMatchObject({ code: "STATE_UNFINISHED" });
      unwrap(importNext(running, source));
      isComplete = running.isComplete;
    }
    const lists = requested.filter((it) => it.startsWith("list"));
    const chunks = chunkStarts(source).map((it) => `chunk ${bytesToHex(it)}`);
    expect(requested.slice(0, chunks.length)).toEqual(chunks);
    expect(lists.length).toBeGreaterThan(MIDDLE / 3);
    expect(new Set(requested).size).toBe(requested.length);
    expectChainContinues(store);
  });

  test("T-12 valid chunks of different sizes from two sources can be mixed", () => {
    const ledger = createLedger(new MemoryStore(), CACHE_SIZE);
    for (const block of history.blocks.slice(0, MIDDLE)) ledger.apply(block);
    const other = snapshotOf(ledger, { leaves: 5, bytes: 3_000 });
    const store = new MemoryStore();
    const running = beginImport(CHAIN, store, source);
    for (let turn = 0; running.nextChunk !== undefined; turn++) {
      const from = turn % 2 === 0 ? other : source;
      unwrap(running.acceptChunk(must(from.chunk(running.nextChunk), "a chunk")));
    }
    while (!running.isComplete) unwrap(importNext(running, source));
    expectChainContinues(store);
  });

  test("T-12 an invalid item is rejected with a code and changes nothing, and a valid one is then accepted", () => {
    const store = new MemoryStore();
    const snapshot = source;
    const running = beginImport(CHAIN, store, snapshot);
    for (const [code, bytes] of badChunks(snapshot.chunk(must(running.nextChunk, "a chunk start")))) {
      const before = contentOf(store);
      expect(running.acceptChunk(bytes), code).toMatchObject({ code });
      expect(contentOf(store)).toEqual(before);
    }
    const [, second] = chunkStarts(snapshot);
    const later = must(snapshot.chunk(must(second, "a chunk start")), "a chunk");
    expect(running.acceptChunk(later)).toMatchObject({ code: "CHUNK_GAP" });
    const { height } = firstList(source);
    const list = listOf(snapshot, height);
    expect(running.acceptList(height, list)).toMatchObject({ code: "LIST_NOT_NEEDED" });
    while (running.nextChunk !== undefined) unwrap(importNext(running, snapshot));
    expect(running.acceptChunk(later)).toMatchObject({ code: "CHUNK_GAP" });
    const before = contentOf(store);
    const other = listOf(snapshot, must(running.nextLists(Number.MAX_SAFE_INTEGER).at(-1), "a height"));
    expect(running.acceptList(height, other)).toMatchObject({ code: "LIST_DIGEST" });
    expect(running.acceptList(height, list.slice(1))).toMatchObject({ code: "LIST_DIGEST" });
    expect(running.acceptList(height, new Uint8Array(20_000_000))).toMatchObject({ code: "LIST_TOO_LONG" });
    expect(contentOf(store)).toEqual(before);
    expect(running.acceptList(height, list)).toBe(true);
    expect(running.acceptList(height, list)).toMatchObject({ code: "LIST_NOT_NEEDED" });
    while (!running.isComplete) unwrap(importNext(running, snapshot));
    expectChainContinues(store);
  });

  test("T-12 an import needs an empty store, and cannot resume with a different root or height", () => {
    const store = new MemoryStore();
    const { head } = source;
    beginImport(CHAIN, store, source);
    const root = toStateRoot(head.root.map((byte) => byte ^ 1));
    for (const other of [
      { ...head, root },
      { ...head, height: Height.of(MIDDLE + 1) },
    ])
      expect(SnapshotImport.begin(catalog, CHAIN, store, other)).toMatchObject({ code: "IMPORT_OTHER" });
    importAll(CHAIN, store, source);
    expect(SnapshotImport.begin(catalog, CHAIN, store, { ...head, root })).toMatchObject({
      code: "IMPORT_NOT_EMPTY",
    });
  });

  test("T-12 chunks for a different root are rejected", () => {
    const store = new MemoryStore();
    const { head } = source;
    const root = toStateRoot(head.root.map((byte) => byte ^ 1));
    const running = unwrap(SnapshotImport.begin(catalog, CHAIN, store, { ...head, root }));
    expect(importNext(running, source)).toMatchObject({ code: "CHUNK_ROOT" });
    expect([...store.entries(1)]).toEqual([]);
  });

  test("T-13 chunks and a stored state verify only with the chain's secret", () => {
    const [store, withoutSecret] = [new MemoryStore(), { ...CHAIN, secret: ZERO_SECRET }];
    const running = unwrap(SnapshotImport.begin(catalog, withoutSecret, store, source.head));
    // T-19: with another secret, a blinded entry is also out of place.
    expect(importNext(running, source)).toMatchObject({
      code: expect.stringMatching(/^CHUNK_(ROOT|PREFIX|ORDER)$/),
    });
    importAll(CHAIN, store, source);
    expect(StateStore.open(catalog, withoutSecret, store)).toMatchObject({ code: "STATE_DAMAGED" });
  });

  test("T-11 a changed or missing entry or list is never served", () => {
    for (const value of [Uint8Array.of(1), undefined]) {
      const store = new MemoryStore();
      importAll(CHAIN, store, source);
      const snapshot = new Snapshot(CHAIN, {
        ...unwrap(StateStore.open(catalog, CHAIN, store)).pin(),
        reader: store,
      });
      const { key } = must([...store.entries(1)][0], "an entry");
      const list = firstList(source);
      store.write([key, list.key].map((it) => ({ key: it, value })));
      expect(() => snapshot.chunk(CHAIN.hasher.sha256(key))).toThrow("does not match the state root");
      expect(snapshot.list(list.height)).toMatchObject({ code: "SNAPSHOT_DAMAGED" });
    }
  });

  test("L-23 opening a store distinguishes an empty store, a valid state and a corrupt state", () => {
    const store = new MemoryStore();
    expect(StateStore.open(catalog, CHAIN, store)).toMatchObject({ code: "STATE_NONE" });
    importAll(CHAIN, store, source);
    expect(isRejection(StateStore.open(catalog, CHAIN, store))).toBe(false);
    const { key, height } = firstList(source);
    store.write([{ key, value: undefined }]);
    expect(StateStore.open(catalog, CHAIN, store)).toMatchObject({
      code: "STATE_DAMAGED",
      data: { list: height },
    });
    const head = Uint8Array.of(0, 0, 1);
    store.write([{ key: head, value: undefined }]);
    expect(StateStore.open(catalog, CHAIN, store)).toMatchObject({ code: "STATE_DAMAGED" });
  });
});

/** Invalid variants of a chunk, each with its expected rejection code. */
function badChunks(good: Uint8Array | undefined): readonly (readonly [string, Uint8Array])[] {
  const bytes = must(good, "a chunk");
  const chunk = decode(snapshotChunk, bytes);
  if (isRejection(chunk)) throw new Error(chunk.code);
  const [first, second, ...rest] = chunk.leaves;
  if (first === undefined || second === undefined) throw new Error("expected at least two entries");
  const changed = (change: Partial<SnapshotChunk>) => encode(snapshotChunk, { ...chunk, ...change });
  const { proof } = chunk;
  return [
    ["CHUNK_TOO_LONG", new Uint8Array(SNAPSHOT_CHUNK_BYTES_MAX + 1)],
    ["CHUNK_MALFORMED", bytes.slice(1)],
    ["CHUNK_MALFORMED", new Uint8Array()],
    // A forged entry of an unknown keyspace fails the proof, and so cannot pass for a later version.
    ["CHUNK_MALFORMED", changed({ leaves: [{ ...first, key: Uint8Array.of(0, 0, 1) }] })],
    ["CHUNK_PREFIX", changed({ leaves: [{ ...first, key: Uint8Array.of(255, 0, 1) }] })],
    ["CHUNK_ORDER", changed({ leaves: [second, first, ...rest] })],
    ["CHUNK_ROOT", changed({ leaves: [second, ...rest] })],
    ["CHUNK_ROOT", changed({ leaves: [{ ...first, value: Uint8Array.of(1) }, second, ...rest] })],
    ["CHUNK_FORM", changed({ proof: { ...proof, siblings: proof.siblings.slice(32) } })],
    ["CHUNK_FORM", changed({ proof: { ...proof, depth: 0, bits: new Uint8Array() } })],
  ];
}
