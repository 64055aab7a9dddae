import { formatUnit, partLabel, shortId } from "@touchmark/client/text";
import { equalBytes, type Id, idToText } from "@touchmark/core";
import { read } from "../../declarations/read.ts";
import { PERIOD_FIELDS, pageFields, statusField } from "../../declarations/read-fields.ts";
import { field } from "../../fields/field.ts";
import { resolveVersion } from "../../records/design-lookup.ts";
import { searchParts } from "../../records/part-lookup.ts";
import { warningLines } from "../../records/warnings.ts";
import { confidentialValues } from "../../shared/files/confidential.ts";
import { describeBill } from "./bill.ts";
import { readPartPage } from "./part-page.ts";
import { versionState } from "./states.ts";
import { readPartUsage, usageOutputs } from "./usage.ts";

const ROWS = { default: 100, max: 1_000_000 };
const HIDDEN_NAME = "(hidden)";
const STATUSES = { LIVE: versionState.badges.LIVE, RETIRED: versionState.badges.RETIRED };

const PART = field
  .parsed<Id<"vers">>("Part", "NUMBER, NUMBER@REVISION, COMPANY/NUMBER or an id", {
    parse: async (text, { client }) => (await resolveVersion(client, text)).id,
  })
  .positional();

export const listOwnParts = read({
  name: "part.list",
  summary: "List or search your parts",
  details: "A part matches if every word is within its number, its name or a supplier's number for it.",
  examples: ["--as mia", "bracket --as mia"],
  input: {
    words: field.text("Words", "The words to search for").list().optional().positional(),
    status: statusField(Object.keys(STATUSES)),
    ...PERIOD_FIELDS,
    ...pageFields("parts", ROWS.default, ROWS.max),
  },
  load: (client, { words, limit, cursor, ...filter }) =>
    searchParts(client, words?.join(" ") ?? "", limit, cursor, filter),
  isProven: false,
  output: (out) => ({
    items: out.table(
      "Parts",
      (it) => it.items,
      (row) => ({
        number: row.text("Number", (it) => it.part.number),
        revision: row.text("Revision", (it) => it.part.revision),
        name: row.text("Name", ({ part }) => (part.hiddenName ? HIDDEN_NAME : part.name)),
        unit: row.text("Unit", (it) => formatUnit(it.part.unit)),
        status: row.status(STATUSES, (it) => (it.isRetired ? "RETIRED" : "LIVE")),
        part: row.reference(
          "Id",
          "vers",
          (it) => it.version,
          (it) => shortId("vers", it.version),
        ),
      }),
      "No parts to show.",
    ),
    ...out.page((it) => it),
  }),
});

export const showPart = read({
  name: "part.show",
  summary: "Show a part with its suppliers, your stock, open orders and where it is used",
  examples: ["BRK-100 --as mia"],
  input: { part: PART },
  async load(client, { part: id }) {
    const page = await readPartPage(client, id);
    const names = await confidentialValues(client, page.nameFile);
    return { ...page, names, warnings: await warningLines(client.api, [idToText("vers", id)]) };
  },
  isProven: true,
  proofNote: "Stock, orders, uses and warnings come from the node's index.",
  // It decrypts a hidden name.
  isLocal: true,
  title: (it) => partLabel(it.part),
  description: (it) => it.part.name || "Part",
  output: (out) => ({
    part: out.text("Id", (it) => idToText("vers", it.id)).only("text", "json"),
    number: out.text("Number", (it) => it.part.number).only("text", "json"),
    revision: out.text("Revision", (it) => it.part.revision).only("text", "json"),
    name: out
      .text("Name", ({ part, names }) =>
        part.hiddenName ? (names?.[partLabel(part)] ?? HIDDEN_NAME) : part.name,
      )
      .only("text", "json"),
    nameFile: out
      .text("Name file", (it) => it.nameFile && idToText("file", it.nameFile))
      .only("text", "json"),
    owner: out.participant("Owner", (it) => it.owner),
    unit: out.text("Unit", (it) => formatUnit(it.part.unit)),
    status: out.derivedState(STATUSES, (it) => versionState.of(it.version)),
    newest: out.reference(
      "Newest revision",
      "vers",
      ({ newest, id }) => (newest && !equalBytes(newest, id) ? newest : undefined),
      (it) => it.newestTitle,
    ),
    boughtAs: out.texts("Bought as", (it) => it.boughtAs),
    madeBy: out.texts("Made by", (it) => it.madeBy),
    ...usageOutputs(out, (it) => it.usage),
    warnings: out.warnings((it) => it.warnings),
  }),
});

export const showPartUsage = read({
  name: "part.usage",
  summary: "Show your stock of a part, its open orders and where it is used",
  details: "This covers all revisions, and the suppliers' parts that you buy as them.",
  examples: ["SCREW-M4 --as mia"],
  input: { part: PART },
  load: (client, { part }) => readPartUsage(client, part),
  isProven: false,
  output: (out) => usageOutputs(out, (it) => it),
});

export const showBill = read({
  name: "part.bill.show",
  summary: "Show what goes into a part",
  examples: ["BRK-100 --as mia"],
  input: { part: PART },
  load: (client, { part }) => describeBill(client, part),
  isProven: true,
  output: (out) => ({
    items: out.table(
      "Bill of materials",
      (rows) => rows,
      (row) => ({
        line: row.integer("Line", (it) => it.line).wide(),
        item: row.text("Item", (it) => it.item).only("text", "csv", "json"),
        link: row
          .reference(
            "Part",
            "vers",
            (it) => it.version,
            (it) => it.item,
          )
          .only("web")
          .optional(),
        material: row
          .text("Material", (it) => (it.version ? undefined : it.item))
          .only("web")
          .optional(),
        quantity: row.text("Quantity", (it) => it.quantity),
        per: row.text("Per", (it) => it.per),
        notes: row.text("Notes", (it) => it.notes),
        part: row.reference("Part", "vers", (it) => it.version).only("csv", "json"),
      }),
      "There is no bill that you may read.",
    ),
  }),
});
