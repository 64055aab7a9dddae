import { bytesToHex, integer, Writer } from "@touchmark/core";
import * as fc from "fast-check";
import { expect, test } from "vitest";
import { type HashSecret, KeyBytes, KeyCache, KeyTable } from "../../src/store/key-table.ts";

const key = integer(0, 1_000_000);
/** Two keyspaces whose keys differ only in their prefix. */
const lookup = fc.record({ space: fc.integer({ min: 1, max: 2 }), key: fc.nat(400) });
const word = fc.integer({ min: 0, max: 0xffff_ffff });

test("L-12 KeyTable finds exactly the keys that were added, with any secret", async () => {
  await fc.assert(
    fc.property(fc.array(lookup, { maxLength: 600 }), fc.tuple(word, word), (steps, secret: HashSecret) => {
      const [table, bytes, model] = [new KeyTable(), new KeyBytes(secret), new Map<string, number>()];
      for (const { space, key: number } of steps) {
        bytes.set(space, key, number);
        const name = bytesToHex(bytes.copy());
        expect(table.find(bytes)).toBe(model.get(name) ?? -1);
        if (!model.has(name)) model.set(name, table.add(bytes));
      }
      expect([...model.values()]).toEqual(Array.from(model, (_, index) => index));
      for (const [name, index] of model) {
        const writer = new Writer();
        table.write(writer, index);
        expect(bytesToHex(writer.finish())).toBe(name);
      }
    }),
  );
});

test("L-12 KeyCache evicts keys that were not used between two rotations and keeps the rest", () => {
  const [cache, bytes] = [new KeyCache<string>(), new KeyBytes([1, 2])];
  const find = (number: number) => {
    bytes.set(1, key, number);
    return cache.values[cache.find(bytes)];
  };
  for (const number of [1, 2]) {
    bytes.set(1, key, number);
    cache.add(bytes, `value ${number}`);
  }
  cache.rotate();
  expect(find(1)).toBe("value 1");
  cache.rotate();
  expect([find(1), find(2), cache.size]).toEqual(["value 1", undefined, 1]);
});
