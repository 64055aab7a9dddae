import {
  completionOf,
  listRecalledLots,
  listRecalledUnits,
  type RecallProgress,
  recallProgress,
  type TracedLot,
} from "@touchmark/api";
import { ignoreDenial } from "@touchmark/client";
import { shortId } from "@touchmark/client/text";
import { type Id, idToText } from "@touchmark/core";
import { describeMark, isQualityCause, recalls, units } from "@touchmark/state";
import { entityList, statusesOf } from "../../declarations/entity-list.ts";
import { tableColumns } from "../../declarations/output-kinds.ts";
import { read } from "../../declarations/read.ts";
import { pageFields, readerOf, statusField, subjectField } from "../../declarations/read-fields.ts";
import { withItemNames } from "../../records/lot-items.ts";
import { collectPages } from "../../records/pages.ts";
import { STILL_SPREADING } from "../../records/recall-spread.ts";
import type { TaskClient } from "../../runtime/client.ts";
import { suggest } from "../../runtime/task-runner.ts";
import { quantityAtHand } from "../production/lists.ts";
import { describeRecalled, readRecallProgress } from "./recalls.ts";
import { RECOVERY_COLUMNS, readRecovery } from "./recovery.ts";
import { recallState } from "./states.ts";
import { describeWhereabouts, readWhereabouts, TOO_MANY_LOTS, WHEREABOUTS_COLUMNS } from "./whereabouts.ts";

const EXAMPLES = ['"May crack in frost" --as sue'] as const;
const RECALL = subjectField(recalls, "The recall's reason or id");
const ROWS = { default: 1_000, max: 1_000_000 };
const LOTS_SHOWN = 20;
const NO_LOTS = "The recall has reached no lot that you may see.";

const TITLES = {
  recall: "Recall",
  block: "Blocked material",
  failure: "Failed inspection",
  breach: "Transport breach",
  readings: "Readings pending",
  seal: "Compromised seal",
  correction: "Suspect material",
} as const;

export const RECALLED_LOT_COLUMNS = tableColumns<TracedLot & { readonly item: string }>((out) => ({
  lot: out
    .reference(
      "Lot",
      "lot",
      (it) => it.id,
      (it) => shortId("lot", it.id),
    )
    .only("text", "csv", "json"),
  item: out.text("Item", (it) => it.item),
  batchNumber: out.text("Batch", (it) => it.batch),
  left: out
    .quantity("Left", ({ left, unaccounted, unit }) =>
      left === undefined ? undefined : [quantityAtHand({ left, unaccounted }), unit],
    )
    .otherwise("Private"),
  supplier: out.participant("Supplier", (it) => it.supplier).optional(),
  customer: out.participant("Customer", (it) => it.customer).optional(),
  unaccounted: out
    .quantity("Unaccounted for", ({ unaccounted, unit }) => (unaccounted ? [unaccounted, unit] : undefined))
    .optional(),
}));

export const showRecalledLots = read({
  name: "service.recall.lots",
  summary: "List the recalled lots with their suppliers and customers",
  details: "If the node restricts reading, it lists the lots that you own or have sold.",
  examples: EXAMPLES,
  input: { recall: RECALL, ...pageFields("lots", ROWS.default, ROWS.max) },
  async load(client, { recall: id, limit, cursor }) {
    const found = await collectPages((page) => client.api.call(listRecalledLots, { id, ...page }), {
      limit,
      after: cursor,
    });
    return { ...found, items: await withItemNames(client, found.items) };
  },
  isProven: false,
  output: (out) => ({
    items: out.table(
      "Affected lots",
      (it) => it.items,
      () => RECALLED_LOT_COLUMNS,
      NO_LOTS,
    ),
    ...out.page((it) => it),
  }),
});

export const showRecalledUnits = read({
  name: "service.recall.units",
  summary: "List the recalled units with their assemblies, holders and remedies",
  details: "If the node restricts reading, it lists the units that you made or hold.",
  examples: EXAMPLES,
  input: {
    recall: RECALL,
    status: statusField(statusesOf(units)),
    ...pageFields("units", ROWS.default, ROWS.max),
  },
  async load(client, { recall: id, status, limit, cursor }) {
    const { items, next } = await collectPages(
      (page) => client.api.call(listRecalledUnits, { id, ...page }),
      { limit, after: cursor },
    );
    return { items: items.filter((it) => status === undefined || it.status === status), next };
  },
  isProven: false,
  proofNote: "A unit's passport proves whether it is recalled.",
  hints: ({ items }) =>
    items.length === 0 ? [] : [suggest("service.recall.request"), suggest("service.recall.accept")],
  output: (out) => ({
    items: out.table(
      "Affected units",
      (it) => it.items,
      (row) => ({
        serial: row.text("Serial", (it) => it.serial),
        status: row.text("Status", (it) => it.status),
        recalled: row.text("Recalled", (it) => (it.isInPart ? "a part" : "the unit")),
        assemblies: row.list(
          (it) => it.assemblies,
          (item) =>
            item.reference(
              "Assemblies",
              "unit",
              (it) => it.id,
              (it) => it.serial,
            ),
          " in ",
        ),
        owner: row.participant("Owner", (it) => it.owner),
        custodian: row.participant("Custodian", (it) => it.custodian),
        customer: row.participant("Customer", (it) => it.customer),
        remedy: row.text("Remedy", (it) => it.remedy),
        id: row.reference("Id", "unit", (it) => it.id).only("csv", "json"),
      }),
      "The recall has reached no unit that you may see.",
    ),
    ...out.page((it) => it),
  }),
});

/** The proven part of `showRecall`, which is cheap enough to read with each block. */
export async function readRecall(client: TaskClient, id: Id<"rcll">) {
  const record = await client.require(recalls, id);
  return { id, record, source: await describeRecalled(client, id, record) };
}

export const showRecall = read({
  name: "service.recall.show",
  summary: "Show a recall, where your affected goods are, and what your customers have returned",
  examples: EXAMPLES,
  input: { recall: RECALL },
  async load(client, { recall }) {
    const proven = await readRecall(client, recall);
    // The counts need a sign-in and an index. The recall itself is public, and must be shown without them.
    const progress = await readRecallProgress(client, recall).catch((error: unknown) => {
      client.warn(
        `The node did not report the recall's progress: ${error instanceof Error ? error.message : error}`,
      );
      return undefined;
    });
    const lots = progress && (await showRecalledLots(client, { recall, limit: LOTS_SHOWN }));
    const isSignedIn = (await readerOf(client)) !== undefined;
    const customers =
      progress && isSignedIn ? await readRecovery(client, recall).catch(ignoreDenial) : undefined;
    const isOpen = proven.record.status === "OPEN";
    const goods = customers && isOpen ? await readWhereabouts(client, recall) : undefined;
    return { ...proven, progress, lots, customers, goods };
  },
  isProven: true,
  proofNote:
    "The customers and the affected lots and units come from the node's index, and are not verified.",
  title: ({ record: { cause }, source }) =>
    cause === "recall" && source ? `Recall of ${source}` : TITLES[cause],
  hints: ({ id }) =>
    [showRecalledLots.name, showRecalledUnits.name, "shipment.delivery.recalled"].map((it) =>
      suggest(it, idToText("rcll", id)),
    ),
  output: (out) => ({
    ...out.record(recalls, (it) => it),
    reason: out.text("Reason", (it) => describeMark(it.record, undefined)),
    status: out.state(recallState, (it) => it.record),
    spreading: out
      .text("Spreading", (it) => (it.record.isSpreading ? "in progress" : "finished"))
      .only("text"),
    source: out.text("Recalls", (it) => it.source),
    issuer: out
      .participant("Issuer", ({ record }) => (isQualityCause(record.cause) ? undefined : record.issuer))
      .note((it) => it.record.as),
    openedAt: out.time("Opened", (it) => it.record.openedAt),
    warnings: out.warnings((it) => [it.record.isSpreading && STILL_SPREADING]),
    customers: out
      .table(
        "Your customers",
        (it) => it.customers,
        () => RECOVERY_COLUMNS,
      )
      .note(() => "Goods count as recovered once you have received them back."),
    goods: out
      .table(
        "Where the goods are",
        (it) => it.goods?.rows,
        () => WHEREABOUTS_COLUMNS,
      )
      .note((it) => it.goods && describeWhereabouts(it.goods)),
    goodsNote: out
      .notes("Where the goods are", (it) => [it.goods?.hasTooManyLots === true && TOO_MANY_LOTS])
      .only("text", "web"),
    lots: out
      .table(
        "Affected lots",
        (it) => it.lots?.items,
        () => RECALLED_LOT_COLUMNS,
      )
      .note((it) => `${it.lots?.next === undefined ? "The" : "Some of the"} lots that you may see:`)
      .only("text"),
    progress: out.raw(recallProgress, (it) => it.progress),
    isProgressProven: out.flag("Progress proven", () => false).only("json"),
    units: out
      .integer("Units", (it) => it.progress?.units)
      .note(() => "those that you may see")
      .only("text"),
    remedies: out
      .notes(
        "",
        ({ progress: it, record }) =>
          it && [
            it.units > 0 && !record.isSpreading && describeCompletion(it),
            it.overall !== undefined && `Among all holders, ${it.overall}% of the units are complete.`,
          ],
      )
      .only("text"),
  }),
});

export function describeCompletion(progress: RecallProgress): string {
  const { units: affected, repaired, replaced, refunded, outOfService } = progress;
  return `${completionOf(progress)}% complete. Of ${affected} affected, ${repaired} repaired, ${replaced} replaced, ${refunded} refunded and ${outOfService} out of service.`;
}

export const recallList = entityList(recalls, {
  title: "Recalls",
  description: "Designers, makers, suppliers and certifiers can recall what they made or certified.",
  roles: { everyone: "All", issuer: "Issued by you" },
  statuses: { any: "Any status", OPEN: "Open", WITHDRAWN: "Cancelled" },
  columns: (out) => ({
    reason: out.text("Reason", (it) => it.record.reason),
    issuer: out
      .participant("Issuer", ({ record }) => (isQualityCause(record.cause) ? undefined : record.issuer))
      .wide(),
    opened: out.time("Opened", (it) => it.record.openedAt).wide(),
    status: out.state(recallState, (it) => it.record),
  }),
});
