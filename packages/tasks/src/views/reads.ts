import { DESIGN_SORTS, INBOX_GROUPS, type Inbox, searchDesigns } from "@touchmark/api";
import { InputError } from "@touchmark/client";
import { shortId } from "@touchmark/client/text";
import { type Id, idToText } from "@touchmark/core";
import { read } from "../declarations/read.ts";
import { pageFields } from "../declarations/read-fields.ts";
import { field } from "../fields/field.ts";
import { priceField } from "../fields/transfer.ts";
import { INBOX_GROUP_TITLES, readInbox } from "../overview/inbox.ts";
import { resolveParticipant } from "../records/names.ts";
import { collectPages } from "../records/pages.ts";
import { describeWarning, readWarnings, warningsOf } from "../records/warnings.ts";
import { suggest } from "../runtime/task-runner.ts";
import { inboxSuggestions, inboxSummary, withDealTexts } from "./inbox-text.ts";

const ROWS = { default: 20, max: 100_000 };

function inboxWarnings({ isComplete, next = [] }: Inbox): readonly string[] {
  if (isComplete) return [];
  if (next.length === 0) {
    return [
      "Some items may be missing. The node may be rebuilding its index, or your server did not answer.",
    ];
  }

  return next.map(
    ({ group, cursor }) =>
      `"${INBOX_GROUP_TITLES[group]}" has another page. Continue with the group ${group}, after ${cursor}.`,
  );
}

export const showInbox = read({
  name: "inbox",
  summary: "Show what waits for you, by urgency, with the steps for each item",
  examples: ["--as mia"],
  input: {
    group: field.choice("Group", "Show only this group", INBOX_GROUPS).optional(),
    cursor: field.text("Cursor", "Start at the group's next page").optional().flag("after"),
    // A registrar's applications are personal data, so an HTTP caller must not be able to ask for them.
    hasApplications: field.provided<boolean>("Applications", (it) => it).optional(),
  },
  async load(client, { group, cursor, hasApplications }) {
    if (cursor !== undefined && group === undefined) {
      throw new InputError("a cursor belongs to one group", "Name the group too.");
    }

    const withoutApplications = { readApplications: () => Promise.resolve([]) };
    const inbox = await readInbox(client, { group, cursor, ...(hasApplications ? {} : withoutApplications) });

    const rows = (await withDealTexts(client, inbox.items)).map(async (it) => ({
      ...it,
      summary: inboxSummary(it.action),
      steps: await inboxSuggestions(it),
    }));

    const { isComplete, next = [] } = inbox;
    return { items: await Promise.all(rows), isComplete, next, warnings: inboxWarnings(inbox) };
  },
  isProven: false,
  output: (out) => ({
    items: out.table(
      "Inbox",
      (it) => it.items,
      (row) => ({
        action: row.text("Action", (it) => it.action),
        summary: row.text("Summary", (it) => it.summary),
        record: row.text("Record", (it) => it.record),
        name: row.text("Name", (it) => it.name),
        deadline: row.time("Deadline", (it) => it.deadline),
        otherwise: row.text("Otherwise", (it) => it.otherwise),
        steps: row.list(
          (it) => it.steps,
          (item) => item.step("Commands", (it) => [it]),
          "; ",
        ),
        party: row.participant("Other party", (it) => it.party?.id),
        amount: row.moneyIn((it) => it.price?.currency ?? "")("Amount", (it) => it.price?.amount),
        currency: row.currency((it) => it.price?.currency),
        group: row.text("Group", (it) => it.group),
      }),
    ),
    nextPages: out
      .table(
        "Next pages",
        (it) => it.next,
        (row) => ({
          group: row.text("Group", (it) => it.group),
          cursor: row.text("Cursor", (it) => it.cursor),
        }),
      )
      .only("json"),
    isComplete: out.flag("Complete", (it) => it.isComplete).only("json"),
    warnings: out.warnings((it) => it.warnings),
  }),
});

export const searchCatalogue = read({
  name: "design.search",
  summary: "Search the catalogue of designs",
  details:
    "A design matches if every word is in its title, description, tags or designer's name. Prefixes and small typos match too. Without words, the newest designs are listed.",
  examples: ['"wheel hub"', "--designer ada --max-price 5 --sort price"],
  input: {
    words: field.text("Words", "The words to search for").list().optional().positional(),
    tags: field.text("Tag", "Only designs with this tag").list().optional().flag("tag"),
    designer: field
      .parsed<Id<"acct">>("Designer", "Only designs that this participant owns", {
        argument: "participant",
        parse: (text, { client }) => resolveParticipant(client, text),
      })
      .optional(),
    policy: field
      .choice("Policy", "Only designs with this licensing policy", ["open", "licensed"])
      .optional(),
    licence: field.text("Licence", "Only designs under this licence, such as CC-BY-4.0").optional(),
    format: field.text("Format", "Only designs in this file format, such as stl").optional(),
    currency: field.currency("Only designs priced in this currency").optional(),
    maxPrice: priceField("Highest price", "The highest royalty per unit, such as 2.50"),
    sort: field.choice("Order", "The order of the results (default: relevance)", DESIGN_SORTS).optional(),
    ...pageFields("designs", ROWS.default, ROWS.max),
  },
  async load(client, { words, maxPrice, currency, limit, cursor, ...filters }) {
    const query = {
      ...filters,
      q: words?.join(" ") ?? "",
      currency: maxPrice?.currency ?? currency,
      maxPrice: maxPrice?.amount,
    };
    const { items, next } = await collectPages(
      (page) => client.api.call(searchDesigns, { ...query, ...page }),
      { limit, after: cursor },
    );
    const all = await readWarnings(
      client.api,
      items.map((it) => idToText("vers", it.version)),
    );
    return {
      next,
      items: items.map((it) => ({ ...it, warnings: warningsOf(all, [idToText("vers", it.version)]) })),
    };
  },
  isProven: false,
  hints: ({ items: [first] }) =>
    first ? [suggest("design.show", idToText("vers", first.version)), suggest("trade.makers")] : [],
  output: (out) => ({
    items: out.table(
      "Designs",
      (it) => it.items,
      (row) => ({
        title: row.text("Title", (it) => it.title).otherwise("(no title)"),
        designerName: row.text("Designer", (it) => it.designerName ?? idToText("acct", it.designer)),
        royalty: row.moneyIn((it) => it.currency)("Royalty", (it) => it.price),
        policy: row.text("Policy", (it) => it.policy),
        licence: row.text("Licence", (it) => it.licence),
        tags: row.texts("Tags", (it) => it.tags),
        version: row.reference(
          "Version",
          "vers",
          (it) => it.version,
          (it) => shortId("vers", it.version),
        ),
        warnings: row.texts("Warnings", (it) => it.warnings.map(describeWarning)).optional(),
        currency: row.currency((it) => it.currency),
        design: row.reference("Design", "dsgn", (it) => it.design).only("csv", "json"),
        designer: row.reference("Designer id", "acct", (it) => it.designer).only("csv", "json"),
        summary: row.text("Summary", (it) => it.summary).only("csv", "json"),
      }),
      "No designs match. Try fewer words or filters.",
    ),
    ...out.page((it) => it),
  }),
});
