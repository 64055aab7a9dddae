/** Imports bills of materials and their substitutes. */
import { op } from "@touchmark/client";
import {
  decimalText,
  formatUnit,
  nearestMeasurementIn,
  parseMeasurement,
  partLabel,
  quantityIn,
  quantityText,
} from "@touchmark/client/text";
import { bytesToKey, encode, equalBytes, type Id, Quantity } from "@touchmark/core";
import {
  BILL_LINES_MAX,
  BILL_PARTS_MAX,
  type BillLine,
  type BillLines,
  billLines,
  bills,
  fixedBills,
  SUBSTITUTES_MAX,
} from "@touchmark/state";
import { field, type TaskClient } from "@touchmark/tasks/internal";
import { boundsOf } from "@touchmark/tasks/internal/parts";
import type { Change } from "./planning/changes.ts";
import { IMPORT_INPUT, importTask, KNOWN_PARTS_ONLY, type Plan } from "./planning/import-file.ts";
import { type FoundPart, follow, nameIn, OwnParts, requireLive } from "./planning/lookup.ts";
import type { PartFields } from "./planning/new-parts.ts";
import { previewOf, rounded, skipEmptyRows } from "./planning/quantities.ts";
import { planUnitCorrections } from "./planning/unit-corrections.ts";
import type { Layout } from "./reading/mapping.ts";
import { areValid, checkEach, groupsOf, type Row } from "./reading/row.ts";

export const BILLS: Layout = {
  kind: "bills",
  required: ["part", "component", "quantity"],
  optional: [
    "revision",
    "partName",
    "componentRevision",
    "componentName",
    "bill",
    "unit",
    "max",
    "per",
    "perUnit",
    "optional",
    "installed",
    "substitutes",
  ],
  shared: ["part", "revision", "bill", "per", "perUnit"],
};
const BILL_PARTS: readonly PartFields[] = [
  { number: "part", name: "partName", quantity: "per", unit: "perUnit", isAssembly: true },
  { number: "component", name: "componentName", quantity: "quantity", unit: "unit" },
];
const FIXED = "a job or an order has fixed this bill. Import it under a new revision.";
const TOO_MANY_SUBSTITUTES = `a line has at most ${SUBSTITUTES_MAX} substitutes`;

/**
 * Splits a row's substitutes at "|". Undefined if the cell lists too many. It can have millions, so the search stops
 * at the limit.
 */
function substituteNames(row: Row) {
  const names: (readonly [number: string, revision: string])[] = [];
  for (const [item] of row.raw("substitutes").matchAll(/[^|\s][^|]*/g)) {
    if (names.length === SUBSTITUTES_MAX) return undefined;
    names.push([item.trim(), ""]);
  }
  return names;
}

/** BM-1: checks a component or a substitute. */
function inputOf(row: Row, name: string, input: FoundPart, parts: OwnParts): Id<"vers"> {
  requireLive(row, name, input);
  if (equalBytes(input.version, parts.named(row).version)) row.fail(name, "a part cannot contain itself");
  if (input.unit !== parts.named(row, "component").unit) {
    row.fail(name, "a substitute must have the same unit as its component");
  }
  return input.version;
}

function itemOf({ item }: BillLine, component: Id<"vers">) {
  return item.kind === "version" && equalBytes(item.version, component) ? item : undefined;
}

function boundIn(row: Row, name: string, unit: string): string {
  const written = parseMeasurement(row.amount(name));
  // A line keeps a decimal fraction exactly, by scaling its output.
  const { isExact } = nearestMeasurementIn({ ...written, decimals: 0 }, unit);
  const amount = isExact ? written : rounded(row, name, written, unit);
  return amount === written
    ? row.amount(name)
    : `${decimalText(amount.digits, amount.decimals)} ${amount.unit}`;
}

/** The quantity of the product that the row's quantities are for. */
function outputIn(row: Row, unit: FoundPart["unit"]) {
  return row.parse("per", (text) => {
    const amount = text ? row.amount("per", "perUnit") : `1 ${row.text("perUnit") || formatUnit(unit)}`;
    return quantityIn(rounded(row, "per", parseMeasurement(amount), unit), unit);
  });
}

function lineIn(row: Row, parts: OwnParts, known: BillLines): BillLine {
  const { unit } = parts.named(row);
  const component = parts.named(row, "component");
  const version = inputOf(row, "component", component, parts);

  const names = substituteNames(row) ?? row.fail("substitutes", TOO_MANY_SUBSTITUTES);
  const listed = names.map((it) => inputOf(row, "substitutes", parts.named(row, "substitutes", it), parts));
  // Without this column, the line keeps the substitutes that another file has added.
  const substitutes = row.cells.has("substitutes")
    ? listed
    : (known.map((it) => itemOf(it, version)).find(Boolean)?.substitutes ?? []);

  const output = outputIn(row, unit);
  const boundFields = row.has("max") ? ["quantity", "max"] : ["quantity"];
  const range = boundFields.map((it) => row.parse(it, () => boundIn(row, it, component.unit)));
  const { min, max, per } = row.parse("quantity", () => boundsOf(range, component.unit, output));
  if (!Quantity.is(min) || !Quantity.is(max) || !Quantity.is(per)) {
    row.fail("quantity", "the quantity has too many digits");
  }
  if (min > max) row.fail("max", "the maximum is less than the quantity");
  if (max === 0) row.fail("quantity", "the quantity is zero");

  const isInstalled = row.flag("installed");
  const isPiecesInOnePiece = per === 1 && unit === "pcs" && component.unit === "pcs";
  if (isInstalled && !isPiecesInOnePiece) {
    row.fail("installed", "only whole pieces can be installed, and only in one piece");
  }

  return {
    item: { kind: "version", version, substitutes },
    min,
    max,
    per,
    isOptional: row.flag("optional"),
    isInstalled,
    // No column sets this, so the line keeps it.
    acceptsRevisions: known.find((it) => itemOf(it, version))?.acceptsRevisions,
  };
}

function keyOf(line: BillLine): string {
  return bytesToKey(encode(billLines, [line]));
}

/** Adds up the lines that differ only in their quantities, such as one for each position on a board. */
function mergeLines<T extends { readonly line: BillLine; readonly row?: Row }>(
  items: readonly T[],
): readonly T[] {
  const one = Quantity.of(1);
  return groupsOf(items, (it) => keyOf({ ...it.line, min: one, max: one })).flatMap((group) => {
    const [min, max] = (["min", "max"] as const).map((bound) =>
      group.reduce((sum, it) => sum + it.line[bound], 0),
    );
    if (!Quantity.is(min) || !Quantity.is(max)) return group;
    for (const { row } of group.slice(1)) {
      row?.note("component", "the bill repeats this component, so its quantities are added up");
    }
    return [{ ...group[0], line: { ...group[0].line, min, max } }];
  });
}

/** A multi-level export repeats a subassembly's whole bill below each of its `uses`. */
function withoutCopies<T extends { readonly line: BillLine; readonly row: Row }>(
  items: readonly T[],
  uses: readonly Row[],
): readonly T[] {
  const size = items.length / uses.length;
  if (uses.length < 2 || !Number.isInteger(size)) return items;
  const keys = items.map((it) => keyOf(it.line));
  const isCopied =
    keys.every((it, at) => it === keys[at % size]) &&
    uses.every((use, at) => items[at * size]?.row.number === use.number + 1);
  if (!isCopied) return items;
  for (const { row } of items.slice(size)) row.note("part", "the file repeats this bill, so it counts once");
  return items.slice(0, size);
}

/** The order of the lines does not matter. */
function findDifference(lines: BillLines, known: BillLines) {
  const unmatched = known.map(keyOf);
  for (const [at, line] of lines.entries()) {
    const match = unmatched.indexOf(keyOf(line));
    if (match < 0) return { at, reason: "the bill on the ledger does not have this line" };
    unmatched.splice(match, 1);
  }
  return unmatched.length === 0 ? undefined : { at: 0, reason: "the bill on the ledger has more lines" };
}

function billChange(first: Row, rows: readonly Row[], version: Id<"vers">, lines: BillLines): Change {
  if (lines.length > BILL_LINES_MAX || lines.map(keyOf).join("").length > billLines.maxBytes) {
    first.fail(
      "part",
      `the bill has ${lines.length} different lines, and the limit is ${BILL_LINES_MAX} lines or ${billLines.maxBytes} bytes. Group some parts into a subassembly.`,
    );
  }
  if (lines.reduce((sum, it) => sum + (it.isInstalled ? it.max : 0), 0) > BILL_PARTS_MAX) {
    first.fail("installed", `a bill has at most ${BILL_PARTS_MAX} installed pieces`);
  }
  const cost = { stateBytes: 80, eventBytes: 55, quotaUnits: 1 + lines.length / 5 };
  return { rows, op: op("part.setBill", { version, lines }), cost };
}

/** Groups the rows by part, and reads each part's bill. */
async function readBills(client: TaskClient, rows: readonly Row[], parts: OwnParts) {
  await checkEach(rows, (it) => parts.named(it));
  const groups = groupsOf(rows, (it) => parts.keyOf(it));
  const found = await checkEach(groups, (group) => ({ group, ...parts.named(group[0]) }));
  const versions = found.map((it) => (it.isNew ? undefined : it.version));
  const stored = await follow(client, bills, versions);
  const fixed = await follow(client, fixedBills, versions);
  return found.map((it, at) => ({
    ...it,
    known: stored[at]?.lines ?? [],
    isFixed: fixed[at] !== undefined,
    isUnapproved: stored[at]?.isUnapproved === true,
  }));
}

function requireSameBill(row: Row, first: Row): void {
  if (row.raw("bill") !== first.raw("bill")) {
    row.fail(
      "bill",
      `row ${first.number} starts another bill of this part. Keep one, or give each a revision.`,
    );
  }
}

async function planBills(
  client: TaskClient,
  all: readonly Row[],
  options: { readonly replace: boolean; readonly knownPartsOnly: boolean },
): Promise<Plan> {
  const emptyRows = await skipEmptyRows(all, (it) => [nameIn(it), nameIn(it, "component")].join("\n"));
  const rows = all.filter((it) => !emptyRows.has(it));

  const parts = await OwnParts.read(
    client,
    rows.flatMap((it) => [nameIn(it), nameIn(it, "component"), ...(substituteNames(it) ?? [])]),
  );
  const newParts = options.knownPartsOnly ? [] : await parts.addMissing(rows, BILL_PARTS);
  const corrections = await planUnitCorrections(rows, BILL_PARTS, parts);

  const uses = Map.groupBy(rows, (it) => parts.keyOf(it, "component"));
  const found = await readBills(client, rows, parts);
  const changes = await checkEach(found, async ({ group, version, known, isFixed, isUnapproved }) => {
    const [first] = group;
    const listed = await checkEach(group, (row) => {
      requireSameBill(row, first);
      return { row, line: lineIn(row, parts, known) };
    });
    if (!areValid(group)) return undefined;

    const merged = mergeLines(withoutCopies(listed, uses.get(parts.keyOf(first)) ?? []));
    const lines = merged.map((it) => it.line);
    const knownLines = mergeLines(known.map((line) => ({ line }))).map((it) => it.line);
    const difference = findDifference(lines, knownLines);
    // I-33: setting a bill again approves it.
    if (difference === undefined) {
      return options.replace && isUnapproved ? billChange(first, group, version, known) : undefined;
    }

    const changed = merged[difference.at]?.row ?? first;
    if (isFixed) changed.fail("component", `${difference.reason}, and ${FIXED}`);
    if (known.length > 0 && !options.replace) {
      changed.fail("component", `${difference.reason}. To change it, use the option "replace".`);
    }

    const part = parts.named(first);
    const preview = merged.map(({ row, line }) =>
      previewOf(
        row,
        parts.named(row, "component"),
        line.min,
        `For ${quantityText(line.per, part.unit)} of ${partLabel(part)}`,
      ),
    );
    return { ...billChange(first, group, version, lines), preview };
  });

  return { changes, newParts, corrections, emptyRows, groups: groupsOf(all, (it) => parts.keyOf(it)) };
}

export const importBills = importTask({
  name: "import.bills",
  operations: ["part.setBill", "part.register", "part.correct"],
  title: "Import bills",
  summary: "Set the bills of your parts from a CSV or XLSX file",
  layout: BILLS,
  advice: "Each row is one line. Missing parts are created. A bill is imported completely or not at all.",
  examples: ["bills.csv --as mia", "board.csv --default part=PCB-1 --column component=MPN --as mia"],
  input: {
    ...IMPORT_INPUT,
    knownPartsOnly: KNOWN_PARTS_ONLY,
    replace: field.flag(
      "Replace changed bills",
      "Replace a bill that differs from the file, and approve one that staff wrote",
    ),
  },
  plan: planBills,
});

export const SUBSTITUTES: Layout = {
  kind: "substitutes",
  required: ["part", "component", "substitute"],
  optional: ["revision", "componentRevision", "substituteRevision"],
};

function withSubstitute(row: Row, parts: OwnParts, lines: BillLines): BillLines {
  const component = parts.named(row, "component").version;
  const substitute = inputOf(row, "substitute", parts.named(row, "substitute"), parts);
  if (!lines.some((it) => itemOf(it, component))) {
    row.fail("component", "the part's bill has no such line. Import the bill first.");
  }
  return lines.map((line) => {
    const item = itemOf(line, component);
    if (item === undefined || item.substitutes.some((it) => equalBytes(it, substitute))) return line;
    if (item.substitutes.length === SUBSTITUTES_MAX) row.fail("substitute", TOO_MANY_SUBSTITUTES);
    return { ...line, item: { ...item, substitutes: [...item.substitutes, substitute] } };
  });
}

async function planSubstitutes(client: TaskClient, rows: readonly Row[]): Promise<Plan> {
  const parts = await OwnParts.read(
    client,
    rows.flatMap((row) => SUBSTITUTES.required.map((it) => nameIn(row, it))),
  );
  const groups: Row[][] = [];
  const changes = await checkEach(
    await readBills(client, rows, parts),
    async ({ group, version, known, isFixed }) => {
      let lines = known;
      const added = await checkEach(group, (row) => {
        const next = withSubstitute(row, parts, lines);
        if (next.every((it, at) => it === lines[at])) return undefined;
        if (isFixed) row.fail("part", FIXED);
        lines = next;
        return row;
      });
      groups.push(added);
      return added[0] && billChange(added[0], added, version, lines);
    },
  );
  return { changes, groups };
}

export const importSubstitutes = importTask({
  name: "import.substitutes",
  operations: ["part.setBill"],
  title: "Import substitutes",
  summary: "Add substitutes to the lines of your bills from a CSV or XLSX file",
  layout: SUBSTITUTES,
  advice: "Import the bills first.",
  examples: ["substitutes.csv --as mia"],
  input: IMPORT_INPUT,
  plan: planSubstitutes,
});
