import { equalBytes, Prng } from "@touchmark/core";
import { nativeHasher as hasher } from "@touchmark/core/native";
import { keyHashOf } from "@touchmark/engine";
import { expect, test } from "vitest";
import { PositionCache } from "../../src/merkle/position-cache.ts";

test("keys that share a slot get their own hashes, and most repeated keys are not hashed again", () => {
  const prng = new Prng(1);
  // Keys of zeros share one slot, and differ only in length.
  const zeros = Array.from({ length: 100 }, (_, length) => new Uint8Array(length));
  const keys = [...zeros, ...Array.from({ length: 2_000 }, () => prng.bytes(24))];
  let hashed = 0;
  const cache = new PositionCache((key, spare) => {
    hashed++;
    return keyHashOf(hasher, key, spare);
  });
  const wrong = [...keys, ...keys].filter((key) => !equalBytes(cache.get(key), keyHashOf(hasher, key)));
  expect(wrong).toEqual([]);
  expect(hashed).toBeLessThan(1.25 * keys.length);
});
