/** All kinds of import, for a user interface that starts from a file. */
import type { FileInput } from "@touchmark/client/files";
import { must } from "@touchmark/core";
import type { TaskClient } from "../runtime/client.ts";
import type { AnyTask } from "../runtime/task.ts";
import { BILLS, importBills, importSubstitutes, SUBSTITUTES } from "./bills.ts";
import { Detection } from "./detection.ts";
import { type Table, tableOf } from "./header.ts";
import type { ImportResult } from "./import-file.ts";
import { fieldsOf, type Layout, type Source } from "./mapping.ts";
import { importParts, importSupplierParts, PARTS, SUPPLIER_PARTS } from "./parts.ts";
import { importPurchaseOrders, ORDERS } from "./purchase-orders.ts";
import type { Question } from "./questions.ts";
import { readRows } from "./read-rows.ts";
import { importOpeningStock, importSerials, SERIALS, STOCK } from "./stock.ts";
import { readSheets } from "./table.ts";

const SAMPLE_ROWS = 5;

type Flags = Partial<Record<"skipInvalid" | "knownPartsOnly" | "replace" | "serialsPerPart", boolean>>;

export interface Importer {
  readonly layout: Layout;
  readonly task: AnyTask & ((client: TaskClient, input: Source & Flags) => Promise<ImportResult>);
}

export const IMPORTERS: readonly Importer[] = [
  { layout: PARTS, task: importParts },
  { layout: BILLS, task: importBills },
  { layout: STOCK, task: importOpeningStock },
  { layout: SERIALS, task: importSerials },
  { layout: ORDERS, task: importPurchaseOrders },
  { layout: SUPPLIER_PARTS, task: importSupplierParts },
  { layout: SUBSTITUTES, task: importSubstitutes },
];

/** A plain list of parts and quantities is a bill, unless a column or the file's name suggests stock. */
function guessLayout(table: Table): Layout {
  const detect = (layout: Layout) => new Detection(table, layout.kind, fieldsOf(layout), new Map());
  const bill = detect(BILLS);
  const stock = detect(STOCK);
  const order = detect(ORDERS);
  const hasQuantity = bill.has("quantity") || stock.has("quantity");
  if (!hasQuantity && detect(SUBSTITUTES).has("substitute")) return SUBSTITUTES;
  if (bill.isBoard || bill.has("level") || bill.has("part") || /bom|bill|ckliste/i.test(table.name)) {
    return BILLS;
  }
  if (stock.has("quantity") && /stock|inventory|bestand/i.test(table.name)) return STOCK;
  if (
    !stock.has("batch") &&
    ["reference", "quantity"].every((it) => order.has(it)) &&
    ["supplier", "member", "due", "received"].some((it) => order.has(it))
  ) {
    return ORDERS;
  }
  if (stock.has("quantity") && ["batch", "location", "serial", "bestBefore"].some((it) => stock.has(it))) {
    return STOCK;
  }
  if (bill.has("quantity")) return BILLS;
  if (stock.has("serial")) return SERIALS;
  if (/supplier|vendor/i.test(table.name)) return SUPPLIER_PARTS;
  return hasQuantity && !/part|product|item/i.test(table.name) ? STOCK : PARTS;
}

export async function guessImporter(file: FileInput): Promise<Importer> {
  const [largest] = (await readSheets(file)).toSorted((a, b) => b.rows.length - a.rows.length);
  const layout = largest ? guessLayout(tableOf(file.name, largest)) : PARTS;
  return must(
    IMPORTERS.find((it) => it.layout === layout),
    "the layout's importer",
  );
}

export interface Proposal {
  /** The system that exported the file, such as "KiCad". */
  readonly system: string | undefined;
  /** The names in its header are unique and not empty. */
  readonly table: Table;
  /** Each field uses the first of its columns that has a value. */
  readonly fields: readonly {
    readonly field: string;
    readonly isRequired: boolean;
    readonly columns: readonly string[];
  }[];
  /** The first rows, by field. */
  readonly sample: readonly Readonly<Record<string, string>>[];
  /** Pass each answer to `withAnswer`, and propose again. The result is also the input of the import. */
  readonly questions: readonly Question[];
}

/** Shows how a file would be read, without the ledger. */
export async function proposeImport(layout: Layout, source: Source): Promise<Proposal> {
  const { rows, table, detection, questions } = await readRows(layout, source);
  return {
    system: detection.system,
    table,
    fields: fieldsOf(layout).map((field) => ({
      field,
      isRequired: layout.required.includes(field),
      columns: detection.columnsFor(field),
    })),
    sample: rows
      .slice(0, SAMPLE_ROWS)
      .map((row) => Object.fromEntries([...row.cells].map(([field, { text }]) => [field, text]))),
    questions,
  };
}
