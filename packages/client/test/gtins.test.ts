import { encode, toId } from "@touchmark/core";
import {
  companyPrefixes,
  gtinLots,
  gtinUnits,
  type Keyspace,
  lotGtins,
  MemoryStore,
  storeKey,
  unitGtins,
  viewOf,
} from "@touchmark/state";
import { expect, test } from "vitest";
import { findLotByGtin, findUnitByGtin, type GtinSource } from "../src/light/gtins.ts";
import { parseGtin, parseGtinReference, serialAfter } from "../src/text/gtin-text.ts";

const bytesOf = (byte: number) => new Uint8Array(20).fill(byte);
const [brand, other] = [toId("acct", bytesOf(1)), toId("acct", bytesOf(2))];
const [unit, lot] = [toId("unit", bytesOf(3)), toId("lot", bytesOf(4))];
const [prefix, gtin] = ["9521234", "09521234000013"];

function labelledState() {
  const store = new MemoryStore();
  const put = <K, V>(space: Keyspace<K, V>, key: K, value: V) =>
    store.write([{ key: storeKey(space, key), value: encode(space.value, value) }]);
  put(companyPrefixes, prefix, { holder: brand, predecessors: [], registrar: other });
  put(gtinUnits, { gtin, serial: "1" }, unit);
  put(unitGtins, unit, { gtin, serial: "1", prefix, brand });
  put(gtinLots, { gtin, batch: "1" }, lot);
  put(lotGtins, lot, { gtin, batch: "1", prefix, brand });
  const source: GtinSource = { get: (space, key) => Promise.resolve(viewOf(store).get(space, key)) };
  const find = (digits = gtin, number = "1") =>
    Promise.all([
      findUnitByGtin(source, { gtin: digits, serial: number }),
      findLotByGtin(source, { gtin: digits, batch: number }),
    ]);
  return { put, find };
}

const NOTHING = [undefined, undefined];

test("a label resolves only while its brand holds the prefix or is a predecessor", async () => {
  const { put, find } = labelledState();
  expect(await find("9521234000013")).toEqual([unit, lot]);
  put(companyPrefixes, prefix, { holder: other, predecessors: [], registrar: other });
  expect(await find()).toEqual(NOTHING);
  put(companyPrefixes, prefix, { holder: other, predecessors: [brand], registrar: other });
  expect(await find()).toEqual([unit, lot]);
});

test("an index entry from before an item got another number does not resolve", async () => {
  const { put, find } = labelledState();
  put(unitGtins, unit, { gtin, serial: "2", prefix, brand });
  put(lotGtins, lot, { gtin, batch: "2", prefix, brand });
  expect(await find()).toEqual(NOTHING);
});

test("a malformed GTIN or number matches nothing", async () => {
  const { find } = labelledState();
  expect([await find("9521234000014"), await find(gtin, "a b")]).toEqual([NOTHING, NOTHING]);
});

test("GT-1 the error for a GTIN names a wrong check digit or length", () => {
  expect(() => parseGtin("9521234000014")).toThrow("has the check digit 4, expected 3");
  for (const text of ["", "95212340001", "952123400001x"])
    expect(() => parseGtin(text)).toThrow("is not a GTIN");
});

test("a name is a GTIN reference only if it starts with 12 to 14 digits and a slash", () => {
  expect(parseGtinReference("9521234000013/2027/03")).toEqual({ gtin, number: "2027/03" });
  expect(["20260131/2", "9521234000013", "HUB-1"].filter(parseGtinReference)).toEqual([]);
});

test("a series of serial numbers keeps its leading zeros, and needs a number to count from", () => {
  expect([serialAfter("A1-0099", 1), serialAfter("9", 2), serialAfter("X", 0)]).toEqual([
    "A1-0100",
    "11",
    "X",
  ]);
  expect(() => serialAfter("X", 1)).toThrow("does not end in a number");
});
