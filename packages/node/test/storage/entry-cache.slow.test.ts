import { bytesToHex, concatBytes, must, Prng, u32ToBytes } from "@touchmark/core";
import { expect, test } from "vitest";
import { EntryCache } from "../../src/storage/entry-cache.ts";

const RING = 4_096;

test("N-40 under random reads and writes, the cache returns an entry's latest value or nothing", () => {
  let hits = 0;
  for (let seed = 1; seed <= 40; seed++) {
    const prng = new Prng(seed);
    const cache = new EntryCache(RING);
    const keys = Array.from({ length: prng.between(1, 200) }, () => prng.bytes(prng.between(3, 60)));
    const current = new Map<string, Uint8Array | undefined>();
    for (let i = 0; i < 2_000; i++) {
      const key = prng.pick(keys);
      const name = bytesToHex(key);
      const found = cache.get(key);
      if (found !== undefined) {
        hits++;
        expect(found).toEqual(must(current.get(name), "a value"));
      }
      if (prng.chance(0.5)) continue;
      const value = prng.chance(0.1) ? undefined : prng.bytes(prng.pick([0, 9, 9, 9, 100, 2_000]));
      // Like the store, add the entry after a miss. Then change it.
      const before = current.get(name);
      if (found === undefined && before !== undefined) cache.add(key, before);
      cache.update(key, value);
      current.set(name, value);
    }
  }
  expect(hits).toBeGreaterThan(10_000);
});

test("N-40 a value that looks like a cache entry is never mistaken for one, at any ring position", () => {
  const [victim, other] = [new Uint8Array(20).fill(1), new Uint8Array(20).fill(2)];
  // The cache's layout: key length, value length, key, value.
  const forged = concatBytes(Uint8Array.of(0, 20, 0, 4), victim, Uint8Array.of(6, 6, 6, 6));
  for (let shift = 0; shift < 64; shift++) {
    const cache = new EntryCache(RING);
    cache.add(victim, Uint8Array.of(1, 2, 3, 4));
    cache.add(other, forged);
    for (let round = 0; round < 40; round++) {
      cache.update(
        other,
        concatBytes(new Uint8Array(shift), ...Array.from({ length: 5 + (round % 3) }, () => forged)),
      );
      expect([undefined, "01020304"]).toContain(((it) => it && bytesToHex(it))(cache.get(victim)));
    }
    expect(cache.get(victim)).toBeUndefined();
  }
});

test("N-40 the cache grows to its limit for entries that stay, and not for entries that are removed", () => {
  const mebibyte = 1024 * 1024;
  const cache = new EntryCache(4 * mebibyte);
  const value = new Uint8Array(1_000).fill(7);
  for (let i = 0; i < 5_000; i++) {
    cache.add(u32ToBytes(i), value);
    cache.update(u32ToBytes(i), undefined);
  }
  expect(cache.bytes).toBe(mebibyte);
  for (let i = 0; i < 12_000; i++) cache.add(u32ToBytes(i), value);
  expect(cache.bytes).toBe(4 * mebibyte);
  expect([cache.get(u32ToBytes(0)), cache.get(u32ToBytes(11_000))]).toEqual([undefined, value]);
});
