import { expect, test } from "vitest";
import { decodeText } from "../../src/codec/text-cache.ts";

function decodeAll(...inputs: readonly (readonly number[])[]) {
  return inputs.map((it) => decodeText(Uint8Array.of(0, ...it, 0), 1, it.length + 1));
}

test("W-5 strings that share a cache slot decode to their own text", () => {
  expect(decodeAll([69, 85, 82], [69, 86, 82], [69, 85, 82])).toEqual(["EUR", "EVR", "EUR"]);
});

test("W-5 invalid UTF-8 is rejected even if its slot holds a string of the same length", () => {
  expect(decodeAll([69, 85, 82], [69, 0xd5, 82])).toEqual(["EUR", undefined]);
});
