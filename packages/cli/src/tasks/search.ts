/** Commands that query the node's index. */
import {
  DESIGN_SORTS,
  type DesignSort,
  type FoundMachine,
  type FoundMaker,
  type Id,
  idFromText,
  idToText,
  isRejection,
  lots,
  type MakerMatch,
  matchMakers,
  type Page,
  participantName,
  publicLots,
  resolve,
  rfqs,
  SEARCH_PAGE_MAX,
  searchDesigns,
  searchMakers,
  shortId,
  standards,
  traceLot,
} from "@touchmark/client";
import { type Command, Option } from "commander";
import { parseLimit, withCsv } from "../common/csv.ts";
import { usageError } from "../common/errors.ts";
import { collect, parseInteger, subcommand } from "../common/flags.ts";
import type { Row } from "../common/output.ts";
import type { SessionOf } from "../common/session.ts";
import { defineTask, onRead, type Task } from "../common/task.ts";

const DEFAULT_LIMIT = "20";
const LIMIT_MAX = 100_000;
const BPS_PER_PERCENT = 100;
const DESIGN_GROUP = "Design filters:";
const MAKER_GROUP = "Maker filters (with --makers):";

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

export function addSearchTasks(program: Command, sessionOf: SessionOf): void {
  const search = defineTask(program, "search [words...]", {
    summary: "Search the catalogue of designs, or find makers",
    details:
      "A design matches if every word is in its title, description, tags or designer's name. Without words, the newest designs are listed.",
    examples: [
      'search "wheel hub"',
      "search --designer ada --max-price 5 --sort price",
      "search --makers --process fdm --region EU",
    ],
  })
    .option("--makers", "Find makers instead of designs, by most completed orders")
    .option("--limit <count>", "The most results to show", DEFAULT_LIMIT)
    .optionsGroup(DESIGN_GROUP)
    .option("--tag <tag>", "Only designs with this tag (repeatable)", collect)
    .option("--designer <participant>", "Only designs that this participant owns")
    .addOption(
      new Option("--policy <policy>", "Only designs with this licensing policy").choices([
        "open",
        "licensed",
        "private",
      ]),
    )
    .option("--licence <name>", "Only designs under this licence, such as CC-BY-4.0")
    .option("--format <extension>", "Only designs in this file format, such as stl")
    .option("--currency <code>", "Only designs priced in this currency")
    .option("--max-price <amount>", "The highest royalty per unit, such as 2.50")
    .addOption(
      new Option("--sort <order>", "The order of the results (default: relevance)").choices(DESIGN_SORTS),
    )
    .optionsGroup(MAKER_GROUP)
    .option("--process <process>", "Only makers with a machine for this process, such as fdm")
    .option("--material <material>", "Only makers with a machine for this material, such as PLA")
    .option(
      "--region <region>",
      "Where that machine is: EU, a country such as DE, or a subdivision such as DE-BY",
    )
    .option("--certified <standard>", "Only makers or machines that are certified under this standard")
    .option("--min-completed <count>", "Only makers that have completed orders for at least this many buyers")
    .option(
      "--max-disputed <percent>",
      "Only makers with disputes from at most this percentage of their buyers",
    )
    .optionsGroup("Options:");
  onRead(withCsv(search), sessionOf, async (task, words: readonly string[], flags: SearchFlags) => {
    checkFilters(search, words, flags.makers === true);
    await (flags.makers === true ? showMakers(task, flags) : showDesigns(task, words.join(" "), flags));
  });

  const match = defineTask(subcommand(program, "rfq"), "match <rfq>", {
    summary: "List the makers that can bid on an RFQ, and why",
    examples: ['rfq match "Wheel hub" --all --as cy'],
  })
    .option("--all", "Also list the makers that miss a criterion")
    .option("--limit <count>", "The most makers to show", DEFAULT_LIMIT);
  onRead(withCsv(match), sessionOf, showMatches);

  const trace = defineTask(subcommand(program, "lot"), "trace <lot>", {
    summary: "List the units made from a lot, also after splits and merges",
    details: "In members mode, it lists the units that you hold or made.",
    examples: ["lot trace PLA --as mia"],
  }).option("--limit <count>", "The most units to show", "1000");
  onRead(withCsv(trace), sessionOf, showTrace);
}

function checkFilters(search: Command, words: readonly string[], isForMakers: boolean): void {
  const otherGroup = isForMakers ? DESIGN_GROUP : MAKER_GROUP;
  const misplaced = search.options.find(
    (it) => it.helpGroupHeading === otherGroup && search.getOptionValue(it.attributeName()) !== undefined,
  );
  if (misplaced !== undefined && isForMakers)
    throw usageError(
      `${misplaced.long} filters designs, not makers`,
      `Remove ${misplaced.long} or --makers.`,
    );
  if (misplaced !== undefined) throw usageError(`${misplaced.long} filters makers`, "Add --makers.");
  if (isForMakers && words.length > 0)
    throw usageError("--makers takes no search words", "Use --process, --material, --region or --certified.");
}

/** Reads pages until it has `limitText` items. `hasMore` is true if the node may have further results. */
async function readPages<T>(
  limitText: string,
  read: (page: { readonly after: string | undefined; readonly limit: number }) => Promise<Page<T>>,
): Promise<{ readonly items: readonly T[]; readonly hasMore: boolean }> {
  const limit = parseLimit(limitText, LIMIT_MAX);
  const items: T[] = [];
  let after: string | undefined;
  do {
    const page = await read({ after, limit: Math.min(SEARCH_PAGE_MAX, limit - items.length) });
    items.push(...page.items);
    after = page.next;
  } while (after !== undefined && items.length < limit);
  return { items, hasMore: after !== undefined };
}

function noteEnd(
  { out }: Task,
  { items, hasMore }: { readonly items: readonly unknown[]; readonly hasMore: boolean },
): void {
  if (hasMore) out.note(`These are the first ${items.length}. Raise --limit to see more.`);
  if (items.length > 0) out.unproven();
}

async function showDesigns(task: Task, text: string, flags: SearchFlags): Promise<void> {
  const { client } = task;
  const { tag: tags, policy, licence, format, sort } = flags;
  const price = flags.maxPrice === undefined ? undefined : await task.money(flags.maxPrice, flags.currency);
  const currency =
    price?.currency ?? (flags.currency === undefined ? undefined : await client.currency(flags.currency));
  const designer = flags.designer === undefined ? undefined : await task.participant(flags.designer);
  const filters = {
    text,
    tags,
    designer,
    policy,
    licence,
    format,
    sort,
    currency: currency?.code,
    maxPrice: price?.amount,
  };
  const found = await readPages(flags.limit, (page) => searchDesigns(client.api, { ...filters, ...page }));
  const rows: Row[] = [];
  for (const it of found.items)
    rows.push({
      title: it.title ?? "(no title)",
      designer: it.designerName ?? task.out.id("acct", it.designer),
      royalty: await task.amount(it.price, it.currency),
      currency: it.currency,
      policy: it.policy,
      licence: it.licence,
      tags: task.session.isJson ? it.tags : it.tags.join(", "),
      version: task.out.id("vers", it.version),
      design: idToText("dsgn", it.design),
      designerId: idToText("acct", it.designer),
      summary: it.summary,
    });
  const empty = "No designs match. Try fewer words or filters.";
  task.out.list(["title", "designer", "royalty", "policy", "licence", "tags", "version"], rows, empty, {
    csvColumns: ["currency", "design", "designerId", "summary"],
  });
  noteEnd(task, found);
  const first = found.items[0]?.version;
  if (first !== undefined) task.hint(`design show ${shortId("vers", first)}`, "search --makers");
}

function machineText({ model, region, tags }: FoundMachine): string {
  const details = [region, ...tags.map((it) => it.replace(/^(?:process|material):/, ""))].filter(
    (it) => it !== "",
  );
  return details.length === 0 ? model : `${model} (${details.join(", ")})`;
}

function makerRow(task: Task, { maker, name, country, completed, late, disputed }: FoundMaker | MakerMatch) {
  return { maker: name ?? "(no name)", country, completed, late, disputed, id: task.out.id("acct", maker) };
}

function optionalInteger(flag: string, text: string | undefined, max: number): number | undefined {
  return text === undefined ? undefined : parseInteger(flag, text, 0, max);
}

async function showMakers(task: Task, flags: SearchFlags): Promise<void> {
  const { client } = task;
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
  const found = await readPages(flags.limit, (page) => searchMakers(client.api, { ...filters, ...page }));
  const rows = found.items.map((it) => ({
    ...makerRow(task, it),
    machines: it.machines.map(machineText).join("; "),
  }));
  const columns = ["maker", "country", "completed", "late", "disputed", "machines", "id"];
  task.out.list(columns, rows, "No makers match. Try fewer filters.");
  noteEnd(task, found);
  if (rows[0] !== undefined) task.hint(`order place DESIGN --maker ${rows[0].id} --qty 1 --due 14d`);
}

async function showMatches(
  task: Task,
  name: string,
  flags: { readonly all?: boolean; readonly limit: string },
) {
  const { client } = task;
  const { id } = await resolve(client, rfqs, name, {
    where: (it) => it.status === "OPEN",
    that: "that is open",
  });
  const include = flags.all === true ? "all" : "eligible";
  const found = await readPages(flags.limit, (page) => matchMakers(client.api, id, { include, ...page }));
  const rows = found.items.map((it) => {
    const listed = (label: string, isMet: boolean) => {
      const details = it.reasons.filter((reason) => reason.isMet === isMet).map((reason) => reason.detail);
      return details.length === 0 ? [] : [`${label}: ${details.join("; ")}`];
    };
    return {
      ...makerRow(task, it),
      eligible: task.session.isJson ? it.isEligible : it.isEligible ? "yes" : "no",
      machine: it.machine && machineText(it.machine),
      reasons: task.session.isJson
        ? it.reasons
        : [...listed("Lacks", false), ...listed("Has", true)].join(". ") || "The RFQ is open to every maker",
    };
  });
  const empty =
    flags.all === true
      ? "There are no makers."
      : "No maker meets the criteria. Add --all to see what each one lacks.";
  task.out.list(["maker", "eligible", "completed", "disputed", "machine", "reasons"], rows, empty, {
    csvColumns: ["id"],
  });
  noteEnd(task, found);
}

/** A full id need not be readable, because a lot that has been sold can still be traced. */
async function findLot(task: Task, name: string): Promise<Id<"lot">> {
  const { client } = task;
  const id = idFromText("lot", name);
  if (!isRejection(id) && (await client.get(publicLots, id)) !== undefined) return id;
  const me = task.hasKey ? await client.me() : undefined;
  const where = (it: { readonly owner: Uint8Array }) =>
    me === undefined || Buffer.compare(it.owner, me) === 0;
  return (await resolve(client, lots, name, { where, that: "of yours" })).id;
}

async function showTrace(task: Task, name: string, flags: { readonly limit: string }): Promise<void> {
  const { client, out } = task;
  const lot = await findLot(task, name);
  const derived: Id<"lot">[] = [];
  const found = await readPages(flags.limit, async (page) => {
    const trace = await traceLot(client.api, lot, page);
    derived.push(...trace.lots);
    return trace;
  });
  const makers = new Map<string, string>();
  const rows: (Row & { readonly serial: string })[] = [];
  for (const { id, record } of found.items) {
    const key = idToText("acct", record.maker);
    const maker = makers.get(key) ?? (await participantName(client, record.maker));
    makers.set(key, maker);
    const { serial, status, quality } = record;
    rows.push({
      serial,
      maker,
      status,
      quality,
      job: task.out.id("job", record.job),
      unit: task.out.id("unit", id),
    });
  }
  rows.sort((a, b) => a.serial.localeCompare(b.serial, "en", { numeric: true }));
  if (derived.length > 0)
    out.note(`Lots split or merged from it: ${derived.map((it) => shortId("lot", it)).join(", ")}`);
  const empty = `No units that you may see were made from ${shortId("lot", lot)}.`;
  out.list(["serial", "maker", "status", "quality", "job", "unit"], rows, empty);
  noteEnd(task, found);
}
