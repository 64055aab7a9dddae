import { encode, must, Prng } from "@touchmark/core";
import { nativeHasher as hasher } from "@touchmark/core/native";
import {
  buildTree,
  ChangeList,
  MemoryStore,
  StateTree,
  stateProof,
  TreeCommitment,
  toLedgerSecret,
  type Write,
} from "@touchmark/engine";
import { expect, test } from "vitest";
import { sampleSize } from "../../../../test/support/sample-size.ts";
import { MemoryPages } from "./memory-pages.ts";
import { modelProofBytes, modelRoot } from "./model.ts";
import { bytesOf, type Change, drawHash, drawKey, keyOf, SALT, toHex, valueHashOfHex } from "./world.ts";

const OLD = { hasher, secret: toLedgerSecret(new Prng(1).bytes(32)) };
const NEW = { hasher, secret: toLedgerSecret(new Prng(2).bytes(32)) };

/** A key of 1 to 256 bytes that follows from its hash. */
function keyFor(hash: string): string {
  return hash.repeat(8).slice(0, 2 * (1 + Number.parseInt(hash.slice(-2), 16)));
}

function listOf(changes: Iterable<Change>): ChangeList {
  const list = new ChangeList();
  for (const [hash, value] of changes) {
    if (value === undefined) list.remove(keyOf(hash), bytesOf(keyFor(hash)));
    else list.put(keyOf(hash), valueHashOfHex(value), bytesOf(keyFor(hash)));
  }
  return list;
}

function pagedTree(hashes: readonly string[], cacheBytes: number) {
  const paging = { pages: new MemoryPages(), cacheBytes };
  const tree = new StateTree(hasher, paging);
  tree.update(listOf(hashes.map((it) => [it, it])));
  const reopen = (saved = tree.save()) => must(StateTree.open(hasher, paging, saved), "the saved tree");
  return { pages: paging.pages, tree, reopen };
}

function drawEntries(prng: Prng, count: number, keyBytes = 20) {
  return Array.from({ length: count }, () => ({
    key: Uint8Array.of(0, 1, ...prng.bytes(keyBytes)),
    value: prng.bytes(8),
  }));
}

const KEY_SHAPES = {
  random: (prng: Prng) => drawHash(prng),
  "diverging at any depth": drawKey,
  "mined to share 64 bits": (prng: Prng) => drawHash(prng, "5".repeat(16)),
};
const CASES = Object.entries(KEY_SHAPES).flatMap(([shape, draw]) =>
  [0, 30_000, 1e9].map((cacheBytes) => ({ shape, draw, cacheBytes })),
);

test.each(CASES)("T-15 keys $shape, $cacheBytes bytes of cache: roots and proofs are unchanged", (it) => {
  const prng = new Prng(it.cacheBytes + it.shape.length);
  const { pages, reopen } = pagedTree([], it.cacheBytes);
  let [tree, state] = [reopen(), new Map<string, string>()];
  const inMemory = new StateTree(hasher);
  for (let block = 0; block < sampleSize({ quick: 25, full: 2_010 }); block++) {
    const known = [...state.keys()];
    const changes = new Map<string, string | undefined>();
    for (let i = prng.below(prng.chance(0.1) ? 400 : 20); i > 0; i--) {
      const hash = known.length > 0 && prng.chance(0.5) ? prng.pick(known) : it.draw(prng, known);
      changes.set(hash, prng.chance(0.3) ? undefined : drawHash(prng));
    }
    // Sometimes the tree shrinks to at most two leaves.
    if (block % 30 === 15)
      for (const hash of [...changes.keys(), ...known].slice(prng.below(3))) changes.set(hash, undefined);
    const before = tree.root;
    expect(tree.update(listOf(changes))).toEqual(inMemory.update(listOf(changes)));
    if (prng.chance(0.3))
      expect(reopen(tree.savePrevious())).toMatchObject({ root: before, size: state.size });
    if (prng.chance(0.2)) expect(tree.undo()).toEqual(inMemory.undo());
    else state = new Map([...new Map([...state, ...changes])].flatMap(([k, v]) => (v ? [[k, v]] : [])));
    if (prng.chance(0.3)) tree = reopen(tree.save());
    pages.releaseBefore(tree.oldestPage);
    for (const hash of [...changes.keys()].slice(0, 5))
      for (const value of [state.get(hash), undefined, hash])
        expect(tree.includes(listOf([[hash, value]]))).toBe(value === state.get(hash));
    for (const hash of [...changes.keys()].slice(0, 2).map(keyOf))
      expect(toHex(encode(stateProof, tree.prove(hash, SALT)))).toBe(
        toHex(encode(stateProof, inMemory.prove(hash, SALT))),
      );
  }
  tree = reopen(tree.save());
  const hashes = [...state.keys()].sort();
  expect(toHex(tree.root)).toBe(modelRoot(state));
  expect([...tree.leaves()].map(({ key }) => toHex(key))).toEqual(hashes.map(keyFor));
  const hash = prng.pick(hashes);
  expect(toHex(encode(stateProof, tree.prove(keyOf(hash), SALT)))).toBe(
    modelProofBytes(state, hash, toHex(SALT)),
  );
});

test("T-15 opening reads one page, a proof reads its path, and memory stays near the cache size", () => {
  const prng = new Prng(3);
  const hashes = Array.from({ length: 10_000 }, () => drawHash(prng));
  const { pages, tree, reopen } = pagedTree(hashes, 100_000);
  const saved = tree.save();
  pages.reads = 0;
  const opened = reopen(saved);
  expect(pages.reads).toBe(1);
  opened.prove(keyOf(prng.pick(hashes)), SALT);
  expect(pages.reads).toBeLessThanOrEqual(4);
  for (const hash of hashes.slice(0, 2_000)) opened.get(keyOf(hash));
  expect(opened.memoryBytes).toBeLessThan(150_000);
  expect(tree.memoryBytes).toBeLessThan(300_000);
});

test.each([0, 1e9])(
  "T-16 replaced pages are reclaimed although most keys never change (cache %i)",
  (cacheBytes) => {
    const prng = new Prng(4);
    const hashes = Array.from({ length: 1_000 }, () => drawHash(prng));
    const { pages, tree, reopen } = pagedTree(hashes, cacheBytes);
    tree.save();
    const live = pages.stored.size;
    for (let block = 0; block < 200; block++) {
      tree.update(listOf(hashes.slice(0, 10).map((it) => [it, drawHash(prng)])));
      pages.releaseBefore(tree.save().pages.oldest);
      expect(pages.stored.size).toBeLessThan(7 * live);
    }
    expect([...reopen().leaves()].length).toBe(hashes.length);
  },
);

test("T-15 a full cache keeps a page of leaves only if it changes again soon", () => {
  const prng = new Prng(10);
  const hashes = Array.from({ length: 4_000 }, () => drawHash(prng));
  const { pages, tree } = pagedTree(hashes, 200_000);
  const hash = must(hashes.toSorted()[100], "a hash");
  const readsPages = () => {
    pages.reads = 0;
    tree.update(listOf([[hash, drawHash(prng)]]));
    return pages.reads > 0;
  };
  expect([readsPages(), readsPages(), readsPages()]).toEqual([true, true, false]);
});

test("T-15 a full cache loads the pages above a leaf only after repeated checks", () => {
  const prng = new Prng(12);
  const hashes = Array.from({ length: 4_000 }, () => drawHash(prng));
  const { pages, tree } = pagedTree(hashes, 200_000);
  const hash = must(hashes.toSorted()[100], "a hash");
  const reads = Array.from({ length: 50 }, () => {
    pages.reads = 0;
    expect(tree.includes(listOf([[hash, hash]]))).toBe(true);
    return pages.reads;
  });
  expect(reads[1]).toBeGreaterThan(1);
  expect(reads.at(-1)).toBe(1);
});

test("T-17 a check that fails on a changed page with a valid checksum reports the page, not the entry", () => {
  const prng = new Prng(13);
  const hashes = Array.from({ length: 400 }, () => drawHash(prng));
  const { pages, tree } = pagedTree(hashes, 0);
  const hash = must(hashes[0], "a hash");
  expect(tree.includes(listOf([[hash, hash]]))).toBe(true);
  for (const page of pages.stored.values()) {
    const bytes = Buffer.from(page.buffer);
    const leaf = bytes.indexOf(bytesOf(hash + hash));
    if (leaf >= 0) bytes.set(bytesOf(hash + drawHash(prng)), leaf);
  }
  expect(() => tree.includes(listOf([[hash, hash]]))).toThrow("damaged page");
});

test("T-16 cold pages are reclaimed although the caller never saves the tree", () => {
  const prng = new Prng(11);
  const hashes = Array.from({ length: 4_000 }, () => drawHash(prng));
  const { pages, tree } = pagedTree(hashes, 500_000);
  const live = pages.stored.size;
  // Blocks alternate between two ranges of evicted pages, so no page is kept and the cache never fills again.
  const spread = hashes.toSorted().filter((_, i) => i % 16 === 0);
  for (let block = 0; block < 80; block++) {
    const range = block % 2 === 0 ? spread.slice(0, 60) : spread.slice(60, 120);
    tree.update(listOf(range.map((it) => [it, drawHash(prng)])));
    pages.releaseBefore(tree.oldestPage);
  }
  expect(pages.stored.size).toBeLessThan(7 * live);
});

test("T-17 a changed page with a valid checksum gives no wrong proof, and a failed update is never saved", () => {
  const prng = new Prng(5);
  const hashes = Array.from({ length: 400 }, () => drawHash(prng));
  const { pages, tree, reopen } = pagedTree(hashes, 1e9);
  const saved = tree.save();
  const [first = 0, second = 0] = pages.stored.keys();
  pages.stored.set(first, must(pages.stored.get(second), "a page"));
  const [lowest = "", ...others] = hashes.toSorted();
  const [opened, highest] = [reopen(saved), keyOf(must(others.at(-1), "a hash"))];
  expect(() => opened.prove(keyOf(lowest), SALT)).toThrow("does not match the state root");
  expect(opened.prove(highest, SALT)).toEqual(tree.prove(highest, SALT));
  expect(() => opened.update(listOf(hashes.map((it) => [it, undefined])))).toThrow("damaged page");
  expect(() => opened.save()).toThrow("damaged page");
  expect(() => opened.prove(highest, SALT)).toThrow("damaged page");
});

test.each([0, 1e9])(
  "T-17 an update gives a root only if every deferred read was right (cache %i)",
  (cacheBytes) => {
    const prng = new Prng(9);
    const entries = drawEntries(prng, 200);
    const commitment = new TreeCommitment(OLD, { pages: new MemoryPages(), cacheBytes });
    const before = commitment.update(entries);
    const others = entries.slice(1, 30);
    const otherWrites = others.slice(10).map(({ key }) => ({ key, value: prng.bytes(8) }));
    const present = must(entries[0], "an entry");
    const values = [undefined, present.value, Uint8Array.of(1)];
    for (const { key, value: stored } of [present, { key: Uint8Array.of(0, 1, 2), value: undefined }]) {
      for (const writes of [otherWrites, ...values.map((value) => [...otherWrites, { key, value }])]) {
        const after = commitment.update(writes);
        commitment.undo();
        for (const value of values) {
          commitment.deferChecks(() => {
            for (const read of [...others, { key, value }, { key, value: stored }]) commitment.check(read);
          });
          if (value === stored) {
            expect(commitment.update(writes)).toEqual(after);
            commitment.undo();
          } else expect(() => commitment.update(writes)).toThrow(`damaged entry: entry ${toHex(key)}`);
          expect(commitment.root).toEqual(before);
        }
      }
    }
  },
);

test("T-17 a failed execution and a new secret both check the deferred reads, and later checks are not deferred", () => {
  const commitment = new TreeCommitment(OLD);
  const entry = { key: Uint8Array.of(0, 1, 2), value: Uint8Array.of(1) };
  const lost = { ...entry, value: undefined };
  commitment.update([entry]);
  const failAfter = (read: Write) => () =>
    commitment.deferChecks(() => {
      commitment.check(read);
      throw new Error("a bug");
    });
  expect(failAfter(lost)).toThrow("does not match the state root");
  expect(failAfter(entry)).toThrow("a bug");
  expect(() => commitment.check(lost)).toThrow("does not match the state root");
  const store = new MemoryStore();
  store.write([entry]);
  commitment.deferChecks(() => commitment.check(lost));
  expect(() => commitment.resalt(NEW, store)).toThrow("does not match the state root");
  commitment.deferChecks(() => commitment.check(entry));
  commitment.resalt(NEW, store);
  expect(commitment.update([])).toEqual(new TreeCommitment(NEW).update([entry]));
});

test("T-5 a build through temporary pages gives the same tree, and needs none of them afterwards", () => {
  // All keys fall into two buckets, so that a small state overflows their buffers.
  const sha256 = (bytes: Uint8Array) =>
    hasher.sha256(bytes).fill(bytes.length % 2, 0, bytes.length === 64 ? 0 : 2);
  const keying = { ...OLD, hasher: { ...hasher, sha256 } };
  const entries = [...drawEntries(new Prng(6), 4_500), ...drawEntries(new Prng(7), 500, 101)];
  const pages = new MemoryPages();
  const firstAddress = pages.end;
  const tree = buildTree(keying, entries, { pages, cacheBytes: 50_000 });
  expect(tree.oldestPage).toBeGreaterThan(firstAddress);
  pages.releaseBefore(tree.oldestPage);
  expect(tree.root).toEqual(new TreeCommitment(keying).update(entries));
  expect([...tree.leaves()].map((it) => toHex(it.key)).sort()).toEqual(
    entries.map((it) => toHex(it.key)).sort(),
  );
});

test("T-18 the tree of the next secret follows updates, undos, restarts and an earlier rotation, and the switch reads nothing", () => {
  const prng = new Prng(8);
  const [store, paging] = [new MemoryStore(), { pages: new MemoryPages(), cacheBytes: 20_000 }];
  const entries = drawEntries(prng, 2_000);
  let commitment = new TreeCommitment(OLD, paging);
  store.write(entries);
  commitment.update(entries);
  const drawWrites = (): readonly Write[] => [
    ...drawEntries(prng, 10),
    ...entries.splice(0, 20).map(({ key }) => ({ key, value: prng.chance(0.5) ? prng.bytes(4) : undefined })),
  ];
  const shares: number[] = [];
  for (let block = 0; block < 20; block++) {
    shares.push(commitment.prepareResalt(NEW, store));
    const writes = drawWrites();
    const root = commitment.update(writes);
    store.write(writes);
    commitment.update(drawWrites());
    const saved = must(commitment.save(root), "the previous root");
    if (block % 2 === 0) commitment.undo();
    else commitment = must(TreeCommitment.open(OLD, paging, saved, NEW), "the saved trees");
    paging.pages.releaseBefore(commitment.oldestPage);
  }
  expect(shares.indexOf(1)).toBeGreaterThan(5);
  commitment.resalt({ hasher, secret: toLedgerSecret(prng.bytes(32)) }, store);
  const writes = drawWrites();
  commitment.update(writes);
  store.write(writes);
  commitment.resalt(NEW, new MemoryStore());
  expect(commitment.root).toEqual(new TreeCommitment(NEW).update([...store.entries(1)]));
});
