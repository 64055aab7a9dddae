/** Commands that query the node's index. */

import {
  DESIGN_SORTS,
  type DesignSort,
  type FoundMachine,
  type FoundMaker,
  type MakerMatch,
  matchMakers,
  searchDesigns,
  searchMakers,
} from "@touchmark/api";
import { shortId } from "@touchmark/client/text";
import { idToText } from "@touchmark/core";
import { rfqs, standards } from "@touchmark/state";
import { collectPages, type PageReader, resolve } from "@touchmark/tasks";
import { Option } from "commander";
import { command } from "../session/command.ts";
import type { Invocation } from "../session/invocation.ts";
import { withWarnings } from "../session/warnings.ts";
import { parseLimit } from "../terminal/csv.ts";
import { usageError } from "../terminal/errors.ts";
import { collect, parseInteger } from "../terminal/flags.ts";
import type { Row } from "../terminal/output.ts";

const DEFAULT_LIMIT = "20";
const LIMIT_MAX = 100_000;
const BPS_PER_PERCENT = 100;
const POLICIES = ["open", "licensed"];

interface SearchFlags {
  readonly makers?: boolean;
  readonly limit: string;
  readonly tag?: readonly string[];
  readonly designer?: string;
  readonly policy?: string;
  readonly licence?: string;
  readonly format?: string;
  readonly currency?: string;
  readonly maxPrice?: string;
  readonly sort?: DesignSort;
  readonly process?: string;
  readonly material?: string;
  readonly region?: string;
  readonly certified?: string;
  readonly minCompleted?: string;
  readonly maxDisputed?: string;
}

const DESIGN_FLAGS = [
  new Option("--tag <tag>", "Only designs with this tag (repeatable)").argParser(collect),
  new Option("--designer <participant>", "Only designs that this participant owns"),
  new Option("--policy <policy>", "Only designs with this licensing policy").choices(POLICIES),
  new Option("--licence <name>", "Only designs under this licence, such as CC-BY-4.0"),
  new Option("--format <extension>", "Only designs in this file format, such as stl"),
  new Option("--currency <code>", "Only designs priced in this currency"),
  new Option("--max-price <amount>", "The highest royalty per unit, such as 2.50"),
  new Option("--sort <order>", "The order of the results (default: relevance)").choices(DESIGN_SORTS),
].map((it) => it.helpGroup("Design filters:"));

const MAKER_FLAGS = [
  new Option("--process <process>", "Only makers with a machine for this process, such as fdm"),
  new Option("--material <material>", "Only makers with a machine for this material, such as PLA"),
  new Option(
    "--region <region>",
    "Where that machine is: EU, a country such as DE, or a subdivision such as DE-BY",
  ),
  new Option("--certified <standard>", "Only makers or machines that are certified under this standard"),
  new Option(
    "--min-completed <count>",
    "Only makers that have completed orders for at least this many buyers",
  ),
  new Option(
    "--max-disputed <percent>",
    "Only makers with disputes from at most this percentage of their buyers",
  ),
].map((it) => it.helpGroup("Maker filters (with --makers):"));

export const addSearchCommands = command("search [words...]", {
  summary: "Search the catalogue of designs, or find makers",
  details:
    "A design matches if every word is in its title, description, tags or designer's name, and a maker by its name. Prefixes and small typos match too. Without words, the newest designs are listed.",
  examples: [
    'search "wheel hub"',
    "search --designer ada --max-price 5 --sort price",
    "search --makers --process fdm --region EU --as cy",
  ],
  flags: [
    ["--makers", "Find makers instead of designs, by most completed orders"],
    ["--limit <count>", "The most results to show", DEFAULT_LIMIT],
    ...DESIGN_FLAGS,
    ...MAKER_FLAGS,
  ],
  csv: true,
}).onRead(async (cli, words: readonly string[], flags: SearchFlags) => {
  checkFilters(flags);
  await (flags.makers === true
    ? showMakers(cli, words.join(" "), flags)
    : showDesigns(cli, words.join(" "), flags));
});

export const addMatchCommand = command("trade rfq match <rfq>", {
  summary: "List the makers that can bid on an RFQ, and why",
  examples: ['trade rfq match "Wheel hub" --all --as cy'],
  flags: [
    ["--all", "Also list the makers that miss a criterion"],
    ["--limit <count>", "The most makers to show", DEFAULT_LIMIT],
  ],
  csv: true,
}).onRead(showMatches);

function checkFilters(flags: SearchFlags): void {
  const isForMakers = flags.makers === true;
  const misplaced = (isForMakers ? DESIGN_FLAGS : MAKER_FLAGS).find((it) => it.attributeName() in flags);
  if (misplaced !== undefined && isForMakers)
    throw usageError(
      `${misplaced.long} filters designs, not makers`,
      `Remove ${misplaced.long} or --makers.`,
    );
  if (misplaced !== undefined) throw usageError(`${misplaced.long} filters makers`, "Add --makers.");
}

/** Reads pages until it has `limitText` items. `hasMore` is true if the node may have further results. */
export async function readPages<T>(
  limitText: string,
  read: PageReader<T>,
): Promise<{ readonly items: readonly T[]; readonly hasMore: boolean }> {
  const { items, next } = await collectPages(read, { limit: parseLimit(limitText, LIMIT_MAX) });
  return { items, hasMore: next !== undefined };
}

export function noteEnd(
  { out }: Invocation,
  { items, hasMore }: { readonly items: readonly unknown[]; readonly hasMore: boolean },
): void {
  if (hasMore) out.note(`These are the first ${items.length}. Raise --limit to see more.`);
  if (items.length > 0) out.unproven();
}

async function showDesigns(cli: Invocation, text: string, flags: SearchFlags): Promise<void> {
  const { client } = cli;
  const { tag: tags, policy, licence, format, sort } = flags;
  const price = flags.maxPrice === undefined ? undefined : await cli.money(flags.maxPrice, flags.currency);
  const currency =
    price?.currency ?? (flags.currency === undefined ? undefined : await client.currency(flags.currency));
  const designer = flags.designer === undefined ? undefined : await cli.participant(flags.designer);
  const filters = {
    q: text,
    tags,
    designer,
    policy,
    licence,
    format,
    sort,
    currency: currency?.code,
    maxPrice: price?.amount,
  };
  const found = await readPages(flags.limit, (page) =>
    client.api.call(searchDesigns, { ...filters, ...page }),
  );
  const rows: Row[] = [];
  for (const it of found.items)
    rows.push({
      title: it.title ?? "(no title)",
      designer: it.designerName ?? cli.out.id("acct", it.designer),
      royalty: await cli.amount(it.price, it.currency),
      currency: it.currency,
      policy: it.policy,
      licence: it.licence,
      tags: cli.out.items(it.tags),
      version: cli.out.id("vers", it.version),
      design: idToText("dsgn", it.design),
      designerId: idToText("acct", it.designer),
      summary: it.summary,
    });
  const empty = "No designs match. Try fewer words or filters.";
  const table = await withWarnings(
    cli.session,
    rows,
    found.items.map((it) => idToText("vers", it.version)),
  );
  const columns = ["title", "designer", "royalty", "policy", "licence", "tags", "version", ...table.columns];
  cli.out.list(columns, table.rows, empty, {
    csvColumns: ["currency", "design", "designerId", "summary"],
  });
  noteEnd(cli, found);
  const first = found.items[0]?.version;
  if (first !== undefined) cli.hint(`design show ${shortId("vers", first)}`, "search --makers");
}

function machineText({ model, region, tags }: FoundMachine): string {
  const details = [region, ...tags.map((it) => it.replace(/^(?:process|material):/, ""))].filter(
    (it) => it !== "",
  );
  return details.length === 0 ? model : `${model} (${details.join(", ")})`;
}

function machineJson({ model, region, tags }: FoundMachine): Row {
  return { model, region, tags };
}

function makerRow(
  cli: Invocation,
  { maker, name, country, completed, late, disputed }: FoundMaker | MakerMatch,
) {
  return { maker: name ?? "(no name)", country, completed, late, disputed, id: cli.out.id("acct", maker) };
}

function optionalInteger(flag: string, text: string | undefined, max: number): number | undefined {
  return text === undefined ? undefined : parseInteger(flag, text, 0, max);
}

async function showMakers(cli: Invocation, name: string, flags: SearchFlags): Promise<void> {
  const { client } = cli;
  const { process, material, region, certified } = flags;
  const current = {
    where: (it: { readonly status: string }) => it.status === "CURRENT",
    that: "that is current",
  };
  const standard =
    certified === undefined ? undefined : (await resolve(client, standards, certified, current)).id;
  const minCompleted = optionalInteger("--min-completed", flags.minCompleted, LIMIT_MAX);
  const percent = optionalInteger("--max-disputed", flags.maxDisputed?.replace(/%$/, ""), 100);
  const filters = {
    process,
    material,
    region,
    standard,
    minCompleted,
    maxDisputedBps: percent && percent * BPS_PER_PERCENT,
  };
  const found = await readPages(flags.limit, (page) =>
    client.api.call(searchMakers, { q: name || undefined, ...filters, ...page }),
  );
  const rows = found.items.map((it) => ({
    ...makerRow(cli, it),
    machines: cli.session.isJson ? it.machines.map(machineJson) : it.machines.map(machineText).join("; "),
  }));
  const columns = ["maker", "country", "completed", "late", "disputed", "machines", "id"];
  cli.out.list(columns, rows, "No makers match. Try fewer filters.");
  noteEnd(cli, found);
  if (rows[0] !== undefined) cli.hint(`order create DESIGN --maker ${rows[0].id} --qty 1 --due 14d`);
}

async function showMatches(
  cli: Invocation,
  name: string,
  flags: { readonly all?: boolean; readonly limit: string },
) {
  const { client } = cli;
  const { id } = await resolve(client, rfqs, name, {
    where: (it) => it.status === "OPEN",
    that: "that is open",
  });
  const include = flags.all === true ? "all" : "eligible";
  const found = await readPages(flags.limit, (page) =>
    client.api.call(matchMakers, { id, include, ...page }),
  );
  const rows = found.items.map((it) => {
    const listed = (label: string, isMet: boolean) => {
      const details = it.reasons.filter((reason) => reason.isMet === isMet).map((reason) => reason.detail);
      return details.length === 0 ? [] : [`${label}: ${details.join("; ")}`];
    };
    return {
      ...makerRow(cli, it),
      eligible: cli.session.isJson ? it.isEligible : it.isEligible ? "yes" : "no",
      machine: it.machine && (cli.session.isJson ? machineJson : machineText)(it.machine),
      reasons: cli.session.isJson
        ? it.reasons
        : [...listed("Lacks", false), ...listed("Has", true)].join(". ") || "The RFQ is open to every maker",
    };
  });
  const empty =
    flags.all === true
      ? "There are no makers."
      : "No maker meets the criteria. Add --all to see what each one lacks.";
  cli.out.list(["maker", "eligible", "completed", "disputed", "machine", "reasons"], rows, empty, {
    csvColumns: ["id"],
  });
  noteEnd(cli, found);
}
