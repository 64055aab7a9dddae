import { bytesSource } from "@touchmark/client/files";
import { measurementIn, parseMeasurement, partUnitOf } from "@touchmark/client/text";
import { expect, test } from "vitest";
import { STOCK_SHEET, workbook } from "../../../test/support/workbook.ts";
import { BILLS } from "../src/bills.ts";
import type { Layout, Source } from "../src/reading/mapping.ts";
import { readRows } from "../src/reading/read-rows.ts";
import { refusedRowsCsv } from "../src/reading/refused-rows.ts";
import { STOCK } from "../src/stock.ts";

const TOP = { defaults: ["part=TOP"] };
const VALUES = { defaults: ["valueAsNumber=yes"] };

/** Describes the questions, or else the rows. */
async function read(
  layout: Layout,
  content: string | Uint8Array,
  options: Partial<Source> = {},
  hasNoBatches = true,
) {
  const file = { name: "out/lamp-bom.csv", source: bytesSource(Buffer.from(content)) };
  const columns = [...(layout === STOCK && hasNoBatches ? ["batch=-"] : []), ...(options.columns ?? [])];
  const { rows, questions } = await readRows(layout, { file, ...options, columns }, new Date("2027-01-01"));
  if (questions.length > 0) return questions.map((it) => `${it.subject ?? it.option}?`).join(" ");
  const lines = rows.map(
    (row) =>
      row.problem?.reason ??
      [
        row.raw("part"),
        row.raw("component"),
        row.amount("quantity").trim(),
        row.has("per") && `per ${row.amount("per", "perUnit").trim()}`,
        row.has("bestBefore") && row.day("bestBefore"),
      ]
        .filter(Boolean)
        .join(":"),
  );
  return lines.join(", ");
}

test.each<[string, string, string, Partial<Source>?]>([
  [
    "KiCad 8",
    'Reference,Value,Footprint,Qty,DNP\n"R1,R2",10k,R:R_0402,2,\nR3,22k,R:R_0805,1,\nR4,10k,R:R_0805,1,DNP',
    "lamp:10k:2 pcs, lamp:22k:1 pcs",
    VALUES,
  ],
  [
    "KiCad with two tables",
    "Source:,a.sch\nIndividual Components:\nItem,Qty,Reference(s),Value,Footprint\n,,R1,1k,F\nCollated Components:\nItem,Qty,Reference(s),Value,Footprint\n1,1,R1,1k,F",
    "lamp:1k:1 pcs",
    VALUES,
  ],
  [
    "KiCad's board editor",
    'Id;Designator;Package;Quantity;Designation;Supplier and ref;\n1;"C1,C2";C_0603;2;1u;;;',
    "lamp:1u:2 pcs",
    VALUES,
  ],
  [
    "a board without quantities",
    'Comment,Designator,Footprint,LCSC Part #\n100,"R1-R3, R9",0402,TBD\n100,C1,0402,C15\nComponent Count:,5',
    "lamp:100:4 pcs, lamp:C15:1 pcs",
    VALUES,
  ],
  [
    "Odoo",
    "Product,Quantity,Unit of Measure,BoM Lines/Component,BoM Lines/Quantity,BoM Lines/Product Unit of Measure\n[T] Table,2,Units,[L] Leg,8,Pc(s)\n,,,Glue,0.5,fl oz (US)",
    "T:L:8 pcs:per 2 pcs, T:Glue:0.5 flozUS:per 2 pcs",
  ],
  [
    "Odoo with a filter",
    "product_tmpl_id,code,bom_line_ids/product_id,bom_line_ids/product_qty\nT,old,A,1\n,,B,1\nT,new,A,2\n,,B,3",
    "T:A:2, T:B:3",
    { where: ["code=new"] },
  ],
  [
    "ERPNext",
    "ID,Item,Is Default,Quantity,Item Code (Items),Qty (Items),UOM (Items)\nB1,T,0,1,A,1,Nos\n,,,,B,1,Nos\nB2,T,1,5,A,2,Kg",
    "T:A:2 kg:per 5",
  ],
  [
    "ERPNext's template",
    "Data Import Template\nDocType:,BOM,,~,BOM Item,items,\nColumn Name:,item,quantity,~,item_code,qty,uom\nStart entering data below this line\n,T,1,,A,3,Meter",
    "T:A:3 m:per 1",
  ],
  [
    "InvenTree 0.x",
    "level,parent_part_ipn,parent_part_name,part_id,part_ipn,part_name,quantity\n1,,T,7,S,Sub,2\n2,S,Sub,8,,Pin,4",
    "T:S:2, S:Pin:4",
  ],
  [
    "InvenTree 1.x",
    "Assembly,Component,Quantity,Component.Ipn,Component.Name,BOM Level,Total Quantity\n1,7,2,S,Sub,1,2\n7,8,4,,Pin,2,8",
    "TOP:S:2, S:Pin:4",
    TOP,
  ],
  [
    "a database without headers",
    ["1,,7,D,,EA ,0,1.00,D", "2,7,8,D,D,EA ,1,1.00,D", "3,7,9,D,,OZ ,1,8.00,D"]
      .join("\n")
      .replaceAll("D", "2020-01-01 00:00:00"),
    "7:9:8 oz",
  ],
  [
    "a hand-made list",
    "My lamp\n\nItem,Size,Qty,Price\nFasteners\nScrew,M3,4x,1\nNut,M4,x2\nWire,,2 feet\n,Total,6,9",
    "TOP:Screw:4 pcs, TOP:Nut:2 pcs, TOP:Wire:2 ft",
    TOP,
  ],
  [
    "Odoo with custom codes",
    "Product Group Code,BoM Lines/Product/Group Code,BoM Lines/Quantity\nT,A,1\n,B,2\nU,A,3",
    "T:A:1, T:B:2, U:A:3",
  ],
  ["a list of materials", "Product,Material,Qty\nP,A,1\nP,B,1\nQ,A,2", "P:A:1, P:B:1, Q:A:2"],
  ["abbreviated headers", "Assy PN,PN,QTY\nT,A,2", "T:A:2"],
  [
    "a board with logos",
    "Designator;Footprint;Quantity;Value\n,,;;3;\nR1;F;1;1k\nR2;F;1;2k",
    "lamp:1k:1 pcs, lamp:2k:1 pcs",
    VALUES,
  ],
  ["Altium", "Designator,MPN,Quantity,Fitted\nR1,A,1,Fitted\nR2,A,1,Not Fitted", "lamp:A:1 pcs"],
  ["a list with remarks", "Parent,Part No,Qty,Notes\nT,A,1,\nT,B,1,Do not fit", "T:A:1"],
  [
    "a recipe",
    "Parent,Part No,Qty/100 kg,Unit\nT,A,5,l",
    "T:A:5 l:per 100 kg",
    { columns: ["quantity=Qty/100 kg"] },
  ],
  [
    "a recipe read by position",
    "Parent,Part No,Qty per 100\nT,A,5",
    "T:A:5:per 100",
    { columns: ["quantity=3"] },
  ],
  [
    "lines without an end",
    "Parent,Part No,Qty,Valid to\nT,A,1,1753-01-01\nT,B,1,31.12.99\nT,C,1,2020-01-01",
    "T:A:1, T:B:1",
  ],
  ["levels with lengths", "Level,Part,Qty,Unit\n0,T,,\n1,S,2,pcs\n2,A,5,m", "basis?"],
  ["a list without a product", "Part,Qty\nA,1", "part?"],
  ["a list with two quantities", "Part,Qty,Qty needed\nA,100,4", "quantity?"],
  [
    "an outline that repeats an assembly",
    "ITEM NO.,PART NUMBER,QTY.\n1,S,2\n1.1,A,3\n2,U,1\n2.1,S,1\n2.1.1,A,3",
    "TOP:S:2, S:A:3, TOP:U:1, U:S:1",
    TOP,
  ],
  ["an indented list", "Name,Qty\nT,1\n  S,1\n    A,3\n  B,2", "T:S:1, S:A:3, T:B:2"],
  ["levels that could have totals", "Level,Part,Qty\n0,T,\n1,S,2\n2,A,8", "basis?"],
  [
    "levels with totals",
    "Level,Part,Qty\n0,T,\n1,S,2\n2,A,8",
    "T:S:2, S:A:8:per 2",
    { defaults: ["basis=total"] },
  ],
])("the bill of %s is read, or leads to a question", async (_, content, expected, options) => {
  expect(await read(BILLS, content, options)).toBe(expected);
});

test.each<[string, string, Partial<Source>?]>([
  [
    "Artikel-Nr.;Bestand;ME;MHD\nA;1.250;Stk.;01.02.28\nB;0,5;KGM;31.01.28",
    "A:1250 pcs:2028-02-01, B:0.5 kg:2028-01-31",
  ],
  ["SKU,Qty,Unit,Expiry\nA,1.250,MT,01/02/2028", "decimal? dates? MT?"],
  ["SKU,Qty,Unit,Expiry\nA,2,MT,3-Mar-28", "A:2 t:2028-03-03", { units: ["MT=tonne"] }],
  ["SKU,Qty (kg)\nA,2", "A:2 kg", { defaults: ["unit=pcs"] }],
  [
    "SKU,current_inventory_kg,safety_stock_kg\nA,2,1",
    "A:2 kg",
    { otherQuantities: ["safety_stock_kg=skip"] },
  ],
  ["SKU,Qty (fl oz)\nA,2", "A:2 floz"],
  ["SKU,qty_sq_ft\nA,2", "A:2 ft2"],
  ["SKU,Stock ($),Qty\nA,90,2", "A:2"],
  ["SKU,Count,Total stock\nA,2,200", "quantity?"],
  ["SKU,Available,Reserved\nA,2,3", "quantity?"],
  [
    "SKU,Available,Reserved,On hand\nA,2,3,5",
    "A:5",
    { otherQuantities: ["Available=skip", "Reserved=skip"] },
  ],
  ["SKU,Location,Qty\nA,Shipping,2\nA,Total,2\nA Total,,2\nTotal Oil,,1", "A:2, Total Oil:1"],
  ["SKU,Qty\nA,2\nB,3\n,5", "A:2, B:3"],
  ["SKU,Qty\n,5\nA,2\nB,3", "A:2, B:3"],
  ["SKU;Qty\nA;1.000,1\nB;0,2\nGesamtergebnis;1.000,3", "A:1000.1, B:0.2"],
  ["SKU,Qty\nA,7\nB,3\nC,-4\nTotale complessivo,6", "A:7, B:3", { where: ["Qty>0"] }],
  ["SKU,Qty\nA,2\nB,3\nC,5", "A:2, B:3, C:5"],
  ["SKU,Qty\nA,2\nB,3\n,6", "A:2, B:3, 6"],
  ["SKU,Qty\nA,2\nTotal Oil,2", "A:2, Total Oil:2"],
  ["Product,Quantity\n[A] Bolt (2),5\n[A] Bolt,2\n[A] Bolt,3", "A:2, A:3"],
  ["SKU,Date,Qty\nA,2026-01-01,2\nA,2026-02-01,3", "A:3", { where: ["Date=2026-02-01"] }],
  ["SKU,Qty,Units per case\nA,3,12", "packSize?"],
  ["SKU,Qty,Pack size\nA,3,12", "A:3", { columns: ["packSize=-"] }],
  ["SKU;Qty;Pack size (kg)\nA;3;0,375", "A:1.125 kg", { columns: ["packSize=3"] }],
  [
    "SKU,Qty,Pack size,Unit\nA,3,12,box\nB,2,25 kg,bags\nC,7,10,pcs",
    "A:36 pcs, B:50 kg, C:7 pcs",
    { columns: ["packSize=3"] },
  ],
  ["SKU,Qty,Sold by\nA,2,box", "unit?"],
  ["SKU,Qty,Qty,\nA,2,3,", "quantity?"],
  [
    "ProductID,ProductName,QuantityPerUnit,UnitsInStock,UnitsOnOrder\n1,Tea,10 boxes,39,5",
    "1:39",
    { otherQuantities: ["UnitsOnOrder=skip"] },
  ],
  ["A-1,5,kg\nA-2,6,pcs", "part? quantity?"],
  ["A-1,5,kg\nA-2,6,pcs", "A-1:5 kg", { columns: ["part=1", "quantity=2"], where: ["2<6"] }],
])("the stock list %j is read as %j", async (content, expected, options) => {
  expect(await read(STOCK, content, options)).toBe(expected);
});

const SPREAD = "SKU,Qty,Blocked,Milano,Unit\nA,332,199000,668,pcs\nB,,2.5,,kg";

test.each<[string, string, Partial<Source>?]>([
  [SPREAD, "Blocked? Milano?"],
  [SPREAD, "Milano?", { otherQuantities: ["Blocked=skip"] }],
  [
    SPREAD,
    "A:332 pcs, A:199000 pcs, A:668 pcs, B:0 kg, B:2.5 kg, B:0 kg",
    { otherQuantities: ["Blocked=quarantine", "Milano=add"] },
  ],
  ["SKU,Qty,Blocked\nA,1,0", "A:1"],
  [`SKU,Qty,Blocked\n${"A,1,0\n".repeat(3_000)}B,1,7`, "Blocked?"],
  ["SKU,Qty,Blocked qty\nA,1,none\nB,1,none\nC,1,7", "Blocked qty?"],
  ['SKU,Qty,Blocked\nA,1,"199,668"', "decimal?"],
  ["SKU,Qty,Fassung\nA,1.250,1.2", "decimal?"],
  ["SKU,Qty,Warehouse\nA,1,70", "Warehouse?"],
  ["SKU,Qty,Spare\nA,1,7\nB,,2", "Spare?", { columns: ["quantity=Qty|Spare"] }],
  ["SKU,Qty,Yard (t)\nA,5 kg,2", "A:5 kg, A:2 t", { otherQuantities: ["Yard (t)=add"] }],
  ["SKU,Qty,Unit cost,SupplierID,EAN,Bin,Lead time,Gehäuse\nA,1,2.50,7,4006381333931,12,14,0603", "A:1"],
])(
  "the other numbers of stock list %# are imported, or lead to a question",
  async (content, expected, options) => {
    expect(await read(STOCK, content, options)).toBe(expected);
  },
);

test("the totals that are left out cover skipped columns and skipped rows, but no row of totals", async () => {
  const content = `${SPREAD}\nC,-4,5 or 6,1,pcs\nD,10,,,pcs\nTotal,338,199002.5,669,`;
  const { leftOut } = await readRows(STOCK, {
    file: { name: "stock.csv", source: bytesSource(Buffer.from(content)) },
    columns: ["batch=-"],
    where: ["SKU=A|B"],
    otherQuantities: ["Blocked=skip", "Milano=add"],
  });
  expect(await leftOut()).toEqual([
    { column: "Qty", rows: 2, totalText: "-4 pcs, 10 pcs" },
    { column: "Blocked", rows: 3, totalText: "199,000 pcs, 2.5 kg, 1 unreadable value" },
    { column: "Milano", rows: 1, totalText: "1 pcs" },
  ]);
});

test.each(["Blocked=keep", "Blokced=add", "SKU=add"])("the answer %s is rejected", async (answer) => {
  await expect(read(STOCK, SPREAD, { otherQuantities: [answer] })).rejects.toThrow(answer.split("=")[0]);
});

const SCREWS = "Item,Size,Qty\nScrew,M3,4\nScrew,M4,2\nNut,M3,1";
const BOARD = "Reference,Value,Footprint,MPN\nR1,100,0402,\nC1,100,0402,\nU1,NE555,SO8,NE555D";

test.each<[string, string[], RegExp]>([
  [SCREWS, [], /^sameName\?$/],
  [SCREWS, ["sameName=merge"], /^TOP:Screw:4, TOP:Screw:2, TOP:Nut:1$/],
  [SCREWS, ["sameName=refuse"], /^("Screw" names different parts.*){2}, TOP:Nut:1$/],
  [BOARD, [], /^valueAsNumber\?$/],
  [BOARD, ["valueAsNumber=yes"], /^sameName\?$/],
  [BOARD, ["valueAsNumber=no"], /^(the row has no part number.*){2}, TOP:NE555D:1 pcs$/],
])("no part number is built for %j with the answers %j", async (content, answers, expected) => {
  expect(await read(BILLS, content, { defaults: ["part=TOP", ...answers] })).toMatch(expected);
});

const CUT_LIST = "Part,Qty,Length,Unit\nRail,4,8,ft\nRail,2,3,ft\nNail,9,,ea";

test.each<[string, string, Partial<Source>?]>([
  [CUT_LIST, "columns?"],
  [CUT_LIST, "TOP:Rail:32 ft, TOP:Rail:6 ft, TOP:Nail:9 pcs", { columns: ["length=Length"] }],
  [CUT_LIST, "sameName?", { columns: ["length=-"] }],
  [CUT_LIST.replace("Length", "Dlugosc"), "columns?"],
  ["Part,Qty,Corte\nA,4,300 mm", "columns?"],
  ["Part,Qty,Corte\nA,4,8'", "TOP:A:32 ft", { columns: ["length=Corte"] }],
  ["Part,Qty,Corte\nA,4,28 1/8 in", "TOP:A:112.5 in", { columns: ["length=Corte"] }],
  ["Código,Descripción,Qty\nBICI,Bici,1\nTUBO,Tubo,2", "component?"],
  ["WBS,Part,Qty\n1.1,S,1\n1.1.1,A,3\n1.2,B,1", "level?"],
  ["Part,Qty,Impresso\nA,1,0\nB,1,1\nC,1,1\nD,1,0", "TOP:A:1, TOP:B:1, TOP:C:1, TOP:D:1"],
  ["Part,Qty,Lunghezza (cm)\nA,4,30", "columns?"],
  ["Part No,Qty,Pituus\nA,4,300\nA,2,250", "columns?"],
  ["Part,Qty,Length\nA,4,30", "Length?", { columns: ["length=Length"] }],
  ["Part,Qty,Length\nA,4,30", "TOP:A:120 cm", { columns: ["length=Length"], units: ["Length=cm"] }],
  ["Part,Qty,Unit,Length\nA,4,kg,3 m\nB,1,pcs,2 m", "TOP:A:4 kg, TOP:B:2 m", { columns: ["length=Length"] }],
  ["Part,Qty,Unit,Preço,Width (mm)\nA,4,m,2.50,8\nB,1,pcs,3.10,9", "TOP:A:4 m, TOP:B:1 pcs"],
  ["Linha,Part No,Qty\n10,A,4\n20,B,1\n30,A,2", "TOP:A:4, TOP:B:1, TOP:A:2"],
  ["Hierarquia,Part,Qty\n1,S,1\n1.1,A,3\n2,B,1", "level?"],
  ["WBS;Part;Qty\n1;S;1\n1,1;A;3\n2;B;1", "TOP:S:1, S:A:3, TOP:B:1", { columns: ["level=WBS"] }],
  ["层级,Part,Qty\n1,S,1\n2,A,3\n2,B,1", "level?"],
  ["Poziom,Part,Qty\n0,T,1\n1,A,3\n1,B,1", "level?"],
  ["Part,Qty,Custo\nA,1,1\nB,1,1.5\nC,1,2.1", "TOP:A:1, TOP:B:1, TOP:C:1"],
  ["Parent,Linha,Part No,Qty\nT,1,A,1\nT,2,B,1\nU,1,A,1", "T:A:1, T:B:1, U:A:1"],
])("an unused column of the bill %j leads to %j", async (content, expected, options) => {
  expect(await read(BILLS, content, { ...TOP, ...options })).toBe(expected);
});

test("a bill that names only the top product in each line keeps its levels", async () => {
  const bill = "Level,Parent,Part No,Qty\n0,,T,1\n1,T,S,1\n2,T,A,3";
  expect(await read(BILLS, bill)).toBe("T:S:1, S:A:3");
});

test.each([
  ["SKU,Qty\nA,2", "batch?"],
  ["SKU,Qty,batch\nA,2,", "batch?"],
  ["SKU,Qty,Lote,Validade\nA,2,L23,31/12/2028", "batch? bestBefore?"],
  ["SKU,Qty,Batch,Entrada\nA,2,L23,31/12/2026\nB,1,,", "A:2, B:1"],
  ["SKU,Qty,Serial\nA,1,S1", "A:1"],
  ["SKU,Qty,Serial,Lote\nA,1,S1,L23", "batch?"],
])("the batches of the stock list %j lead to %j", async (content, expected) => {
  expect(await read(STOCK, content, {}, false)).toBe(expected);
});

test.each([
  ["several dates", STOCK, "SKU,Snapshot date,Qty\nA,2026-01-01,2\nA,2026-02-01,3"],
  ["several dates", BILLS, "Parent,Part No,Qty,Valid from\nT,A,2,2025-01-01\nT,A,3,2026-01-01"],
  ["percentages", BILLS, "Parent,Part No,Qty %,Unit\nT,A,40,kg"],
  ["no result", STOCK, "SKU,Qty\n#N/A,2"],
  ["no result", STOCK, workbook(STOCK_SHEET.replace("<v>1.1250000000000002</v>", ""))],
])("a row that would give a wrong quantity is refused with %j", async (reason, layout, content) => {
  expect(await read(layout, content)).toContain(reason);
});

test("a part number without a quantity is not taken for a title", async () => {
  await expect(read(BILLS, "Part No,Qty,Unit\nA-1,2,pcs\nA-2,,", TOP)).rejects.toThrow("missing");
});

test("a cell's format can have a unit of two words", async () => {
  expect(await read(STOCK, workbook(STOCK_SHEET.replace('s="3"', 's="4"')))).toContain("0.025 floz");
});

test("a workbook's refused rows keep their quantities under a decimal comma", async () => {
  const file = { name: "stock.xlsx", source: bytesSource(workbook(STOCK_SHEET)) };
  const reading = await readRows(STOCK, { file, decimal: "comma", columns: ["batch=-"] });
  expect(await read(STOCK, refusedRowsCsv(reading, reading.rows), { decimal: "comma" })).toContain(":1.125:");
});

test("a workbook keeps its dates, leading zeros and numbers under either decimal mark", async () => {
  const file = workbook(STOCK_SHEET, STOCK_SHEET);
  expect(await read(STOCK, file)).toBe("sheet?");
  expect(await read(STOCK, file, { sheet: "S1", decimal: "comma" })).toBe(
    "00042:1.125:2027-02-01, 007:0.025 yd",
  );
});

test.each([
  ["zip bomb", () => workbook(" ".repeat(17 * 2 ** 20))],
  ["columns", () => workbook('<row><c r="ZZZ1"><v>1</v></c></row>')],
  ["two values", () => workbook('<row><c r="A1"><v>1</v></c><c r="A1"><v>9</v></c></row>')],
  ["old XLS format", () => Buffer.from("d0cf11e0", "hex")],
])("a workbook is rejected with %j", async (message, content) => {
  await expect(read(STOCK, content())).rejects.toThrow(message);
});

test("imperial units and dozens convert exactly, or not at all", () => {
  const convert = (text: string, unit: string) => measurementIn(parseMeasurement(text), partUnitOf(unit));
  expect([
    convert("2 ft", "m"),
    convert("8 oz", "lb"),
    convert("1.5 dozen", "pcs"),
    convert("3", "oz"),
  ]).toEqual([609_600, 500_000, 18, 3_000_000]);
  expect(() => convert("1 lb", "kg")).toThrow("smallest step");
  expect(() => convert("1 oz", "l")).toThrow("expected the unit");
});

test("a workbook's hidden rows are imported or skipped as the user answers", async () => {
  const file = workbook(STOCK_SHEET.replace("<row>", '<row hidden="1">'));
  expect(await read(STOCK, file)).toBe("hiddenRows?");
  expect(await read(STOCK, file, { defaults: ["hiddenRows=skip"] })).toBe("007:0.025 yd");
  expect(await read(STOCK, file, { defaults: ["hiddenRows=import"] })).toContain("00042");
});

test("InvenTree's database IDs become part numbers only if the user names their column", async () => {
  const stock = "id,part,quantity,belongs_to\n1,77,5,";
  await expect(read(STOCK, stock)).rejects.toThrow("database IDs");
  await expect(read(BILLS, "id,part,sub_part,quantity\n1,77,78,5")).rejects.toThrow("database IDs");
  await expect(read(BILLS, "Assembly,Component.Ipn,Quantity\n1,A,1\n2,B,1")).rejects.toThrow("2 assemblies");
  expect(await read(STOCK, stock, { columns: ["part=part"] })).toBe("77:5");
});
