/** BA-4: imports opening stock. */

import { parseMeasurement, quantityIn } from "@touchmark/client/text";
import { utf8Length } from "@touchmark/core";
import { LOT_REFERENCE_BYTES_MAX } from "@touchmark/state";
import { field, type Run, storageName, type TaskClient } from "@touchmark/tasks/internal";
import { PartnerList } from "@touchmark/tasks/internal/files";
import { FORMAT, IMPORT_INPUT, importTask, KNOWN_PARTS_ONLY, type Plan } from "./planning/import-file.ts";
import { nameIn, OwnParts } from "./planning/lookup.ts";
import { PART_FIELDS } from "./planning/new-parts.ts";
import { previewOf, rounded, skipEmptyRows, ZERO_QUANTITY } from "./planning/quantities.ts";
import { planPieces } from "./planning/serials.ts";
import { Comparison, isCounting } from "./planning/stock-counts.ts";
import {
  asNewStock,
  importOf,
  readImportedLots,
  requireSameStock,
  type Stock,
  stockIn,
} from "./planning/stock-lots.ts";
import { planUnitCorrections } from "./planning/unit-corrections.ts";
import type { Layout } from "./reading/mapping.ts";
import { checkEach, groupsOf, type Row, uniqueIn } from "./reading/row.ts";

const LOT_FIELDS = ["revision", "name", "batch", "supplier", "madeOn", "bestBefore", "status", "installedIn"];
export const STOCK: Layout = {
  kind: "stock",
  required: ["part", "quantity"],
  optional: ["reference", "location", "unit", "packSize", "serial", ...LOT_FIELDS],
};
export const SERIALS: Layout = { kind: "serials", required: ["part", "serial"], optional: LOT_FIELDS };
const LOT_COST = { stateBytes: 1_210, eventBytes: 100, quotaUnits: 2.3, openObjects: 1 };

function keyOf(row: Row): string {
  return [...nameIn(row), row.raw("batch"), row.raw("location")].join("\n");
}

/** Identifies the rows that have no reference. Invalid rows count too, so that correcting one renumbers no other. */
function derivedReferences(rows: readonly Row[]): ReadonlyMap<Row, string> {
  const lotKeyOf = (row: Row) => keyOf(row) + (row.addedColumn ? `\n${row.addedColumn}` : "");
  return new Map(
    groupsOf(rows, lotKeyOf).flatMap((group) =>
      group.map((row, at) => [row, `stock-${storageName(lotKeyOf(row))}-${at}`] as const),
    ),
  );
}

function lotDetailsOf({ row, terms }: Stock): string {
  const details = [
    row.has("batch") ? `Batch ${row.raw("batch")}` : "No batch number",
    row.addedColumn && `from the column ${row.addedColumn}`,
    terms.isQuarantined && "in quarantine",
  ];
  return details.filter(Boolean).join(", ");
}

/** Compares all rows with the ledger, including those that are invalid or have a quantity of zero. */
async function planLots(
  client: TaskClient,
  {
    rows,
    parts,
    stock,
  }: { readonly rows: readonly Row[]; readonly parts: OwnParts; readonly stock: readonly Stock[] },
  derived: ReadonlyMap<Row, string>,
  wasAccepted: boolean,
) {
  const requireUnique = uniqueIn("reference", "Give each row its own reference.");
  const wanted = await checkEach(stock, (item) => {
    const { row, part } = item;
    const reference = derived.get(row) ?? row.required("reference", LOT_REFERENCE_BYTES_MAX);
    requireUnique(row, reference);
    const quantity = row.parse("quantity", () =>
      quantityIn(rounded(row, "quantity", parseMeasurement(row.amount("quantity")), part.unit), part.unit),
    );
    return { ...item, reference, quantity };
  });

  const zeros = rows
    .filter((it) => it.problem?.reason === ZERO_QUANTITY && !it.has("serial"))
    .map((row) => ({ row, reference: derived.get(row) ?? row.raw("reference"), quantity: 0 }))
    .filter((it) => utf8Length(it.reference) <= LOT_REFERENCE_BYTES_MAX);
  const readable = [...wanted, ...zeros];
  const imported = await readImportedLots(
    client,
    readable.map((it) => it.reference),
  );

  await checkEach(wanted, (item, at) => {
    const { row } = item;
    const known = imported[at];
    if (known === undefined) return;
    // A file of refused rows lacks the imported rows, so a corrected row can take the position of one of them.
    if (row.wasRefused && derived.has(row) && !wasAccepted && !isCounting(row)) {
      row.fail(
        "reference",
        'stock with this part, batch and location is already imported. If this row is additional stock, give it a new value in a column "reference". If it is a count, set the default differences=count.',
      );
    }
    requireSameStock(item, known);
  });

  const amounts = new Map(
    readable.flatMap(({ row, quantity }, at) =>
      row.problem && quantity > 0 ? [] : [[row, { quantity, known: imported[at] }] as const],
    ),
  );
  const comparison = await Comparison.of(
    client,
    rows.flatMap((row) => {
      const part = parts.find(row, "part");
      return part && !part.isNew
        ? [{ row, part, quantity: undefined, known: undefined, ...amounts.get(row) }]
        : [];
    }),
  );

  const added = await checkEach(wanted, (item) => {
    const { row, part, reference, quantity } = item;
    if (!part.isNew && !comparison.added.has(row)) return undefined;

    const preview = [previewOf(row, part, quantity, lotDetailsOf(item))];
    return {
      rows: [row],
      op: importOf(asNewStock(item, client.now()), reference, quantity),
      preview,
      cost: LOT_COST,
    };
  });
  return { added, comparison };
}

async function planStock(
  client: TaskClient,
  run: Run,
  rows: readonly Row[],
  {
    serialsPerPart,
    knownPartsOnly,
    skipInvalid,
  }: Readonly<Record<"serialsPerPart" | "knownPartsOnly" | "skipInvalid", boolean>>,
): Promise<Plan> {
  const parts = await OwnParts.read(
    client,
    rows.map((it) => nameIn(it)),
  );
  const emptyRows = await skipEmptyRows(rows, keyOf);

  const newParts = knownPartsOnly ? [] : await parts.addMissing(rows, [PART_FIELDS]);
  const corrections = await planUnitCorrections(
    rows.filter((it) => !emptyRows.has(it)),
    [PART_FIELDS],
    parts,
  );

  // These rows are identified by their position in the group, which the file of refused rows must preserve.
  const isDerived = (row: Row) => !row.has("reference") && !row.has("serial");
  // The quantities of one row of the file also stay together.
  const groups = groupsOf(rows, (it) => (isDerived(it) ? keyOf(it) : String(it.number)));
  for (const row of groups.flatMap((it) => it.slice(1))) {
    if (!row.addedColumn) {
      row.note("part", "an earlier row has the same part, batch and location, and both count");
    }
  }

  const partners = await PartnerList.read(client);
  const stock = await checkEach(rows, (it) => stockIn(it, parts, partners));
  const isPiece = ({ row }: Stock) => row.has("serial") || !row.cells.has("quantity");
  const pieces = await planPieces(client, stock.filter(isPiece), serialsPerPart);

  // Unless it skips rows, a run writes only after every row has passed the checks.
  const wasAccepted = !skipInvalid && (await run.hasEffects());
  const { added, comparison } = await planLots(
    client,
    { rows, parts, stock: stock.filter((it) => !isPiece(it)) },
    derivedReferences(rows.filter(isDerived)),
    wasAccepted,
  );

  return {
    // While a new row is missing, a resumed import asks again, and so it also finishes the counts.
    changes: [...comparison.counts, ...pieces, ...added],
    questions: comparison.questions(),
    newParts,
    corrections,
    groups,
    emptyRows: new Set(
      [...emptyRows, ...comparison.declined].filter((it) => !comparison.uncountable.has(it)),
    ),
    partners,
  };
}

const STOCK_INPUT = {
  ...IMPORT_INPUT,
  knownPartsOnly: KNOWN_PARTS_ONLY,
  serialsPerPart: field.flag(
    "Serials per part",
    "Different parts may share a serial number, although only one such piece can become a unit",
  ),
};

export const importOpeningStock = importTask({
  name: "import.stock",
  operations: ["lot.import", "part.register", "part.correct", "lot.count"],
  title: "Import stock",
  summary: "Record your opening stock, or a later count, from a CSV or XLSX file",
  layout: STOCK,
  advice:
    "A row is identified by its serial number, by its reference, or else by its part, batch and location. If a later export differs from the ledger, the import offers the differences as counts.",
  examples: ["stock.csv --as mia"],
  input: {
    ...STOCK_INPUT,
    otherQuantities: field
      .text(
        "Other quantities",
        "What to do with another column of numbers: COLUMN=add, quarantine, skip or ignore",
      )
      .list()
      .optional()
      .flag("other-quantity")
      .under(FORMAT),
  },
  plan: (client, rows, input, run) => planStock(client, run, rows, input),
});

export const importSerials = importTask({
  name: "import.serials",
  operations: ["lot.import", "part.register"],
  title: "Import serial numbers",
  summary: "Record serialised stock from a list of serial numbers",
  layout: SERIALS,
  advice: "Each row adds one piece to your stock.",
  examples: ["serials.csv --default part=BRK-100 --as mia"],
  input: STOCK_INPUT,
  plan: (client, rows, input, run) => planStock(client, run, rows, input),
});
