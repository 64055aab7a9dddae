import { bytesSource } from "@touchmark/client/files";
import { utf8ToBytes } from "@touchmark/core";
import { parser, type Target } from "../../../test/support/fuzz/target.ts";
import { STOCK_SHEET, workbook } from "../../../test/support/workbook.ts";
import { BILLS } from "../src/bills.ts";
import type { Layout } from "../src/reading/mapping.ts";
import { readRows } from "../src/reading/read-rows.ts";
import { checkEach } from "../src/reading/row.ts";

const LAYOUT: Layout = { kind: "stock", required: ["part"], optional: ["quantity", "expires"] };
const TABLE = `id,part,quantity,expires\n1,"[A], b",1.5 kg,31.01.2027\n2,${"a".repeat(60)}!,1 000,2027-01-31\n`;
const MAPPING = `stock:
  joins:
    j1: { file: a.csv, from: id }
  fields:
    part: { from: j1.part | part, extract: '[*]', values: { A: B } }
`;

async function readImport(bytes: Uint8Array, text: string) {
  const source = { file: { name: "a.csv", source: bytesSource(bytes) }, mapping: { name: "a.yaml", text } };
  const { rows } = await readRows(LAYOUT, source);
  return await checkEach(rows, (it) => [it.amount("quantity"), it.date("expires", "end")]);
}

export const IMPORTER_TARGETS: readonly Target[] = [
  parser("import-table", [TABLE], (_, bytes) => readImport(bytes, MAPPING)),
  parser("import-workbook", [workbook(STOCK_SHEET)], (_, bytes) => readImport(bytes, "")),
  parser("import-sheet", [STOCK_SHEET], (text) => readImport(workbook(text), "")),
  parser(
    "import-bill",
    ["Level,Part,Qty\n0,T,\n1,S,2x\n2,A,3 m\n", "Ref,Value,Footprint\nR1-R3,1k,F\n"],
    (_, bytes) => readRows(BILLS, { file: { name: "a.csv", source: bytesSource(bytes) } }),
  ),
  parser("import-mapping", [MAPPING], (text) => readImport(utf8ToBytes(TABLE), text), [
    MAPPING.replace("[*]", "^(a+)*$"),
  ]),
];
