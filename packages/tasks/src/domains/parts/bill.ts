/** Sets and describes a part's bill of materials. */

import { InputError, op } from "@touchmark/client";
import { formatRange, parseMaterial } from "@touchmark/client/files";
import {
  baseUnitsOf,
  displayUnitOf,
  formatDecimal,
  formatQuantity,
  measurementIn,
  parseMeasurement,
  quantityIn,
} from "@touchmark/client/text";
import { equalBytes, type Id, idToText, must, Quantity } from "@touchmark/core";
import {
  BILL_LINES_MAX,
  type BillLine,
  bills,
  designVersions,
  fixedBills,
  materialLine,
  SUBSTITUTES_MAX,
  unitOfVersion,
  versionsOfLine,
} from "@touchmark/state";
import { task } from "../../declarations/task.ts";
import { quantityEntry } from "../../fields/entries.ts";
import { field } from "../../fields/field.ts";
import { measurementField } from "../../fields/production.ts";
import { ROWS } from "../../fields/rows.ts";
import { BILL_LINE, NAMED_VALUE } from "../../fields/structures.ts";
import { type NamedLine, nameLines, readBillLines } from "../../records/bill-lines.ts";
import { ownerOf, resolveVersion } from "../../records/design-lookup.ts";
import { versionTitle } from "../../records/design-metadata.ts";
import { batchesOf } from "../../runtime/batches.ts";
import type { TaskClient } from "../../runtime/client.ts";
import { getIfReadable } from "../../runtime/ledger-reads.ts";
import { suggest } from "../../runtime/task-runner.ts";
import { ownPartField } from "./part-fields.ts";
import { requirePart } from "./part-page.ts";

function invalidLine(text: string): InputError {
  return new InputError(
    `invalid line ${JSON.stringify(text)}`,
    `Write a part and a quantity, as in SCREW-M4=4 or PAINT=0.2l..0.3l. Add up to ${SUBSTITUTES_MAX} substitutes as in SCREW-M4|SCREW-M4A=4.`,
  );
}

/** The ledger stores whole numbers, so 0.25 pieces for each piece become 25 for each 100. */
export function boundsOf(range: readonly string[], unit: string, per: number) {
  const amounts = range.map(parseMeasurement);
  const decimals = Math.max(...amounts.map((it) => it.decimals));
  const scaled = amounts.map((it) =>
    measurementIn({ ...it, digits: it.digits * 10n ** BigInt(decimals) }, unit),
  );
  const scale = 10 ** decimals;
  const divisor = scaled.every((it) => it % scale === 0) ? scale : 1;
  const [min, max = min] = scaled.map((it) => it / divisor);
  return { min, max, per: per * (scale / divisor) };
}

async function parseLine(client: TaskClient, text: string, output: number): Promise<BillLine> {
  const [, names, range] = /^(.+)=([^=]+)$/.exec(text) ?? [];
  if (names === undefined || range === undefined) throw invalidLine(text);
  const [first, ...others] = await Promise.all(
    names.split("|").map((it) => resolveVersion(client, it.trim())),
  );
  const { id: version, record } = must(first, "the line's part");
  const amounts = range.split("..");
  const { min, max, per } = boundsOf(amounts, unitOfVersion(record), output);
  const isBounded = amounts.length <= 2 && others.length <= SUBSTITUTES_MAX && Quantity.is(per);
  if (!isBounded || !Quantity.is(min) || !Quantity.is(max) || min > max || max === 0) throw invalidLine(text);
  const item = { kind: "version", version, substitutes: others.map((it) => it.id) } as const;
  return { item, min, max, per, isOptional: false, isInstalled: false };
}

async function namesOwnPart(client: TaskClient, { item }: BillLine): Promise<boolean> {
  if (item.kind !== "version") return false;
  const { part } = await client.require(designVersions, item.version);
  return part !== undefined && equalBytes(await ownerOf(client, item.version), await client.me());
}

function linesField(label: string, hint: string, structure = BILL_LINE) {
  return field.text(label, hint).structured(structure).list().optional();
}

/** The inverse of `parseLine`. Undefined if the line's quantity for this output is not a decimal number. */
function lineEntry(line: NamedLine, output: number): string | undefined {
  const { item, min, max, per, unit } = line;
  const extraDecimals = Math.log10(per / output);
  const isScalable = item.kind === "version" && Number.isInteger(extraDecimals);
  if (per !== output && !isScalable) return undefined;

  const shown = displayUnitOf(min, unit);
  const bounds = [...new Set([min, max])].map((bound) => {
    const number = formatDecimal(bound, shown.decimals + extraDecimals);
    return (number.includes(".") ? number.replace(/\.?0+$/, "") : number) + shown.name;
  });
  const names = item.kind === "class" ? [item.class] : versionsOfLine(line).map((it) => idToText("vers", it));
  return `${names.join("|")}=${bounds.join("..")}`;
}

function fieldOfLine({ item, isOptional, isInstalled }: BillLine) {
  if (item.kind === "class") return "materials";
  if (isInstalled) return "installed";
  return isOptional ? "optional" : "lines";
}

/** Throws for an imported bill that the fields cannot express, because sending it back would change it. */
async function billEntries(client: TaskClient, id: Id<"vers">) {
  const { unit } = await requirePart(client, id);
  const lines = await nameLines(client, await readBillLines(client, id));
  if (lines.length === 0) return {};

  const output = Math.min(...lines.map((it) => it.per));
  const laterRevisions = lines.some((it) => it.acceptsRevisions);
  const entries: Record<ReturnType<typeof fieldOfLine>, string[]> = {
    lines: [],
    optional: [],
    installed: [],
    materials: [],
  };
  for (const line of lines) {
    const entry = lineEntry(line, output);
    const name = fieldOfLine(line);
    const losesOptional = line.isOptional && name !== "optional";
    const gainsRevisions = laterRevisions && !line.acceptsRevisions && (await namesOwnPart(client, line));
    if (entry === undefined || losesOptional || gainsRevisions) {
      throw new InputError(
        `this form cannot show the bill's line for ${line.name}`,
        "Enter the whole bill, or import it again.",
      );
    }
    entries[name].push(entry);
  }

  return {
    ...entries,
    laterRevisions: laterRevisions ? "true" : undefined,
    per: quantityEntry(output, unit),
  };
}

export const setBill = task({
  name: "part.bill.set",
  operations: ["part.setBill"],
  audience: ["designer", "maker", "supplier"],
  title: "Set the bill",
  summary: "Replace the list of what goes into your part",
  details:
    "A line is PART=QUANTITY. It can have substitutes and a range, as in RED|PINK=0.2l..0.3l. The bill can change until the part is made, or ordered with escrow.",
  examples: ["BRK-100 SCREW-M4=4 PAINT-RED=0.25l --material steel=90g..110g --as mia"],
  input: {
    part: ownPartField(async (_, { client }, id) => !(await getIfReadable(client, fixedBills, id))),
    lines: linesField("Parts", "Parts that are taken from stock, such as SCREW-M4=4").positional(),
    optional: linesField("Optional parts", "Parts that a batch may leave out"),
    installed: linesField("Installed parts", "Parts that are installed as units with serial numbers"),
    materials: linesField("Materials", "Classes of material, such as steel=90g..110g", NAMED_VALUE)
      .inForm(ROWS.materialRange)
      .flag("material"),
    laterRevisions: field.flag(
      "Accept later revisions",
      "Each line of your own part also accepts its later revisions",
    ),
    per: measurementField(
      "Output",
      "The quantity that the lines make. The default is 1 piece, kg, m or l",
    ).optional(),
  },
  initial: {
    from: "part",
    isEdit: true,
    together: ["lines", "optional", "installed", "materials", "laterRevisions", "per"],
    read: billEntries,
  },
  execute: (client, input, run) =>
    run.submitOnly(async () => {
      const { unit } = await requirePart(client, input.part);
      const per = input.per === undefined ? baseUnitsOf(unit) : quantityIn(input.per, unit);

      const lines: BillLine[] = [];
      for (const it of input.lines ?? []) lines.push(await parseLine(client, it, per));
      for (const entry of input.optional ?? []) {
        lines.push({ ...(await parseLine(client, entry, per)), isOptional: true });
      }
      for (const entry of input.installed ?? []) {
        lines.push({ ...(await parseLine(client, entry, per)), isInstalled: true });
      }
      for (const it of input.materials ?? []) lines.push({ ...materialLine(parseMaterial(it)), per });

      if (lines.length > BILL_LINES_MAX) {
        throw new InputError(
          `the bill has ${lines.length} lines, and the limit is ${BILL_LINES_MAX}`,
          "Group some parts into a subassembly.",
        );
      }
      if (lines.length === 0) await client.confirm({ title: "Remove every line of the bill", lines: [] });

      const stored = input.laterRevisions ? await withLaterRevisions(client, lines) : lines;
      return op("part.setBill", { version: input.part, lines: stored });
    }),
  report: ({ input, shown }) => ({
    message: `Set the bill of ${shown.part}.`,
    next: [suggest("part.bill.show", idToText("vers", input.part))],
  }),
});

async function withLaterRevisions(
  client: TaskClient,
  lines: readonly BillLine[],
): Promise<readonly BillLine[]> {
  const changed: BillLine[] = [];
  for (const line of lines) {
    changed.push((await namesOwnPart(client, line)) ? { ...line, acceptsRevisions: true } : line);
  }
  return changed;
}

export interface BillRow {
  readonly line: number;
  /** Absent for a class of material. */
  readonly version: Id<"vers"> | undefined;
  readonly item: string;
  readonly quantity: string;
  readonly per: string;
  readonly notes: string;
}

/** The proven lines of a bill, as text. */
export async function describeBill(client: TaskClient, id: Id<"vers">): Promise<readonly BillRow[]> {
  const unitOf = async (it: Id<"vers">) => unitOfVersion(await client.require(designVersions, it));
  const [bill, outputUnit] = await Promise.all([client.get(bills, id), unitOf(id)]);

  const describe = async (line: BillLine, at: number): Promise<BillRow> => {
    const { item, min, max } = line;
    const versions = versionsOfLine(line);
    const [title = "", ...substitutes] = await Promise.all(versions.map((it) => versionTitle(client, it)));
    const notes = [
      line.isOptional && "optional",
      line.isInstalled && "installed",
      line.acceptsRevisions && "or a later revision",
      ...substitutes.map((it) => `or ${it}`),
    ];
    return {
      line: at + 1,
      version: versions[0],
      item: item.kind === "class" ? item.class : title,
      quantity: formatRange(min, max, item.kind === "class" ? item.unit : await unitOf(item.version)),
      per: formatQuantity(line.per, outputUnit),
      notes: notes.filter(Boolean).join(", "),
    };
  };

  const rows: BillRow[] = [];
  for (const batch of batchesOf(bill?.lines ?? [])) {
    rows.push(...(await Promise.all(batch.map((it, at) => describe(it, rows.length + at)))));
  }
  return rows;
}
