import * as core from "@touchmark/core";
import { describe, expect, test } from "vitest";
import { sampleSize } from "../../../../test/support/sample-size.ts";
import { drawEnvelope, sampleSchemas } from "./sample-schemas.ts";

const { binary, boolean, integer, list, optional, text, tuple, variant, where } = core;

/** Set TOUCHMARK_SEED to generate different values. */
const SEED = Number(process.env["TOUCHMARK_SEED"] || 1);
const INPUTS = sampleSize({ quick: 4_000, full: 100_000 });

const flag = tuple({ a: boolean });
const flags = list(optional(boolean), 0, 9);
const bytes = binary(0, 40);

function codeOf(schema: core.Schema<unknown>, value: unknown): string | undefined {
  const result = core.validate(schema, value);
  return core.isRejection(result) ? result.code : undefined;
}

function thrower(): never {
  throw new TypeError("from the value");
}

class Flag {
  readonly a = true;
}

/** An array whose length changes on each read. */
function withChangingLength(lengths: readonly unknown[]): unknown {
  let reads = 0;
  return new Proxy([true, true], {
    get: (target, name) =>
      name === "length" ? lengths[Math.min(reads++, lengths.length - 1)] : Reflect.get(target, name),
  });
}

function withOwnLength(array: Uint8Array, length: number): Uint8Array {
  return Object.defineProperty(array, "length", { value: length });
}

describe("W-7 validate accepts only plain objects with own fields", () => {
  test.each<readonly [what: string, schema: core.Schema<unknown>, value: unknown, code: string | undefined]>([
    ["a plain object", flag, { a: true }, undefined],
    ["an object without a prototype", flag, Object.assign(Object.create(null), { a: true }), undefined],
    ["a class instance", flag, new Flag(), "CODEC_TYPE"],
    ["a Map", tuple({}), new Map([["a", true]]), "CODEC_TYPE"],
    ["a Date", tuple({}), new Date(0), "CODEC_TYPE"],
    ["an inherited field", flag, Object.create({ a: true }), "CODEC_TYPE"],
    ["a field name that Object.prototype also has", tuple({ constructor: optional(boolean) }), {}, undefined],
    ["a symbol key", flag, { a: true, [Symbol("b")]: 1 }, "CODEC_UNKNOWN_FIELD"],
    ["a non-enumerable field", flag, Object.defineProperty({ a: true }, "b", {}), "CODEC_UNKNOWN_FIELD"],
    ["a getter that throws", flag, Object.defineProperty({}, "a", { get: thrower }), "CODEC_TYPE"],
    ["a proxy whose getPrototypeOf throws", flag, new Proxy({}, { getPrototypeOf: thrower }), "CODEC_TYPE"],
    ["a proxy whose ownKeys throws", flag, new Proxy({ a: true }, { ownKeys: thrower }), "CODEC_TYPE"],
    ["a revoked proxy", flag, revoked(), "CODEC_TYPE"],
    ["an inherited kind", variant({ a: [1, {}] }), Object.create({ kind: "a" }), "CODEC_TYPE"],
    ["a list with a hole", flags, new Array(2), "CODEC_TYPE"],
    ["a list with a named property", flags, Object.assign([true], { b: 1 }), "CODEC_UNKNOWN_FIELD"],
    ["a list whose length shrinks", flags, withChangingLength([2, 0]), undefined],
    [
      "a list whose length becomes infinite",
      flags,
      withChangingLength([2, Number.POSITIVE_INFINITY]),
      undefined,
    ],
    ["a list with a fractional length", flags, withChangingLength([0.5]), "CODEC_TYPE"],
    ["a list with length NaN", flags, withChangingLength([Number.NaN]), "CODEC_TYPE"],
    ["an object with the Uint8Array prototype", bytes, Object.create(Uint8Array.prototype), "CODEC_TYPE"],
    [
      "an Array with the Uint8Array prototype",
      bytes,
      Object.setPrototypeOf([1, 2], Uint8Array.prototype),
      "CODEC_TYPE",
    ],
    [
      "an Int32Array with the Uint8Array prototype",
      bytes,
      Object.setPrototypeOf(Int32Array.of(7), Uint8Array.prototype),
      "CODEC_TYPE",
    ],
    ["a proxy of a Uint8Array", bytes, new Proxy(Uint8Array.of(1), {}), "CODEC_TYPE"],
    ["a Buffer", bytes, Buffer.of(1, 2), undefined],
  ])("W-7 %s", (_, schema, value, code) => {
    expect(codeOf(schema, value)).toBe(code);
  });

  test("W-4 an overridden length on a byte array is ignored", () => {
    core.encode(bytes, new Uint8Array(40).fill(0xee));
    for (const length of [0, 1, 20, 39]) {
      expect(core.validate(bytes, withOwnLength(Uint8Array.of(7, 8), length))).toEqual(Uint8Array.of(7, 8));
    }
    expect(codeOf(binary(2), withOwnLength(Uint8Array.of(7), 2))).toBe("CODEC_LENGTH");
  });

  test("W-7 a getter is read once and the predicate sees that value", () => {
    let reads = 0;
    const range = where(tuple({ from: integer(0, 9), to: integer(0, 9) }), (it) => it.from <= it.to);
    const value = {
      get from() {
        reads++;
        return reads === 1 ? 9 : 0;
      },
      to: 5,
    };
    expect(codeOf(range, value)).toBe("CODEC_REFUSED");
    expect(reads).toBe(1);
  });

  test("W-7 an exception from a predicate propagates", () => {
    const throwing = where(integer(0, 9), () => core.assert(false, "ours") === undefined);
    expect(() => core.validate(throwing, 1)).toThrow("ours");
    expect(() => core.decode(throwing, Uint8Array.of(1))).toThrow("ours");
  });
});

function revoked(): unknown {
  const { proxy, revoke } = Proxy.revocable({}, {});
  revoke();
  return proxy;
}

const UNUSUAL_VALUES: readonly (() => unknown)[] = [
  () => undefined,
  () => null,
  () => -1,
  () => Number.NaN,
  () => 2 ** 60,
  () => 1n << 70n,
  () => "\ud800",
  () => "a".repeat(80_000),
  () => new Array(1),
  () => new Map(),
  () => new Flag(),
  () => Symbol("odd"),
  () => thrower,
  revoked,
  () => new Proxy({}, { get: thrower }),
  () => withChangingLength([1, 1e9]),
  () => withOwnLength(Uint8Array.of(1), 32),
  () => Object.create(Uint8Array.prototype),
];

type RawObject = Record<string, unknown>;

function copyOf(value: object): RawObject {
  return (Array.isArray(value) ? [...value] : { ...value }) as RawObject;
}

/** Replaces, deletes or adds one field at a random path. */
function corrupt(prng: core.Prng, value: unknown): unknown {
  const isNode = typeof value === "object" && value !== null && !(value instanceof Uint8Array);
  if (!isNode || prng.chance(0.15)) return prng.pick(UNUSUAL_VALUES)();
  const copy = copyOf(value);
  const name = Object.keys(copy).length === 0 ? "added" : prng.pick(Object.keys(copy));
  const mutation = prng.below(10);
  if (mutation === 0) Reflect.deleteProperty(copy, name);
  else if (mutation === 1) copy[prng.pick(["added", "constructor", "__proto__", "7"])] = true;
  else copy[name] = corrupt(prng, copy[name]);
  return copy;
}

test(`W-7 validate copies or rejects random valid and corrupted values without throwing (TOUCHMARK_SEED=${SEED})`, () => {
  const prng = new core.Prng(SEED);
  const codes = new Map<string, number>();
  for (let i = 0; i < INPUTS; i++) {
    const valid = drawEnvelope(prng);
    const value = prng.chance(0.1) ? valid : corrupt(prng, valid);
    const result = core.validate(sampleSchemas.envelope, value);
    const code = core.isRejection(result) ? result.code : "taken";
    codes.set(code, (codes.get(code) ?? 0) + 1);
    if (value === valid) expect(result).toEqual(valid);
    if (core.isRejection(result)) continue;
    // An accepted value must encode and decode without error.
    const decoded = core.decode(sampleSchemas.envelope, core.encode(sampleSchemas.envelope, result));
    if (core.isRejection(decoded)) throw new Error(String(decoded));
  }
  for (const code of ["taken", "CODEC_TYPE", "CODEC_UNKNOWN_FIELD", "CODEC_RANGE", "CODEC_LENGTH"]) {
    expect(codes.get(code), code).toBeGreaterThan(0);
  }
});

test("W-7 a boxed string is rejected", () => {
  expect(codeOf(text(0, 9), new String("boxed"))).toBe("CODEC_TYPE");
});
