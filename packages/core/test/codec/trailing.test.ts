import { expect, test } from "vitest";
import {
  decode,
  encode,
  fromJson,
  integer,
  isRejection,
  optional,
  toJson,
  trailing,
  tuple,
  validate,
  variant,
} from "../../src/index.ts";

const small = integer(0, 100);
const original = { a: small, b: optional(small) } as const;
const current = { ...original, c: trailing(small), d: trailing(small) } as const;
const schema = tuple(current);

function codeOf(result: unknown): string {
  return isRejection(result) ? result.code : "ok";
}

test("W-31 a value without trailing fields keeps its bytes, in a tuple and in a variant", () => {
  const value = { a: 1, b: undefined };
  expect(encode(schema, value)).toEqual(encode(tuple(original), value));
  expect(decode(schema, encode(tuple(original), value))).toEqual(value);
  const tagged = { kind: "one", ...value } as const;
  const bytes = encode(variant({ one: [1, original] }), tagged);
  expect(encode(variant({ one: [1, current] }), tagged)).toEqual(bytes);
  expect(decode(variant({ one: [1, current] }), bytes)).toEqual(tagged);
});

test.each([
  [{}, [0x92, 1, 2]],
  [{ c: 0 }, [0x93, 1, 2, 0]],
  [{ d: 4 }, [0x94, 1, 2, 0xc0, 4]],
  [{ c: 3, d: 4 }, [0x94, 1, 2, 3, 4]],
])("W-31 the trailing fields %j round-trip", (fields, bytes) => {
  const value = { a: 1, b: 2, ...fields };
  expect([...encode(schema, value)]).toEqual(bytes);
  expect(decode(schema, Uint8Array.from(bytes))).toEqual(value);
  expect(validate(schema, value)).toEqual(value);
  expect(fromJson(schema, toJson(schema, value))).toEqual(value);
});

test.each([
  ["a trailing nil", [0x93, 1, 2, 0xc0]],
  ["a trailing nil after a trailing field", [0x94, 1, 2, 3, 0xc0]],
  ["a missing original field", [0x91, 1]],
  ["an unknown field", [0x95, 1, 2, 3, 4, 5]],
])("W-31 an encoding with %s is rejected", (_, bytes) => {
  expect(codeOf(decode(schema, Uint8Array.from(bytes)))).toBe("CODEC_LENGTH");
});

test("W-31 a trailing field before an original field is a programming error", () => {
  expect(() => tuple({ c: trailing(small), a: small })).toThrow("trailing fields must come last");
});
