import * as fc from "fast-check";
import { describe, expect, test } from "vitest";
import {
  binary,
  boolean,
  fromJson,
  idSchema,
  idToText,
  integer,
  isRejection,
  list,
  Nanos,
  optional,
  type Schema,
  text,
  toId,
  toJson,
  tuple,
  u64,
  type ValueOf,
  variant,
} from "../src/index.ts";

const lot = tuple({
  id: idSchema("lot"),
  left: integer(0, 1_000),
  note: optional(text(0, 8)),
  seal: binary(2),
  until: Nanos.schema,
  isOpen: boolean,
  parts: list(integer(1, 9), 0, 3),
});
const action = variant({ split: [1, { of: lot, into: list(u64, 1, 2) }], close: [2, {}] });

const ID = toId("lot", new Uint8Array(20).fill(7));
const LOT: ValueOf<typeof lot> = {
  id: ID,
  left: 5,
  note: undefined,
  seal: Uint8Array.of(1, 255),
  until: Nanos.of(1_790_000_000_000_000_001n),
  isOpen: true,
  parts: [1, 2],
};
const LOT_JSON = {
  id: idToText("lot", ID),
  left: 5,
  seal: "01ff",
  until: "1790000000000000001",
  isOpen: true,
  parts: [1, 2],
};

function rejectionText<T>(schema: Schema<T>, json: unknown): string {
  const value = fromJson(schema, json);
  return isRejection(value) ? `${value}` : "taken";
}

describe("JSON", () => {
  test("W-12 toJson writes u64 as digits, bytes as hex and ids as bech32m, and omits absent values", () => {
    expect(toJson(lot, LOT)).toEqual(LOT_JSON);
    expect(toJson(action, { kind: "split", of: LOT, into: [3n] })).toEqual({
      kind: "split",
      of: LOT_JSON,
      into: ["3"],
    });
    expect(toJson(action, { kind: "close" })).toEqual({ kind: "close" });
  });

  test("W-12 fromJson restores the value and treats null as absent", () => {
    expect(fromJson(lot, LOT_JSON)).toEqual(LOT);
    expect(fromJson(lot, { ...LOT_JSON, note: null })).toEqual(LOT);
    expect(fromJson(action, { kind: "split", of: LOT_JSON, into: ["3"] })).toEqual({
      kind: "split",
      of: LOT,
      into: [3n],
    });
  });

  test.each([
    [{ ...LOT_JSON, left: "5" }, "JSON_TYPE path=.left want=a number"],
    [{ ...LOT_JSON, left: 1_001 }, "CODEC_RANGE"],
    [{ ...LOT_JSON, left: 1.5 }, "CODEC"],
    [{ ...LOT_JSON, lefd: 5 }, "JSON_UNKNOWN_FIELD path=.lefd"],
    [{ ...LOT_JSON, seal: "0g" }, "JSON_TEXT path=.seal want=hexadecimal"],
    [{ ...LOT_JSON, seal: "010203" }, "CODEC_LENGTH"],
    [
      { ...LOT_JSON, id: idToText("acct", toId("acct", ID)) },
      "JSON_TEXT path=.id want=an id that begins with lot1",
    ],
    [{ ...LOT_JSON, until: 1_790_000_000 }, "JSON_TYPE path=.until want=decimal digits"],
    [{ ...LOT_JSON, until: "007" }, "JSON_TYPE path=.until"],
    [{ ...LOT_JSON, until: "99999999999999999999" }, "CODEC"],
    [{ ...LOT_JSON, isOpen: 1 }, "JSON_TYPE path=.isOpen"],
    [{ ...LOT_JSON, parts: [1, "2"] }, "JSON_TYPE path=.parts[1]"],
    [{ ...LOT_JSON, parts: [1, 2, 3, 4] }, "CODEC_LENGTH path=.parts"],
    [{ ...LOT_JSON, note: 3 }, "JSON_TYPE path=.note"],
    [[], "JSON_TYPE path=. want=an object"],
    [null, "JSON_TYPE path=. want=an object"],
    [JSON.parse('{"__proto__": {"left": 1}}'), "JSON_UNKNOWN_FIELD path=.__proto__"],
  ])("W-12 %j is rejected: %s", (json, message) => {
    expect(rejectionText(lot, json)).toContain(message);
  });

  test("W-12 an unknown or inherited kind is rejected", () => {
    for (const kind of ["merge", "constructor", 1, undefined]) {
      expect(rejectionText(action, { kind })).toContain("CODEC_UNKNOWN_KIND path=.kind");
    }
    expect(rejectionText(action, { kind: "split", of: { ...LOT_JSON, left: null }, into: ["1"] })).toContain(
      "path=.of.left",
    );
  });

  test("W-12 every valid value round-trips through JSON text", async () => {
    const anyLot = fc.record({
      id: fc.uint8Array({ minLength: 20, maxLength: 20 }).map((bytes) => toId("lot", bytes)),
      left: fc.integer({ min: 0, max: 1_000 }),
      note: fc.option(fc.string({ maxLength: 2 }), { nil: undefined }),
      seal: fc.uint8Array({ minLength: 2, maxLength: 2 }),
      until: fc.bigInt({ min: 0n, max: 2n ** 64n - 1n }).map((it) => Nanos.of(it)),
      isOpen: fc.boolean(),
      parts: fc.array(fc.integer({ min: 1, max: 9 }), { maxLength: 3 }),
    });
    await fc.assert(
      fc.property(anyLot, (value) => {
        const json: unknown = JSON.parse(JSON.stringify(toJson(lot, value)));
        expect(fromJson(lot, json)).toEqual(value);
      }),
    );
  });
});
