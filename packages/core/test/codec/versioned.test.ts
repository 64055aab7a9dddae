import { expect, test } from "vitest";
import {
  added,
  decode,
  encode,
  extended,
  type Fields,
  fromJson,
  integer,
  isRejection,
  list,
  optional,
  schemaAt,
  shaped,
  toJson,
  tuple,
  validate,
  variant,
  versionOf,
  where,
} from "../../src/index.ts";

const small = integer(0, 100);
const original = { a: small, b: optional(small) } as const;
const current = { ...original, c: added(2, small), d: added(3, small) } as const;
const schema = tuple(current);

function codeOf(result: unknown): string {
  return isRejection(result) ? result.code : "ok";
}

test("W-31 a value without added fields keeps its bytes, in a tuple and in a variant", () => {
  const value = { a: 1, b: undefined };
  expect(encode(schema, value)).toEqual(encode(tuple(original), value));
  expect(decode(schema, encode(tuple(original), value))).toEqual(value);
  const tagged = { kind: "one", ...value } as const;
  const bytes = encode(variant({ one: [1, original] }), tagged);
  expect(encode(variant({ one: [1, current] }), tagged)).toEqual(bytes);
  expect(decode(variant({ one: [1, current] }), bytes)).toEqual(tagged);
});

test.each([
  [{}, [0x92, 1, 2], 1],
  [{ c: 0 }, [0x93, 1, 2, 0], 2],
  [{ d: 4 }, [0x94, 1, 2, 0xc0, 4], 3],
  [{ c: 3, d: 4 }, [0x94, 1, 2, 3, 4], 3],
])("W-31 the added fields %j round-trip and determine the version", (fields, bytes, version) => {
  const value = { a: 1, b: 2, ...fields };
  expect([...encode(schema, value)]).toEqual(bytes);
  expect(decode(schema, Uint8Array.from(bytes))).toEqual(value);
  expect(validate(schema, value)).toEqual(value);
  expect(fromJson(schema, toJson(schema, value))).toEqual(value);
  expect(versionOf(schema, value)).toBe(version);
});

test.each([
  ["a trailing nil", [0x93, 1, 2, 0xc0]],
  ["a trailing nil after an added field", [0x94, 1, 2, 3, 0xc0]],
  ["a missing original field", [0x91, 1]],
  ["an unknown field", [0x95, 1, 2, 3, 4, 5]],
])("W-31 an encoding with %s is rejected", (_, bytes) => {
  expect(codeOf(decode(schema, Uint8Array.from(bytes)))).toBe("CODEC_LENGTH");
});

test("W-31 the version of a value is the highest version of any nested value", () => {
  const items = extended(2, list(schema, 0, 2), list(schema, 0, 4));
  const old = { a: 1, b: 2 };
  expect(versionOf(items, [old, old])).toBe(1);
  expect(versionOf(items, [old, old, old])).toBe(2);
  expect(versionOf(items, [{ ...old, d: 1 }, old, old])).toBe(3);
  expect(versionOf(items, [])).toBe(1);
});

test("W-31 an extension is found inside every kind of schema", () => {
  const inner = shaped(
    where(extended(2, integer(0, 50), small), (it) => it !== 0),
    small.shape,
  );
  const outer = variant({ plain: [1, {}], nested: [2, { items: list(optional(tuple({ inner })), 0, 1) }] });
  const versions = [50, 51].map((it) => versionOf(outer, { kind: "nested", items: [{ inner: it }] }));
  expect(versions).toEqual([1, 2]);
});

test("W-31 a schema has the size and the shape of each earlier version", () => {
  const nested = (fields: Fields) => variant({ one: [1, { items: list(optional(tuple(fields)), 0, 9) }] });
  for (const [at, fields] of [original, { ...original, c: current.c }, current].entries()) {
    const { maxBytes, shape } = schemaAt(nested(current), at + 1);
    expect([maxBytes, shape]).toEqual([nested(fields).maxBytes, nested(fields).shape]);
  }
});

test("W-31 an added field before an original field is a programming error", () => {
  expect(() => tuple({ c: added(2, small), a: small })).toThrow("trailing fields must come last");
  expect(() => tuple({ d: current.d, c: current.c })).toThrow("all fields of earlier versions");
});
