import { Prng, portableHasher } from "@touchmark/core";
import { nativeHasher } from "@touchmark/core/native";
import { entrySalt, positionOf, valueHashOf } from "@touchmark/engine";
import { expect, test } from "vitest";
import { EntryHasher } from "../../src/merkle/entry-hasher.ts";
import { SECRET } from "../support/genesis.ts";

const KEYING = { hasher: portableHasher, secret: SECRET };

test("T-13 bulk hashing gives the same leaves as hashing each entry, across batch boundaries", () => {
  const prng = new Prng(1);
  const hasher = new EntryHasher({ hasher: nativeHasher, secret: SECRET });
  for (const length of [1_025, 0, 1, 256, 257]) {
    const entries = Array.from({ length }, () => ({
      key: prng.bytes(22),
      value: prng.bytes(prng.below(90)),
    }));
    const expected = entries.map(({ key, value }) => ({
      keyHash: positionOf(KEYING, key),
      valueHash: valueHashOf(portableHasher, entrySalt(KEYING, key, value), value),
    }));
    expect(hasher.leavesOf(entries)).toEqual(expected);
  }
});
