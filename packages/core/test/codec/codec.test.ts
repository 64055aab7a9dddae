import * as core from "@touchmark/core";
import { Unpackr } from "msgpackr";
import { describe, expect, test } from "vitest";
import { drawEnvelope, sampleSchemas } from "./sample-schemas.ts";

const { integer, u64, boolean, binary, text, list, optional, tuple, variant, where } = core;

function hex(schema: core.Schema<unknown>, value: unknown): string {
  return core.bytesToHex(core.encode(schema, value));
}

function decodeHex<T>(schema: core.Schema<T>, bytes: string): core.Result<T, core.CodecCode> {
  return core.decode(schema, core.must(core.hexToBytes(bytes), "hex"));
}

function code(result: unknown): string | undefined {
  return core.isRejection(result) ? result.code : undefined;
}

const safeInteger = integer(-Number.MAX_SAFE_INTEGER, Number.MAX_SAFE_INTEGER);

describe("W-2 integers use the shortest form", () => {
  test.each([
    [0, "00"],
    [127, "7f"],
    [128, "cc80"],
    [255, "ccff"],
    [256, "cd0100"],
    [65_535, "cdffff"],
    [65_536, "ce00010000"],
    [4_294_967_295, "ceffffffff"],
    [4_294_967_296, "cf0000000100000000"],
    [Number.MAX_SAFE_INTEGER, "cf001fffffffffffff"],
    [-1, "ff"],
    [-32, "e0"],
    [-33, "d0df"],
    [-128, "d080"],
    [-129, "d1ff7f"],
    [-32_768, "d18000"],
    [-32_769, "d2ffff7fff"],
    [-2_147_483_648, "d280000000"],
    [-2_147_483_649, "d3ffffffff7fffffff"],
    [-Number.MAX_SAFE_INTEGER, "d3ffe0000000000001"],
  ])("W-2 %d encodes as %s", (value, bytes) => {
    expect(hex(safeInteger, value)).toBe(bytes);
    expect(decodeHex(safeInteger, bytes)).toBe(value);
  });

  test.each([
    "cc7f",
    "cd00ff",
    "ce0000ffff",
    "cf00000000ffffffff",
    "d0e0",
    "d001",
    "d1ff80",
    "d10080",
    "d2ffff8000",
    "d3ffffffff80000000",
    "d30000000000000001",
  ])("W-2 the overlong form %s is rejected", (bytes) => {
    expect(code(decodeHex(safeInteger, bytes))).toBe("CODEC_NON_CANONICAL");
  });

  test.each(["cf0020000000000000", "d3ffe0000000000000", "d3ffdfffffffffffff", "cfffffffffffffffff"])(
    "W-2 %s is outside the safe integer range and is rejected",
    (bytes) => {
      expect(code(decodeHex(safeInteger, bytes))).toBe("CODEC_RANGE");
    },
  );

  test("W-2 floats are rejected even if they are integral", () => {
    expect(code(decodeHex(safeInteger, "cb3ff0000000000000"))).toBe("CODEC_TYPE");
    expect(code(decodeHex(u64, "ca3f800000"))).toBe("CODEC_TYPE");
  });

  test.each([
    [0n, "00"],
    [127n, "7f"],
    [128n, "cc80"],
    [0xffff_ffffn, "ceffffffff"],
    [1n << 32n, "cf0000000100000000"],
    [(1n << 64n) - 1n, "cfffffffffffffffff"],
  ])("W-2 the u64 %d encodes as %s and decodes as a bigint", (value, bytes) => {
    expect(hex(u64, value)).toBe(bytes);
    expect(decodeHex(u64, bytes)).toBe(value);
  });

  test("W-2 a negative or overlong u64 is rejected", () => {
    expect(code(decodeHex(u64, "ff"))).toBe("CODEC_RANGE");
    expect(code(decodeHex(u64, "cf00000000ffffffff"))).toBe("CODEC_NON_CANONICAL");
    expect(code(core.validate(u64, -1n))).toBe("CODEC_RANGE");
    expect(code(core.validate(u64, 1n << 64n))).toBe("CODEC_RANGE");
  });

  test("W-2 the schema's bounds are enforced", () => {
    expect(code(decodeHex(integer(5, 9), "04"))).toBe("CODEC_RANGE");
    expect(code(decodeHex(integer(5, 9), "0a"))).toBe("CODEC_RANGE");
    expect(code(core.validate(integer(5, 9), 10))).toBe("CODEC_RANGE");
    expect(code(core.validate(integer(5, 9), 5.5))).toBe("CODEC_TYPE");
    expect(code(core.validate(integer(5, 9), Number.NaN))).toBe("CODEC_TYPE");
    expect(code(core.validate(integer(5, 9), "5"))).toBe("CODEC_TYPE");
  });
});

describe("W-3, W-4, W-5 lists, bytes and strings are bounded and use the shortest header", () => {
  test("W-3 a list length uses the shortest form", () => {
    const numbers = list(integer(0, 1), 0, 70_000);
    const zeros = (count: number) => hex(numbers, new Array<number>(count).fill(0)).slice(0, 10);
    expect(zeros(2)).toBe("920000");
    expect(zeros(15).slice(0, 2)).toBe("9f");
    expect(zeros(16).slice(0, 6)).toBe("dc0010");
    expect(zeros(65_536)).toBe("dd00010000");
    expect(code(decodeHex(numbers, "dc000100"))).toBe("CODEC_NON_CANONICAL");
    expect(code(decodeHex(numbers, "dd0000000100"))).toBe("CODEC_NON_CANONICAL");
    expect(code(decodeHex(list(integer(0, 1), 1, 2), "90"))).toBe("CODEC_LENGTH");
    expect(code(decodeHex(list(integer(0, 1), 1, 2), "93000000"))).toBe("CODEC_LENGTH");
  });

  test("W-3 an oversized list is rejected before any item is read", () => {
    const read = core.decodeWithSteps(
      list(integer(0, 1), 0, 10),
      Uint8Array.of(0xdd, 0xff, 0xff, 0xff, 0xff),
    );
    expect(code(read.value)).toBe("CODEC_LENGTH");
    expect(read.steps).toBe(1);
  });

  test("W-4 a byte string uses the shortest header and must be within bounds", () => {
    const blob = binary(1, 70_000);
    const filled = (length: number) => hex(blob, new Uint8Array(length));
    expect(filled(1)).toBe("c40100");
    expect(filled(256).slice(0, 6)).toBe("c50100");
    expect(filled(65_536).slice(0, 10)).toBe("c600010000");
    expect(code(decodeHex(blob, "c5000100"))).toBe("CODEC_NON_CANONICAL");
    expect(code(decodeHex(blob, "c60000000100"))).toBe("CODEC_NON_CANONICAL");
    expect(code(decodeHex(blob, "c400"))).toBe("CODEC_LENGTH");
    expect(code(decodeHex(binary(2), "c403010203"))).toBe("CODEC_LENGTH");
    expect(code(decodeHex(binary(2), "a20102"))).toBe("CODEC_TYPE");
    expect(code(core.validate(binary(2), [1, 2]))).toBe("CODEC_TYPE");
  });

  test("W-4 decoded bytes do not alias or retain the input buffer", () => {
    const bytes = Uint8Array.of(0xc4, 2, 7, 8);
    const value = core.decode(binary(2), bytes);
    bytes.fill(0);
    expect(value).toEqual(Uint8Array.of(7, 8));
    expect(value instanceof Uint8Array && value.buffer.byteLength).toBe(2);
  });

  test("W-5 a string uses the shortest header and must be well-formed UTF-8", () => {
    const words = text(0, 70_000);
    expect(hex(words, "a")).toBe("a161");
    expect(hex(words, "x".repeat(32)).slice(0, 4)).toBe("d920");
    expect(hex(words, "x".repeat(256)).slice(0, 6)).toBe("da0100");
    expect(hex(words, "x".repeat(65_536)).slice(0, 10)).toBe("db00010000");
    for (const bytes of ["d90161", "da000161", "db0000000161"]) {
      expect(code(decodeHex(words, bytes))).toBe("CODEC_NON_CANONICAL");
    }
    // An overlong slash, a surrogate, above U+10FFFF, a lone continuation byte, a truncated sequence.
    for (const bytes of ["a2c0af", "a3eda080", "a4f4908080", "a180", "a2e282"]) {
      expect(code(decodeHex(words, bytes))).toBe("CODEC_TEXT");
    }
    expect(code(core.validate(words, "\ud800"))).toBe("CODEC_TEXT");
    expect(code(core.validate(words, 5))).toBe("CODEC_TYPE");
    expect(code(core.validate(text(0, 3), "ééé"))).toBe("CODEC_LENGTH");
  });
});

describe("W-7 tuples and variants", () => {
  const op = variant({ mint: [3, { amount: integer(0, 9) }], burn: [200, {}] });

  test("W-7 a tuple encodes as a list of its fields in schema order", () => {
    expect(hex(tuple({ b: integer(0, 9), a: boolean }), { a: true, b: 4 })).toBe("9204c3");
    expect(code(decodeHex(tuple({ a: boolean }), "92c3c3"))).toBe("CODEC_LENGTH");
    expect(code(decodeHex(tuple({ a: boolean }), "90"))).toBe("CODEC_LENGTH");
    expect(code(decodeHex(tuple({ a: boolean }), "81a161c3"))).toBe("CODEC_TYPE");
    expect(code(core.validate(tuple({ a: boolean }), null))).toBe("CODEC_TYPE");
  });

  test("W-7 a variant encodes as its kind number and fields, and an unknown kind is rejected", () => {
    expect(hex(op, { kind: "mint", amount: 4 })).toBe("920304");
    expect(hex(op, { kind: "burn" })).toBe("91ccc8");
    expect(decodeHex(op, "91ccc8")).toEqual({ kind: "burn" });
    expect(code(decodeHex(op, "9104"))).toBe("CODEC_UNKNOWN_KIND");
    expect(code(decodeHex(op, "90"))).toBe("CODEC_LENGTH");
    expect(code(decodeHex(op, "9103"))).toBe("CODEC_LENGTH");
    expect(code(core.validate(op, { kind: "melt" }))).toBe("CODEC_UNKNOWN_KIND");
    expect(code(core.validate(op, { kind: "toString" }))).toBe("CODEC_UNKNOWN_KIND");
  });

  test("W-7 validate rejects fields that are not in the schema", () => {
    const result = core.validate(op, { kind: "mint", amount: 4, memo: "lost" });
    expect(String(result)).toBe("CODEC_UNKNOWN_FIELD offset=0 path=.memo");
    expect(code(core.validate(tuple({ a: boolean }), { a: true, b: 1 }))).toBe("CODEC_UNKNOWN_FIELD");
  });

  test("W-7 a rejection includes the path of the invalid field", () => {
    const lines = tuple({ ops: list(op, 0, 9) });
    expect(String(decodeHex(lines, "91929203049203cc80"))).toContain("path=.ops[1].amount");
    expect(String(core.validate(lines, { ops: [{ kind: "mint", amount: 10 }] }))).toContain(".ops[0].amount");
  });

  test("W-7 a duplicate kind number or an invalid field name fails an assertion", () => {
    expect(() => variant({ a: [1, {}], b: [1, {}] })).toThrow("duplicate kind number");
    expect(() => variant({ a: [1, { kind: boolean }] })).toThrow("kind is reserved");
    expect(() => tuple({ "1": boolean })).toThrow("start with a letter");
  });
});

describe("W-1 an encoding is exactly one canonical value", () => {
  test("W-1 trailing bytes and truncated input are rejected", () => {
    expect(code(decodeHex(boolean, "c3c3"))).toBe("CODEC_TRAILING");
    expect(code(decodeHex(boolean, ""))).toBe("CODEC_TRUNCATED");
    expect(code(decodeHex(binary(4), "c40401"))).toBe("CODEC_TRUNCATED");
    expect(code(decodeHex(safeInteger, "cd01"))).toBe("CODEC_TRUNCATED");
  });

  test("W-1 nil is accepted only for optional values", () => {
    const maybe = optional(integer(0, 9));
    expect(hex(maybe, undefined)).toBe("c0");
    expect(decodeHex(maybe, "c0")).toBeUndefined();
    expect(decodeHex(maybe, "05")).toBe(5);
    expect(code(decodeHex(integer(0, 9), "c0"))).toBe("CODEC_TYPE");
    expect(code(decodeHex(boolean, "c0"))).toBe("CODEC_TYPE");
  });

  test("W-1 predicates apply to both decode and validate", () => {
    const range = where(tuple({ from: integer(0, 9), to: integer(0, 9) }), (it) => it.from <= it.to);
    expect(decodeHex(range, "920102")).toEqual({ from: 1, to: 2 });
    expect(code(decodeHex(range, "920201"))).toBe("CODEC_REFUSED");
    expect(code(core.validate(range, { from: 2, to: 1 }))).toBe("CODEC_REFUSED");
  });

  test("W-1 encoding a value that does not match its schema fails an assertion", () => {
    expect(() => core.encode(integer(0, 9), 10)).toThrow(core.AssertionFailed);
    expect(() => core.encode(list(integer(0, 9), 0, 1), [1, 2])).toThrow("CODEC_LENGTH");
  });

  test("W-1 maxBytes bounds every encoding and cannot exceed the global limit", () => {
    expect(() => list(binary(0, 65_536), 0, 65_536)).toThrow("exceeds the maximum encoded size");
    const prng = new core.Prng(5);
    for (let i = 0; i < 500; i++) {
      expect(core.encode(sampleSchemas.envelope, drawEnvelope(prng)).length).toBeLessThanOrEqual(
        sampleSchemas.envelope.maxBytes,
      );
    }
    expect(core.encode(integer(-5, 300), 300).length).toBe(integer(-5, 300).maxBytes);
  });

  test("W-1 a predicate can call encode during an encoding", () => {
    const inner = list(integer(0, 9), 0, 9);
    const outer = where(inner, (items) => core.encode(inner, items).length < 5);
    expect(hex(tuple({ a: outer, b: outer }), { a: [1, 2], b: [3] })).toBe("929201029103");
  });
});

describe("W-1 encodeEach and encodeTo", () => {
  const number = integer(0, 1_000);

  test("encodeEach matches encode for each item, and a skipped item is empty", () => {
    const items = Array.from({ length: 2_000 }, (_, i) => (i % 7 === 0 ? undefined : i % 1_001));
    const encoded = core.encodeEach(items, (writer, item) => {
      if (item !== undefined) number.write(writer, item);
    });
    const individually = items.map((item) =>
      item === undefined ? new Uint8Array() : core.encode(number, item),
    );
    expect(encoded).toEqual(individually);
    expect(core.encodeEach([], () => undefined)).toEqual([]);
  });

  test("an item that does not match its schema fails an assertion", () => {
    expect(() => core.encodeEach([1, 1_001], (writer, item) => number.write(writer, item))).toThrow(
      core.AssertionFailed,
    );
  });

  test("raw bytes are written unchanged", () => {
    const [first, second] = [new Uint8Array(0), core.utf8ToBytes("\u00ff".repeat(300))];
    const encoded = core.encodeEach([first, second], (writer, bytes) => writer.raw(bytes, 0, bytes.length));
    expect(encoded).toEqual([first, second]);
  });

  test("encodeTo appends to the caller's writer", () => {
    const writer = new core.Writer();
    writer.single(7);
    core.encodeTo(writer, number, 300);
    expect(writer.finish()).toEqual(core.concatBytes(Uint8Array.of(7), core.encode(number, 300)));
    expect(() => core.encodeTo(writer, number, 1_001)).toThrow(core.AssertionFailed);
  });
});

describe("W-8 the bytes are plain MessagePack", () => {
  /**
   * Converts objects to the lists they are encoded as, and numbers to strings so that bigints compare equal.
   */
  const KIND_NUMBERS: Readonly<Record<string, number>> = { circle: 1, line: 2, label: 300, none: 7 };

  function plain(value: unknown): unknown {
    if (value === undefined) return null;
    if (typeof value === "bigint" || typeof value === "number") return String(value);
    if (value instanceof Uint8Array) return core.bytesToHex(value);
    if (Array.isArray(value)) return value.map(plain);
    if (typeof value !== "object" || value === null) return value;
    return Object.entries(value).map(([name, field]) =>
      name === "kind" ? String(KIND_NUMBERS[String(field)]) : plain(field),
    );
  }

  test("W-8 msgpackr decodes our encodings to the same values", () => {
    const msgpackr = new Unpackr({ useRecords: false });
    const prng = new core.Prng(8);
    for (let i = 0; i < 3_000; i++) {
      const value = drawEnvelope(prng);
      const unpacked: unknown = msgpackr.unpack(core.encode(sampleSchemas.envelope, value));
      expect(plain(unpacked ?? undefined)).toEqual(plain(value));
    }
  });
});
