/** Imports parts, and the numbers under which suppliers sell them. */
import { op } from "@touchmark/client";
import { formatUnit, partLabel, partUnitOf } from "@touchmark/client/text";
import { bytesToKey, encode, type Id } from "@touchmark/core";
import {
  designVersions,
  PART_NUMBER_BYTES_MAX,
  PART_SOURCES_MAX,
  type Part,
  type PartSource,
  partMappings,
  partNumbers,
  partSource,
  partSources,
} from "@touchmark/state";
import { PartnerList } from "../files/partner-list.ts";
import { defaultCurrency } from "../parts/registration.ts";
import type { TaskClient } from "../runtime/client.ts";
import type { Change } from "./changes.ts";
import { IMPORT_INPUT, importTask, type Plan } from "./import-file.ts";
import { type FoundPart, follow, memberPartIn, nameIn, OwnParts, supplierIn } from "./lookup.ts";
import type { Layout } from "./mapping.ts";
import { newNumberIn, partNameIn, registrationOf, UNIT_MISSING } from "./new-parts.ts";
import { checkEach, groupsOf, type Row, uniqueIn } from "./row.ts";
import { partCorrection } from "./unit-corrections.ts";

export const PARTS: Layout = {
  kind: "parts",
  required: ["number"],
  optional: ["revision", "name", "unit", "divisible"],
};

/** CO-18, CO-19: an empty cell leaves the name or the unit as it is. */
function correctionOf(
  row: Row,
  version: Id<"vers">,
  known: Part,
  part: Part,
  isUnused: boolean,
): Change | undefined {
  const name = (known.hiddenName === undefined && part.name) || known.name;
  const hasUnit =
    row.cells.get("unit")?.isDefault !== true &&
    row.has("unit") &&
    (row.has("divisible") || formatUnit(known.unit) !== formatUnit(part.unit));
  const unit = hasUnit ? part.unit : known.unit;
  if (name === known.name && unit === known.unit) return undefined;
  if (unit !== known.unit && !isUnused) {
    row.fail(
      "unit",
      `the part is already used with the unit ${formatUnit(known.unit)}. To change that, give it a new revision.`,
    );
  }
  const details = [
    name !== known.name && `the name changes from ${JSON.stringify(known.name)} to ${JSON.stringify(name)}`,
    unit !== known.unit && `the unit changes from ${formatUnit(known.unit)} to ${formatUnit(unit)}`,
  ]
    .filter(Boolean)
    .join(", and ");
  row.note("number", details);
  return partCorrection([row], version, { ...known, name, unit });
}

async function planParts(client: TaskClient, rows: readonly Row[]): Promise<Plan> {
  const owner = await client.me();
  const currency = await defaultCurrency(client);
  const listed = await checkEach(rows, (row) => {
    const part: Part = {
      ...newNumberIn(row, "number"),
      name: partNameIn(row, "name"),
      unit: row.parse("unit", (it) => partUnitOf(it, row.flag("divisible"))),
    };
    return { row, part };
  });
  const wanted = groupsOf(listed, (it) => partLabel(it.part)).map(([first, ...repeats]) => {
    for (const { row, part } of repeats) {
      if (part.name !== first.part.name || part.unit !== first.part.unit) {
        row.reject(
          "number",
          `row ${first.row.number} has this number with another name or unit. Give each part its own number or revision.`,
        );
      }
    }
    return {
      ...first,
      same: [first, ...repeats].map((it) => it.row).filter((it) => it.problem === undefined),
    };
  });
  const ids = await client.getMany(
    partNumbers,
    wanted.map(({ part: { number, revision } }) => ({ owner, number, revision })),
  );
  const stored = await follow(client, designVersions, ids);
  const changes = await checkEach(wanted, ({ row, part, same }, at) => {
    const id = ids[at];
    const known = stored[at];
    if (known === undefined && !row.has("unit")) for (const it of same) it.reject("unit", UNIT_MISSING);
    return id && known?.part
      ? correctionOf(row, id, known.part, part, known.isUnused === true)
      : registrationOf({ part, rows: same }, currency);
  });
  // A transaction has one kind of operation.
  return { changes: groupsOf(changes, (it) => it.op.kind).flat() };
}

export const importParts = importTask({
  name: "import.parts",
  operations: ["part.register", "part.correct"],
  title: "Import parts",
  summary: "Register the parts in a CSV or XLSX file",
  layout: PARTS,
  advice:
    "List a part's newest revision last. A repeated import corrects names, and the units of unused parts.",
  examples: ["parts.csv --as mia", 'items.csv --column "number=Item Code|Item Name" --dry-run --as mia'],
  input: IMPORT_INPUT,
  plan: planParts,
});

export const SUPPLIER_PARTS: Layout = {
  kind: "supplier-parts",
  required: ["part", "supplierPart"],
  optional: ["revision", "supplier", "member"],
};
/** The sources of a part share one entry, which does not repeat the id. */
const SOURCE_COST = { stateBytes: -24, eventBytes: 55, quotaUnits: 0.6 };
const FIRST_SOURCE_COST = { ...SOURCE_COST, stateBytes: 60 };

async function sourceIn(
  client: TaskClient,
  row: Row,
  part: FoundPart,
  partners: PartnerList,
): Promise<PartSource> {
  if (row.has("member")) return { kind: "version", version: await memberPartIn(client, row, part) };
  const supplier = supplierIn(row, partners).reference;
  return { kind: "outside", supplier, number: row.required("supplierPart", PART_NUMBER_BYTES_MAX) };
}

async function planSources(client: TaskClient, rows: readonly Row[]): Promise<Plan> {
  const owner = await client.me();
  const parts = await OwnParts.read(
    client,
    rows.map((it) => nameIn(it)),
  );
  const partners = await PartnerList.read(client);
  const wanted = await checkEach(rows, async (row) => {
    const part = parts.named(row);
    return { row, version: part.version, source: await sourceIn(client, row, part, partners) };
  });
  const groups = groupsOf(wanted, (it) => bytesToKey(it.version));
  const stored = await client.getMany(
    partSources,
    groups.map(([it]) => it.version),
  );
  const keyOf = (source: PartSource) => bytesToKey(encode(partSource, source));
  const requireUnique = uniqueIn("supplierPart", "A member's part can stand for only one of yours.");
  const changes: Change[] = [];
  for (const [at, group] of groups.entries()) {
    const known = new Set(stored[at]?.map(keyOf));
    await checkEach(group, async ({ row, version, source }) => {
      // A price list repeats a supplier's part for each quantity.
      if (known.has(keyOf(source))) return;
      if (known.size === PART_SOURCES_MAX) {
        row.fail("part", `a part has at most ${PART_SOURCES_MAX} suppliers' parts`);
      }
      if (source.kind === "version") {
        requireUnique(row, `${row.raw("member")}/${row.raw("supplierPart")}`);
        if (await client.get(partMappings, { owner, version: source.version })) {
          row.fail("supplierPart", "it is already mapped to another of your parts");
        }
      }
      const cost = known.size === 0 ? FIRST_SOURCE_COST : SOURCE_COST;
      known.add(keyOf(source));
      changes.push({ rows: [row], op: op("part.map", { mappings: [{ version, source }] }), cost });
    });
  }
  return { changes, partners };
}

export const importSupplierParts = importTask({
  name: "import.supplier-parts",
  operations: ["part.map"],
  title: "Import suppliers' parts",
  summary: "Map your parts to suppliers' part numbers from a CSV or XLSX file",
  layout: SUPPLIER_PARTS,
  advice: "Each row names an outside supplier or a member of the network.",
  examples: ["supplier-parts.csv --as mia"],
  input: IMPORT_INPUT,
  plan: planSources,
});
