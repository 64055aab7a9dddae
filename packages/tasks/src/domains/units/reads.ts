import { isInPeriod, listDiversions } from "@touchmark/api";
import { InputError } from "@touchmark/client";
import { findCompanyPrefix } from "@touchmark/client/light";
import { parseGtin } from "@touchmark/client/text";
import { type Id, idToText } from "@touchmark/core";
import { companyPrefixes, isCompanyPrefix, normalizeGtin, units } from "@touchmark/state";
import { entityList } from "../../declarations/entity-list.ts";
import { read } from "../../declarations/read.ts";
import { PERIOD_FIELDS, pageFields } from "../../declarations/read-fields.ts";
import { field } from "../../fields/field.ts";
import { collectPages } from "../../records/pages.ts";
import { describeQuality } from "../../records/quality.ts";
import type { TaskClient } from "../../runtime/client.ts";
import { suggest } from "../../runtime/task-runner.ts";
import { unitState } from "./states.ts";

/** 8 and 12 digits can be a prefix or a GTIN, so both are tried. */
async function findPrefix(client: TaskClient, text: string) {
  if (!isCompanyPrefix(text)) return await findCompanyPrefix(client, parseGtin(text));
  const record = await client.get(companyPrefixes, text);
  const gtin = normalizeGtin(text);
  if (record !== undefined) return { prefix: text, ...record };
  return gtin === undefined ? undefined : await findCompanyPrefix(client, gtin);
}

export const showCompanyPrefix = read({
  name: "unit.gtin.show",
  summary: "Show the participant that a GTIN or a company prefix belongs to",
  details: "To show an item instead, name its unit as GTIN/SERIAL or its lot as GTIN/BATCH.",
  examples: ["9521234000013", "9521234"],
  input: {
    gtin: field
      .parsed("GTIN", "A GTIN or a company prefix", { argument: "gtin", parse: (it) => it })
      .positional(),
  },
  async load(client, { gtin }) {
    const found = await findPrefix(client, gtin);
    if (found !== undefined) return found;
    throw new InputError(
      `no confirmed company prefix matches ${gtin}`,
      "A registrar can confirm one.",
      "NOT_FOUND",
      { fix: { ...suggest("unit.gtin.confirm-prefix"), by: "A registrar" } },
    );
  },
  isProven: true,
  output: (out) => ({
    prefix: out.text("Prefix", (it) => it.prefix),
    holder: out.participant("Holder", (it) => it.holder),
    predecessors: out.list(
      (it) => it.predecessors,
      (item) => item.participant("Predecessors", (it) => it),
    ),
    registrar: out.participant("Registrar", (it) => it.registrar),
  }),
});

/** `unit list` also shows the pieces of a batch, which have no id. */
function listedUnitId({ id }: { readonly id?: Id<"unit"> }): string | undefined {
  return id && idToText("unit", id);
}

export const unitList = entityList(units, {
  title: "Units",
  roles: { any: "All", maker: "Made by you", owner: "Owned by you", offer: "Offered to you" },
  columns: (out) => ({
    serial: out.text("Serial number", (it) => it.record.serial),
    design: out.reference("Part", "vers", (it) => it.record.version),
    maker: out.participant("Maker", (it) => it.record.maker).wide(),
    owner: out.participant("Owner", (it) => it.record.owner).wide(),
    status: out.state(unitState, (it) => it.record, listedUnitId),
    quality: out.text("Quality", (it) => describeQuality(it.record)).wide(),
  }),
});

const DIVERSION_ROWS = { default: 1_000, max: 1_000_000 };

export const showDiversions = read({
  name: "unit.diversions",
  summary: "List sales and scans of your units outside their intended market",
  details: "Covers the units that you made or designed.",
  examples: ["--as mia"],
  input: { ...PERIOD_FIELDS, ...pageFields("sales and scans", DIVERSION_ROWS.default, DIVERSION_ROWS.max) },
  async load(client, { limit, cursor, ...period }) {
    const participant = await client.me();
    const { items, next } = await collectPages(
      (page) => client.api.call(listDiversions, { participant, ...page }),
      {
        limit,
        after: cursor,
      },
    );
    return { items: items.filter((it) => isInPeriod(period, it.time)), next };
  },
  isProven: false,
  proofNote: "Locations can be faked, so treat the report as advice.",
  output: (out) => ({
    items: out.table(
      "Diversions",
      (it) => it.items,
      (row) => ({
        at: row.time("Time", (it) => it.time),
        serial: row.text("Serial", (it) => it.serial),
        source: row.text("Source", (it) => it.source),
        country: row.text("Country", (it) => it.country),
        market: row.text("Market", (it) => it.market),
        unit: row.reference("Unit", "unit", (it) => it.unit).only("csv", "json"),
      }),
      "No sale or scan is outside its market.",
    ),
    ...out.page((it) => it),
  }),
});
