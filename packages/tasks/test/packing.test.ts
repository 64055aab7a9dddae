import { parseMeasurement } from "@touchmark/client/text";
import { must } from "@touchmark/core";
import { ssccOf } from "@touchmark/state";
import { expect, test } from "vitest";
import { differencesOf } from "../src/domains/purchasing/differences.ts";
import { type Goods, packByRows, packBySize, parsePackingFile } from "../src/domains/purchasing/packing.ts";
import { parseSscc } from "../src/domains/purchasing/sscc.ts";
import {
  checkPackingList,
  decodePackingList,
  encodePackingList,
  type Pallet,
  subtractContents,
} from "../src/shared/purchasing/packing-list.ts";

/** GS1's own example. */
const SSCC = "106141412345678908";
const code = (number: number) => ssccOf("095299990000000", number);
const range = (first: number, last = first) => ({ first, last });

const BULK: Goods = {
  description: "PIN@A",
  batch: "B2",
  batchId: undefined,
  positions: undefined,
  serials: { kind: "list", values: [] },
  quantity: 15,
  unit: "pcs",
};
const goods: readonly Goods[] = [
  {
    ...BULK,
    batch: "B1",
    quantity: 30,
    positions: [range(10, 39)],
    serials: { kind: "pattern", prefix: "SN-", start: 100, digits: 3, suffix: "" },
  },
  BULK,
];
const pallets: readonly Pallet[] = packBySize(goods, parseMeasurement("20"), parseMeasurement("10")).map(
  (it, pallet) => ({
    ...it,
    sscc: code(pallet * 10),
    cases: it.cases.map((box, at) => ({ ...box, sscc: code(pallet * 10 + at + 1) })),
  }),
);

test.each([
  SSCC,
  `00${SSCC}\r`,
  `]C100${SSCC}3712`,
  `]d210AB\x1d00${SSCC}`,
  "(00) 1 0614141 234567890 8 (37) 12",
  `https://id.example/a/00/${SSCC}?37=1`,
])("the scan %j yields its SSCC", (scan) => {
  expect(parseSscc(scan)).toBe(SSCC);
});

test("a wrong check digit and another kind of code are refused", () => {
  expect(() => parseSscc("106141412345678907")).toThrow("check digit");
  expect(() => parseSscc("(01)09521234000013")).toThrow("not an SSCC");
});

test("pallets are filled across batches, and survive encoding", () => {
  expect(
    decodePackingList(encodePackingList({ items: goods, pallets })).pallets.map((it) => it.contents),
  ).toEqual([
    [{ item: 0, quantity: 20, positions: [range(10, 29)] }],
    [
      { item: 0, quantity: 10, positions: [range(30, 39)] },
      { item: 1, quantity: 10 },
    ],
    [{ item: 1, quantity: 5 }],
  ]);
  expect(() => packBySize([{ ...BULK, quantity: 1e12 }], parseMeasurement("1"))).toThrow("at most 256");
});

test("a packing list that differs from its shipment is refused", () => {
  const first = must(pallets[0], "a pallet");
  const check = (change: Partial<Pallet>) => () =>
    checkPackingList(
      { items: goods, pallets: pallets.with(0, { ...first, ...change }) },
      { items: goods, ssccs: pallets.map((it) => it.sscc) },
    );
  expect(check({})).not.toThrow();
  expect(check({ sscc: SSCC })).toThrow("other pallets");
  expect(check({ cases: [first] })).toThrow("repeats");
  expect(check({ cases: [...first.cases, { ...first, sscc: SSCC }] })).toThrow("cases");
  expect(check({ contents: [{ item: 0, quantity: 19, positions: [range(10, 28)] }] })).toThrow("add up");
  expect(check({ contents: [{ item: 0, quantity: 20, positions: [range(11, 30)] }] })).toThrow("add up");
});

test.each([
  ["overlap", [[range(0, 1)], [range(1, 2)]]],
  ["are out of order", [[range(2), range(0)]]],
  ["are outside the whole", [[range(9, 10)]]],
])("pieces that %s cannot be subtracted", (_, sets) => {
  const parts = sets.map((positions) => ({ item: 0, quantity: 2, positions }));
  expect(subtractContents([{ item: 0, quantity: 10, positions: [range(0, 9)] }], parts)).toBeUndefined();
});

test("a packing file must cover exactly the goods, and its errors name the row", async () => {
  const pack = async (last: string) =>
    packByRows(
      goods,
      await parsePackingFile(
        `Pallet;Case;Part;Quantity;Serial\n${SSCC};C1;;;SN-120..SN-124\n${last}`,
        "a.csv",
      ),
    );
  expect(await pack("P2;;PIN;40,0;")).toMatchObject([
    { sscc: SSCC, cases: [{ contents: [{ positions: [range(20, 24)] }] }] },
    { sscc: "", contents: [{ positions: [range(10, 19), range(25, 39)] }, { quantity: 15 }] },
  ]);
  await expect(pack("P2;;PIN;39;")).rejects.toThrow("leaves out 1pcs of PIN@A, batch B2");
  for (const row of ["P2;;PIN;41;", "P2;;;;SN-124", "1,06E+17;;PIN;40;"])
    await expect(pack(row)).rejects.toThrow("row 3");
});

test("cases, serial numbers and quantities combine into one difference for each item", () => {
  const findings = { missing: [`${code(10)}/1=2`, code(2)], damaged: ["SN-130"], rejected: ["B2=all"] };
  expect(differencesOf({ goods, pallets }, findings)).toEqual([
    { item: 0, missing: 12, damaged: 1, rejected: 0, positions: [range(20, 32)] },
    { item: 1, missing: 0, damaged: 0, rejected: 15 },
  ]);
});

test.each([
  [[code(20), code(21)], "overlaps"],
  [[code(0), "SN-110"], "overlaps"],
  [["SN-109"], "not in this shipment"],
  [[`${code(20)}=6`], "more than"],
  [["PIN=1"], "several items"],
])("the differences %j are refused", (missing, message) => {
  expect(() => differencesOf({ goods, pallets }, { missing })).toThrow(message);
});
