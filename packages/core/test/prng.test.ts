import * as core from "@touchmark/core";
import { describe, expect, test } from "vitest";

describe("the seeded generator", () => {
  // Computed independently in Python.
  test.each([
    [0, [2_069_697_080, 998_401_461, 1_001_187_455, 2_700_214_702, 11_403_006_983_383_387_920n]],
    [1, [2_864_718_319, 382_396_905, 3_862_504_874, 398_337_732, 8_933_345_116_710_921_042n]],
    [42, [1_962_818_870, 1_222_316_584, 3_741_832_822, 627_371_124, 16_377_055_391_691_481_186n]],
  ])("seed %d gives a fixed sequence, so old seeds can be replayed", (seed, run) => {
    const prng = new core.Prng(seed);
    expect([prng.u32(), prng.u32(), prng.u32(), prng.fork("disk").u32(), prng.u64()]).toEqual(run);
  });

  /** Enough draws to tell two states apart. */
  const runOf = (prng: core.Prng): string => Array.from({ length: 4 }, () => prng.u32()).join();

  test("both 32-bit halves of the seed affect the sequence", () => {
    const halves = [0, 1, 2, 3, 5, 7, 100, 2 ** 21 - 1];
    const seeds = halves.flatMap((high) => [
      ...halves.map((low) => high * 2 ** 32 + low),
      // Regression cases: swapped halves, and halves that cancel out.
      ...(high === 0 ? [] : [(high - 1) * 2 ** 32 + high, high * 2 ** 32 + high + 1]),
    ]);
    const distinct = new Set(seeds);
    expect(new Set([...distinct].map((seed) => runOf(new core.Prng(seed)))).size).toBe(distinct.size);
  });

  test("consecutive seeds differ from the first draw, and small seeds do not yield zeros", () => {
    const firsts = Array.from({ length: 10_000 }, (_, seed) => new core.Prng(seed).u32());
    expect(new Set(firsts).size).toBeGreaterThan(9_990);
    for (const seed of [0, 1, 2 ** 32, 2 ** 32 + 1]) {
      const prng = new core.Prng(seed);
      expect(Array.from({ length: 4 }, () => prng.u32())).not.toContain(0);
    }
  });

  test("a negative or fractional seed throws", () => {
    expect(() => new core.Prng(-1)).toThrow("seed");
    expect(() => new core.Prng(0.5)).toThrow("seed");
  });

  test("below is roughly uniform", () => {
    const prng = new core.Prng(7);
    const counts = new Array<number>(10).fill(0);
    for (let i = 0; i < 100_000; i++) {
      const drawn = prng.below(10);
      counts[drawn] = (counts[drawn] ?? 0) + 1;
    }
    for (const count of counts) expect(Math.abs(count - 10_000)).toBeLessThan(500);
    expect(() => prng.below(0)).toThrow("end");
  });

  test("between is inclusive, shuffle preserves items, and pick returns a member", () => {
    const prng = new core.Prng(9);
    const drawn = new Set(Array.from({ length: 200 }, () => prng.between(3, 5)));
    expect([...drawn].sort()).toEqual([3, 4, 5]);
    const items = Array.from({ length: 50 }, (_, i) => i);
    const shuffled = prng.shuffle(items);
    expect(shuffled).not.toEqual(items);
    expect(shuffled.toSorted((a, b) => a - b)).toEqual(items);
    expect(items).toContain(prng.pick(items));
    expect(() => prng.pick([])).toThrow("empty list");
    expect(prng.chance(1)).toBe(true);
    expect(prng.chance(0)).toBe(false);
    expect(prng.bytes(5)).toHaveLength(5);
  });

  test("forks with different labels differ, and drawing from a fork does not affect its parent", () => {
    const a = new core.Prng(3);
    const b = new core.Prng(3);
    const forkOfA = a.fork("network");
    const forkOfB = b.fork("network");
    for (let i = 0; i < 10; i++) forkOfA.u32();
    expect(a.u32()).toBe(b.u32());
    expect(forkOfB.u32()).not.toBe(new core.Prng(3).fork("disk").u32());
  });

  test("forking consumes two draws, so two forks with the same label differ", () => {
    const forked = new core.Prng(3);
    const first = runOf(forked.fork("disk"));
    const drawn = new core.Prng(3);
    drawn.u64();
    expect(runOf(forked.fork("disk"))).toBe(runOf(drawn.fork("disk")));
    expect(runOf(new core.Prng(3).fork("disk"))).toBe(first);
    expect(runOf(new core.Prng(3).fork("disk"))).not.toBe(runOf(drawn.fork("disk")));
  });
});
