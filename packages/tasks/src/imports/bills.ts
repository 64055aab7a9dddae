/** Imports bills of materials and their substitutes. */
import { op } from "@touchmark/client";
import { formatUnit, parseMeasurement, quantityIn } from "@touchmark/client/text";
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
import { field } from "../fields/field.ts";
import { boundsOf } from "../parts/bill.ts";
import type { TaskClient } from "../runtime/client.ts";
import { task } from "../runtime/task.ts";
import type { Change } from "./changes.ts";
import { detailsOf, FILL_DOWN, IMPORT_INPUT, importFile, importReport, type Plan } from "./import-file.ts";
import { type FoundPart, nameIn, OwnParts, requireLive } from "./lookup.ts";
import type { Layout } from "./mapping.ts";
import { areValid, checkEach, groupsOf, type Row } from "./row.ts";

const BILLS: Layout = {
  kind: "bills",
  required: ["part", "component", "quantity"],
  optional: [
    "revision",
    "componentRevision",
    "unit",
    "max",
    "per",
    "perUnit",
    "optional",
    "installed",
    "substitutes",
  ],
  shared: ["part", "revision", "per", "perUnit"],
};
const FIXED = "a job or an order has fixed this bill. Import it under a new revision.";
const TOO_MANY_SUBSTITUTES = `a line has at most ${SUBSTITUTES_MAX} substitutes`;

function substituteNames(row: Row) {
  const numbers = row
    .raw("substitutes")
    .split("|")
    .map((it) => it.trim());
  return numbers.filter(Boolean).map((it) => [it, ""] as const);
}

/** BM-1: checks a component or a substitute. */
function inputOf(row: Row, name: string, input: FoundPart, parts: OwnParts): Id<"vers"> {
  requireLive(row, name, input);
  if (equalBytes(input.version, parts.named(row).version)) row.fail(name, "a part cannot contain itself");
  if (input.unit !== parts.named(row, "component").unit)
    row.fail(name, "a substitute must have the same unit as its component");
  return input.version;
}

function itemOf({ item }: BillLine, component: Id<"vers">) {
  return item.kind === "version" && equalBytes(item.version, component) ? item : undefined;
}

function lineIn(row: Row, parts: OwnParts, known: BillLines): BillLine {
  const [{ unit }, component] = [parts.named(row), parts.named(row, "component")];
  const version = inputOf(row, "component", component, parts);
  const listed = substituteNames(row).map((it) =>
    inputOf(row, "substitutes", parts.named(row, "substitutes", it), parts),
  );
  if (listed.length > SUBSTITUTES_MAX) row.fail("substitutes", TOO_MANY_SUBSTITUTES);
  // Without this column, the line keeps the substitutes that another file has added.
  const substitutes = row.cells.has("substitutes")
    ? listed
    : (known.map((it) => itemOf(it, version)).find(Boolean)?.substitutes ?? []);
  const output = row.parse("per", (text) =>
    quantityIn(
      parseMeasurement(text ? row.amount("per", "perUnit") : `1 ${row.text("perUnit") || formatUnit(unit)}`),
      unit,
    ),
  );
  const range = ["quantity", ...(row.has("max") ? ["max"] : [])].map((it) => row.amount(it));
  const { min, max, per } = row.parse("quantity", () => boundsOf(range, component.unit, output));
  if (!Quantity.is(min) || !Quantity.is(max) || !Quantity.is(per))
    row.fail("quantity", "the quantity has too many digits");
  if (min > max) row.fail("max", "the maximum is less than the quantity");
  if (max === 0) row.fail("quantity", "the quantity is zero");
  const isInstalled = row.flag("installed");
  if (isInstalled && (per !== 1 || unit !== "pcs" || component.unit !== "pcs"))
    row.fail("installed", "only whole pieces can be installed, and only in one piece");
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
  if (lines.length > BILL_LINES_MAX || lines.map(keyOf).join("").length > billLines.maxBytes)
    first.fail(
      "part",
      `the bill exceeds ${BILL_LINES_MAX} lines or ${billLines.maxBytes} bytes. Group some parts into a subassembly.`,
    );
  if (lines.reduce((sum, it) => sum + (it.isInstalled ? it.max : 0), 0) > BILL_PARTS_MAX)
    first.fail("installed", `a bill has at most ${BILL_PARTS_MAX} installed pieces`);
  const cost = { stateBytes: 80 + 24 * lines.length, eventBytes: 55, quotaUnits: 1 + lines.length / 5 };
  return { rows, op: op("part.setBill", { version, lines }), cost };
}

/** Groups the rows by part, and reads each part's bill. */
async function readBills(client: TaskClient, rows: readonly Row[], parts: OwnParts) {
  await checkEach(rows, (it) => parts.named(it));
  const groups = groupsOf(rows, (it) => parts.keyOf(it));
  const found = await checkEach(groups, (group) => ({ group, version: parts.named(group[0]).version }));
  const versions = found.map((it) => it.version);
  const [stored, fixed] = [await client.getMany(bills, versions), await client.getMany(fixedBills, versions)];
  return found.map((it, at) => ({
    ...it,
    known: stored[at]?.lines ?? [],
    isFixed: fixed[at] !== undefined,
    isUnapproved: stored[at]?.isUnapproved === true,
  }));
}

async function planBills(client: TaskClient, rows: readonly Row[], replaces: boolean): Promise<Plan> {
  const parts = await OwnParts.read(
    client,
    rows.flatMap((it) => [nameIn(it), nameIn(it, "component"), ...substituteNames(it)]),
  );
  const found = await readBills(client, rows, parts);
  const changes = await checkEach(found, async ({ group, version, known, isFixed, isUnapproved }) => {
    const lines = await checkEach(group, (it) => lineIn(it, parts, known));
    const difference = findDifference(lines, known);
    if (!areValid(group)) return undefined;
    // CO-20: setting a bill again approves it.
    if (difference === undefined)
      return replaces && isUnapproved ? billChange(group[0], group, version, known) : undefined;
    const row = group[difference.at] ?? group[0];
    if (isFixed) row.fail("component", `${difference.reason}, and ${FIXED}`);
    if (known.length > 0 && !replaces)
      row.fail("component", `${difference.reason}. To change it, use the option "replace".`);
    return billChange(group[0], group, version, lines);
  });
  return { changes, groups: found.map((it) => it.group) };
}

export const importBills = task({
  name: "import.bills",
  operations: ["part.setBill"],
  audience: ["designer", "maker", "supplier"],
  title: "Import bills",
  summary: "Set the bills of your parts from a CSV file",
  details: detailsOf(BILLS, "Each row is one line. A bill is imported completely or not at all."),
  examples: ["bills.csv --as mia", "board.csv --default part=PCB-1 --column component=MPN --as mia"],
  input: {
    ...IMPORT_INPUT,
    replace: field.flag(
      "Replace changed bills",
      "Replace a bill that differs from the file, and approve one that staff wrote",
    ),
    fillDown: FILL_DOWN,
  },
  hasTable: true,
  execute: (client, input, run) =>
    importFile(client, run, { ...input, layout: BILLS }, (rows) => planBills(client, rows, input.replace)),
  report: ({ client, result }) => importReport(client, result),
});

const SUBSTITUTES: Layout = {
  kind: "substitutes",
  required: ["part", "component", "substitute"],
  optional: ["revision", "componentRevision", "substituteRevision"],
};

function withSubstitute(row: Row, parts: OwnParts, lines: BillLines): BillLines {
  const component = parts.named(row, "component").version;
  const substitute = inputOf(row, "substitute", parts.named(row, "substitute"), parts);
  if (!lines.some((it) => itemOf(it, component)))
    row.fail("component", "the part's bill has no such line. Import the bill first.");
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

export const importSubstitutes = task({
  name: "import.substitutes",
  operations: ["part.setBill"],
  audience: ["designer", "maker", "supplier"],
  title: "Import substitutes",
  summary: "Add substitutes to the lines of your bills from a CSV file",
  details: detailsOf(SUBSTITUTES, "Import the bills first."),
  examples: ["substitutes.csv --as mia"],
  input: IMPORT_INPUT,
  hasTable: true,
  execute: (client, input, run) =>
    importFile(client, run, { ...input, layout: SUBSTITUTES }, (rows) => planSubstitutes(client, rows)),
  report: ({ client, result }) => importReport(client, result),
});
