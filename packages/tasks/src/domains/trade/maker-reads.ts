import {
  type FoundMachine,
  type FoundMaker,
  type MakerMatch,
  matchMakers,
  searchMakers,
} from "@touchmark/api";
import { shortId } from "@touchmark/client/text";
import { rfqs, standards } from "@touchmark/state";
import { tableColumns } from "../../declarations/output-kinds.ts";
import { read } from "../../declarations/read.ts";
import { pageFields, subjectField } from "../../declarations/read-fields.ts";
import { field } from "../../fields/field.ts";
import { resolve } from "../../records/names.ts";
import { collectPages } from "../../records/pages.ts";

const ROWS = { default: 20, max: 100_000 };
const BUYERS_MAX = 100_000;

function machineText({ model, region, tags }: FoundMachine): string {
  const details = [region, ...tags.map((it) => it.replace(/^(?:process|material):/, ""))].filter(
    (it) => it !== "",
  );
  return details.length === 0 ? model : `${model} (${details.join(", ")})`;
}

const MAKER_COLUMNS = tableColumns<FoundMaker | MakerMatch>((out) => ({
  maker: out.text("Maker", (it) => it.name).otherwise("(no name)"),
  id: out.reference(
    "Id",
    "acct",
    (it) => it.maker,
    (it) => shortId("acct", it.maker),
  ),
  country: out.text("Country", (it) => it.country),
  completed: out.integer("Completed", (it) => it.completed),
  late: out.integer("Late", (it) => it.late),
  disputed: out.integer("Disputed", (it) => it.disputed),
}));

export const showMakers = read({
  name: "trade.makers",
  summary: "Find makers, by most completed orders",
  examples: ["--as cy", "--process fdm --region EU --as cy"],
  input: {
    words: field.text("Words", "Words of the maker's name").list().optional().positional(),
    process: field.text("Process", "Only makers with a machine for this process, such as fdm").optional(),
    material: field.text("Material", "Only makers with a machine for this material, such as PLA").optional(),
    region: field
      .text("Region", "Where that machine is: EU, a country such as DE, or a subdivision such as DE-BY")
      .optional(),
    certified: field
      .text("Standard", "Only makers or machines that are certified under this standard")
      .optional(),
    minCompleted: field
      .integer(
        "Buyers",
        "Only makers that have completed orders for at least this many buyers",
        0,
        BUYERS_MAX,
      )
      .optional(),
    maxDisputed: field
      .percent("Disputes", "Only makers with disputes from at most this percentage of their buyers")
      .optional(),
    ...pageFields("makers", ROWS.default, ROWS.max),
  },
  async load(client, { words, certified, maxDisputed, limit, cursor, ...filters }) {
    const standard =
      certified === undefined
        ? undefined
        : await resolve(client, standards, certified, {
            where: (it) => it.status === "CURRENT",
            that: "that is current",
          });
    const query = { ...filters, q: words?.join(" "), standard: standard?.id, maxDisputedBps: maxDisputed };
    return await collectPages((page) => client.api.call(searchMakers, { ...query, ...page }), {
      limit,
      after: cursor,
    });
  },
  isProven: false,
  hints: ({ items: [first] }) =>
    first ? [{ task: "order.create", values: { maker: shortId("acct", first.maker) } }] : [],
  output: (out) => ({
    items: out.table(
      "Makers",
      (it) => it.items,
      (row) => ({
        ...MAKER_COLUMNS,
        machines: row.texts("Machines", (it) => it.machines.map(machineText)),
      }),
      "No makers match. Try fewer filters.",
    ),
    ...out.page((it) => it),
  }),
});

function reasonsOf({ reasons }: MakerMatch, isMet: boolean): readonly string[] {
  return reasons.filter((it) => it.isMet === isMet).map((it) => it.detail);
}

export const showRfqMatches = read({
  name: "trade.rfq.match",
  summary: "List the makers that can bid on an RFQ, and why",
  examples: ['"Wheel hub" --all --as cy'],
  input: {
    rfq: subjectField(rfqs, "The RFQ's id, or the title of its design", (client, text) =>
      resolve(client, rfqs, text, { where: (it) => it.status === "OPEN", that: "that is open" }),
    ),
    all: field.flag("All", "Also list the makers that miss a criterion"),
    ...pageFields("makers", ROWS.default, ROWS.max),
  },
  async load(client, { rfq: id, all, limit, cursor }) {
    const include = all ? "all" : "eligible";
    return await collectPages((page) => client.api.call(matchMakers, { id, include, ...page }), {
      limit,
      after: cursor,
    });
  },
  isProven: false,
  output: (out) => ({
    items: out.table(
      "Makers",
      (it) => it.items,
      (row) => ({
        ...MAKER_COLUMNS,
        eligible: row.flag("Eligible", (it) => it.isEligible),
        machine: row.text("Machine", (it) => it.machine && machineText(it.machine)),
        lacks: row.texts("Lacks", (it) => reasonsOf(it, false)).optional(),
        has: row.texts("Has", (it) => reasonsOf(it, true)).optional(),
      }),
      "No maker meets the criteria. List all makers to see what each one lacks.",
    ),
    ...out.page((it) => it),
  }),
});
