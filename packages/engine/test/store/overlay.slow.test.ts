import { binary, bytesToHex, compareBytes, encode, integer, tuple } from "@touchmark/core";
import {
  type Keyspace,
  keyspace,
  MemoryStore,
  previousValue,
  storeKey,
  type Write,
  withProjection,
} from "@touchmark/engine";
import * as fc from "fast-check";
import { expect, test, vi } from "vitest";
import { RECENT_VALUES_BYTES_MAX } from "../../src/store/block-values.ts";
import { Overlay } from "../../src/store/overlay.ts";

const value = tuple({ n: integer(0, 1_000) });
const SPACES: readonly Keyspace<number, { readonly n: number }>[] = [
  keyspace("first", 40, integer(0, 300), value, "public"),
  keyspace("holds", 52, integer(0, 300), value, "public"),
];

type Step =
  | { readonly do: "put"; readonly space: number; readonly key: number; readonly n: number }
  | { readonly do: "remove"; readonly space: number; readonly key: number }
  | { readonly do: "get"; readonly space: number; readonly key: number }
  | { readonly do: "begin" }
  | { readonly do: "commit" }
  | { readonly do: "revert" }
  | { readonly do: "endBlock" };

const location = { space: fc.nat(1), key: fc.constantFrom(0, 1, 127, 128, 200, 255, 256) };
const only = <const Do extends string>(what: Do) => fc.record({ do: fc.constant(what) });
const step: fc.Arbitrary<Step> = fc.oneof(
  { weight: 6, arbitrary: fc.record({ do: fc.constant("put" as const), ...location, n: fc.nat(1_000) }) },
  { weight: 2, arbitrary: fc.record({ do: fc.constant("remove" as const), ...location }) },
  { weight: 2, arbitrary: fc.record({ do: fc.constant("get" as const), ...location }) },
  ...[only("begin"), only("commit"), only("revert"), only("endBlock")],
);

function spaceOf(index: number) {
  const space = SPACES[index];
  if (space === undefined) throw new Error(`no keyspace at index ${index}`);
  return space;
}

function textOf(writes: readonly Write[]): string {
  return writes.map((it) => `${bytesToHex(it.key)}=${it.value ? bytesToHex(it.value) : "gone"}`).join(" ");
}

/** L-56: the size of a whole state, whose keys are "SPACE/KEY". */
function bytesOf(model: ReadonlyMap<string, number>): number {
  let bytes = 0;
  for (const [name, n] of model) {
    const key = storeKey(spaceOf(0), Number(name.split("/")[1]));
    bytes += 64 + key.length + encode(value, { n }).length;
  }
  return bytes;
}

/** Runs the steps against an overlay and a reference Map, and returns each block's writes. */
function run(steps: readonly Step[], cacheSize: number): readonly string[] {
  const store = new MemoryStore();
  const overlay = new Overlay(store, cacheSize);
  let model = new Map<string, number>();
  let marks: { readonly mark: number; readonly model: Map<string, number> }[] = [];
  const blocks: string[] = [];
  const endBlock = () => {
    marks = [];
    overlay.commit();
    const writes = overlay.takeChanges();
    expect(writes.map((it) => previousValue(store, it))).toEqual(writes.map((it) => store.get(it.key)));
    store.write(writes);
    overlay.evict();
    blocks.push(textOf(writes));
  };
  for (const it of steps) {
    if (it.do === "begin") marks.push({ mark: overlay.mark(), model: new Map(model) });
    else if (it.do === "commit") {
      if (marks.length === 0) overlay.commit();
      else marks.pop();
    } else if (it.do === "revert") {
      const last = marks.pop();
      if (last === undefined) continue;
      overlay.revert(last.mark);
      model = last.model;
    } else if (it.do === "endBlock") endBlock();
    else {
      const name = `${it.space}/${it.key}`;
      const space = spaceOf(it.space);
      if (it.do === "put") {
        overlay.put(space, it.key, { n: it.n });
        model.set(name, it.n);
      } else if (it.do === "remove") {
        overlay.remove(space, it.key);
        model.delete(name);
      }
      expect(overlay.get(space, it.key)?.n).toBe(model.get(name));
    }
    for (const saved of marks) {
      expect(overlay.growthSince(saved.mark, () => true)).toBe(bytesOf(model) - bytesOf(saved.model));
    }
  }
  endBlock();
  expect(store.size).toBe(model.size);
  return blocks;
}

test("L-5, L-12, L-56 reads, growth and previous values match a reference Map across writes, rollbacks and blocks, and writes do not depend on the cache size", async () => {
  await fc.assert(
    fc.property(fc.array(step, { maxLength: 120, size: "max" }), (steps) => {
      const writes = run(steps, 1_000_000);
      expect(run(steps, 0)).toEqual(writes);
      expect(run(steps, 4)).toEqual(writes);
    }),
    { numRuns: 300, seed: 1 },
  );
});

test("L-5 rolled-back changes produce no writes, even for existing entries", () => {
  const store = new MemoryStore();
  const overlay = new Overlay(store);
  const space = spaceOf(0);
  overlay.put(space, 1, { n: 1 });
  overlay.commit();
  store.write(overlay.takeChanges());
  const mark = overlay.mark();
  overlay.put(space, 1, { n: 2 });
  overlay.remove(space, 1);
  overlay.put(space, 2, { n: 3 });
  overlay.revert(mark);
  overlay.commit();
  expect(overlay.takeChanges()).toEqual([]);
  expect(overlay.get(space, 1)).toEqual({ n: 1 });
});

test("L-12 an entry created and removed in one block is not written, and writes are in key order", () => {
  const overlay = new Overlay(new MemoryStore());
  overlay.put(spaceOf(1), 0, { n: 0 });
  overlay.put(spaceOf(0), 256, { n: 1 });
  overlay.put(spaceOf(0), 3, { n: 2 });
  overlay.put(spaceOf(0), 7, { n: 3 });
  overlay.remove(spaceOf(0), 7);
  overlay.commit();
  expect(overlay.takeChanges().map((it) => bytesToHex(it.key))).toEqual(["002803", "0028cd0100", "003400"]);
});

test("L-12 a write reads its previous value from the store only if an earlier run stored it", () => {
  const store = new MemoryStore();
  const reads = vi.spyOn(store, "get");
  const writeBlock = (overlay: Overlay, n: number) => {
    // The second write must not take the first one for the previous value.
    for (const it of [0, n]) overlay.put(spaceOf(0), 1, { n: it });
    overlay.commit();
    const writes = overlay.takeChanges();
    reads.mockClear();
    const previous = textOf(writes.map((it) => ({ key: it.key, value: previousValue(store, it) })));
    store.write(writes);
    return [previous, reads.mock.calls.length];
  };

  const running = new Overlay(store);
  expect(writeBlock(running, 1)).toEqual(["002801=gone", 0]);
  expect(writeBlock(running, 2)).toEqual(["002801=9101", 0]);
  expect(writeBlock(new Overlay(store), 3)).toEqual(["002801=9102", 1]);
});

test.each([
  { laterBytes: 1, projectionReads: 0 },
  { laterBytes: RECENT_VALUES_BYTES_MAX, projectionReads: 2 },
])(
  "L-12 L-36 projections and previous values are right after $laterBytes bytes of other values",
  ({ laterBytes, projectionReads }) => {
    const small = integer(0, 100);
    const pairs = keyspace("pairs", 3, small, tuple({ left: small, right: small }), "public");
    const withLeft = withProjection(pairs, keyspace("left", 1, small, small, "public"), (it) => it.left);
    const space = withProjection(withLeft, keyspace("right", 2, small, small, "public"), (it) => it.right);
    const filler = keyspace("filler", 4, small, binary(0, laterBytes), "public");
    const store = new MemoryStore();
    const overlay = new Overlay(store);
    const endBlock = () => {
      overlay.commit();
      return overlay.takeChanges();
    };

    overlay.put(space, 6, { left: 8, right: 9 });
    overlay.put(space, 7, { left: 1, right: 2 });
    store.write(endBlock());
    overlay.put(filler, 0, new Uint8Array(laterBytes));
    store.write(endBlock());

    const reads = vi.spyOn(store, "get");
    overlay.put(space, 7, { left: 1, right: 3 });
    const writes = endBlock();
    const previous = writes.map((it) => ({ key: it.key, value: previousValue(store, it) }));
    expect(textOf(writes)).toBe("000207=03 000307=920103");
    expect(textOf(previous)).toBe("000207=02 000307=920102");
    expect(reads).toHaveBeenCalledTimes(projectionReads);
  },
);

test("L-5 taking the changes during a transaction throws", () => {
  const overlay = new Overlay(new MemoryStore());
  overlay.put(spaceOf(0), 1, { n: 1 });
  expect(() => overlay.takeChanges()).toThrow("during a transaction");
});

test("T-4 a block's writes are in key order for keys of any length and prefix", async () => {
  const names = keyspace("credentials", 25, binary(0, 9), value, "public");
  // A small alphabet makes shared prefixes likely.
  const key = fc.array(fc.constantFrom(0, 1, 127, 255), { maxLength: 9 }).map((it) => Uint8Array.from(it));
  await fc.assert(
    fc.property(fc.array(key, { maxLength: 60 }), (keys) => {
      const overlay = new Overlay(new MemoryStore());
      for (const it of keys) overlay.put(names, it, { n: it.length });
      for (const space of SPACES) overlay.put(space, 7, { n: 7 });
      overlay.commit();
      const written = overlay.takeChanges().map((it) => it.key);
      expect(written).toEqual(written.toSorted(compareBytes));
      expect(written).toHaveLength(new Set(keys.map(bytesToHex)).size + SPACES.length);
    }),
  );
});

test("L-12 once the cache has been full, an entry stays decoded only after a second block reads it", () => {
  const store = new MemoryStore();
  const space = spaceOf(0);
  const writer = new Overlay(store);
  for (let key = 0; key < 20; key++) writer.put(space, key, { n: key });
  writer.commit();
  store.write(writer.takeChanges());
  const overlay = new Overlay(store, 10);
  const reads = vi.spyOn(store, "get");
  const readsOfBlock = (keys: readonly number[]): number => {
    reads.mockClear();
    overlay.evict();
    for (const key of keys) expect(overlay.get(space, key)).toEqual({ n: key });
    return reads.mock.calls.length;
  };
  expect([[0], [0], [1, 2, 3, 4, 5]].map(readsOfBlock)).toEqual([1, 0, 5]);
  expect([[9, 0, 9], [9], [9]].map(readsOfBlock)).toEqual([1, 1, 0]);
});
