import { bytesSource } from "@touchmark/client/files";
import { parseCsv } from "@touchmark/tasks/internal";
import { expect, test } from "vitest";
import type { Layout, Source } from "../src/reading/mapping.ts";
import { plainDate, plainNumber } from "../src/reading/notation.ts";
import { readRows } from "../src/reading/read-rows.ts";

const LAYOUT: Layout = { kind: "stock", required: ["part"], optional: ["unit"] };

function fileOf(content: string | Uint8Array, name = "stock.csv") {
  return { name, source: bytesSource(Buffer.from(content)) };
}

async function read(content: string | Uint8Array, options: Partial<Source> = {}) {
  const { rows } = await readRows(LAYOUT, { file: fileOf(content), ...options });
  return rows.map((it) => it.problem ?? [it.raw("part"), it.raw("unit")]);
}

test.each([
  ["UTF-8 with a byte order mark", '\uFEFF"Part",Unit\r\n"Öl, 5€",l\r\n'],
  ["Windows-1252 with semicolons", Buffer.from("part;unit\n\xd6l, 5\x80;l\n;\n", "latin1")],
  ["UTF-16LE with tabs", Buffer.from("\uFEFFpart\tunit\nÖl, 5€\tl", "utf16le")],
  ["UTF-16BE", Buffer.from("\uFEFFpart|unit\nÖl, 5€|l", "utf16le").swap16()],
  ["Excel's notation for a separator", "sep=:\npart:unit\nÖl, 5€:l"],
])("a file in %s is read", async (_, content) => {
  expect(await read(content)).toEqual([["Öl, 5€", "l"]]);
});

test("a row with an extra cell is reported under its number in a spreadsheet", async () => {
  expect(await read('Stock; all\npart,unit\n"two\nlines",m\n\n1/4" bolt,\nA,1,5', { headerRow: 2 })).toEqual([
    ["two lines", "m"],
    ['1/4" bolt', ""],
    { row: 6, column: "", reason: "the row has 3 cells, but the header has 2" },
  ]);
});

test.each([
  ["", "is empty"],
  ["PK\x03\x04\0\0", "is not a ZIP archive"],
  ["ab\0", "is not a text file"],

  ['part\nA\n"B', "row 3"],
])("the file %j is rejected", async (content, message) => {
  await expect(read(content)).rejects.toThrow(message);
});

test("a mapping joins a file, falls back to another column and maps values", async () => {
  const text = `stock:
    joins: { item: { file: items.csv, from: item } }
    fields:
      part: { from: item.code | item.name, extract: '<*>' }
      unit: { values: { ST: pcs, none: "" }, default: kg }`;
  const options = {
    mapping: { name: "map.yaml", text },
    related: [fileOf("id,code,name\n1,A,Axle\n2,,<B> Bolt\n3,C,\n3,D,", "export/items.csv")],
  };
  expect(await read("item,unit\n1,ST\n2,none\n3,\n4,", options)).toEqual([
    ["A", "pcs"],
    ["B", "kg"],
    { row: 4, column: "item", reason: 'export/items.csv has 2 rows whose id is "3"' },
    { row: 5, column: "item", reason: 'export/items.csv has 0 rows whose id is "4"' },
  ]);
  const mapping = { name: "map.yaml", text: text.replace("unit:", "unti:") };
  await expect(read("item\n1", { ...options, mapping })).rejects.toThrow(
    "map.yaml:5: stock.fields.unti: unknown key",
  );
});

test("a number is read only if it has one meaning", () => {
  const texts = ["100", "0", "0,125", "440.00000", "1.234,5", "1,234,567", "1 000", ".5"];
  expect(texts.map((it) => plainNumber(it, {}))).toEqual([
    "100",
    "0",
    "0.125",
    "440",
    "1234.5",
    "1234567",
    "1000",
    "0.5",
  ]);
  expect(() => plainNumber("1.250", {})).toThrow("can mean 1.25 or 1250");
  expect(plainNumber("1.250", { decimal: "comma" })).toBe("1250");
  for (const text of ["", "-1", "1E+05", "1,5"])
    expect(() => plainNumber(text, { decimal: "point" })).toThrow("expected a number");
});

test("a date is read only if it has one meaning", () => {
  for (const text of [
    "2027-01-31 08:00:00",
    "20270131",
    "31.01.2027",
    "1/31/2027",
    "Jan  31  2027  8:00AM",
    "2027-01-31  08:00",
  ])
    expect(plainDate(text, {})).toBe("2027-01-31");
  expect(() => plainDate("01/02/2027", {})).toThrow("can mean 2027-02-01 or 2027-01-02");
  expect(plainDate("01/02/2027", { dates: "month-first" })).toBe("2027-01-02");
  for (const text of ["2027-02-30", "27-01-31", "46000"])
    expect(() => plainDate(text, {})).toThrow("expected a date");
});

test.each([
  ["lines", `part${"\nA".repeat(250_001)}`, {}],
  ["cells", `part,unit\n${",".repeat(10_000_001)}`, {}],
  ["columns", "part\nA", { columns: [`part=part${"|part".repeat(16)}`] }],
])("an import with too many %s is rejected", async (noun, content, options) => {
  await expect(read(content, options).then(() => "accepted")).rejects.toThrow(
    new RegExp(`more than \\d+ ${noun}`),
  );
});

test("a long header or cell is shortened, because every row can repeat the work on it", async () => {
  const long = "a".repeat(10_000);
  const { table, rows } = await readRows(LAYOUT, { file: fileOf(`part,unit,${long}\n${long},m,\n`) });
  expect([table.header[2]?.length, rows[0]?.raw("part").length]).toEqual([256, 2_049]);
  expect(() => rows[0]?.text("part")).toThrow("more than 2048 bytes");
});

test("other work runs between the rows of a large file, and no character is split", async () => {
  const part = "a😀".repeat(20_000);
  const order: string[] = [];
  const cast = (cell: string) => {
    order.push("row");
    setImmediate(() => order.push("other"));
    return cell;
  };
  expect(await parseCsv(`part\n${part}`, { cast })).toMatchObject([{ cells: ["part"] }, { cells: [part] }]);
  expect(order.slice(0, 3)).toEqual(["row", "other", "row"]);
});
