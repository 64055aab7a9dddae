/** Proven reads of the caller's deliveries to outside customers. */

import type { Period } from "@touchmark/api";
import { InputError } from "@touchmark/client";
import { deliveryUrl, subcontractOf } from "@touchmark/client/light";
import { bytesToKey, type Id, idToText, must, Quantity } from "@touchmark/core";
import {
  batches,
  type DeliveryItem,
  type DeliveryNote,
  deliveryCounts,
  ISSUER_MARKS_MAX,
  type OutsideDelivery,
  outsideDeliveries,
  publicLots,
  quantityOutside,
  recallCounts,
  recallMarkIndexes,
  recalls,
} from "@touchmark/state";
import { versionTitle } from "../../records/design-metadata.ts";
import { indexesInPeriod } from "../../records/pages.ts";
import { findOutsideDelivery } from "../../records/production-names.ts";
import { checkedWarningLines } from "../../records/warnings.ts";
import type { TaskClient } from "../../runtime/client.ts";
import { PartnerList } from "../../shared/files/partner-list.ts";
import { totalOf } from "../production/stock-changes.ts";
import { takeBacksOf } from "./subcontracted-steps.ts";

const DELIVERIES_READ_MAX = 100_000;
/** A user types the whole reference of an older delivery. */
const DELIVERIES_OFFERED_MAX = 100;
const MARKS_PENDING = "The ledger is still copying warnings to some deliveries. Check again shortly.";
const RECALL_MAY_WAIT =
  "This list may be incomplete: some other deliveries have so many warnings that this recall may be waiting behind them. Trace the recalled goods to find those customers.";

export async function findDelivery(client: TaskClient, reference: string): Promise<OutsideDelivery> {
  const found = await findOutsideDelivery(client, reference);
  if (found !== undefined) return found;
  throw new InputError(
    `you have no outside delivery ${JSON.stringify(reference)}`,
    "Check the spelling, or list your deliveries.",
    "NOT_FOUND",
  );
}

/** Newest first. `before` is the `next` of an earlier call. */
export async function latestDeliveries(
  client: TaskClient,
  limit: number,
  period: Period = {},
  before = Number.POSITIVE_INFINITY,
) {
  const company = await client.me();
  const total = (await client.get(deliveryCounts, { company })) ?? 0;
  const sentAt = async (index: number) =>
    must(await client.get(outsideDeliveries, { company, index }), "a counted delivery").note.sentAt;
  const { start, end } = await indexesInPeriod(before < total ? before : total, sentAt, period);
  const count = end - start;
  const keys = Array.from({ length: Math.min(count, limit) }, (_, at) => ({
    company,
    index: end - 1 - at,
  }));
  return {
    deliveries: (await client.getMany(outsideDeliveries, keys)).filter((it) => it !== undefined),
    next: count > limit ? end - limit : undefined,
    gap: count > limit ? `Only the latest ${limit} of ${count} deliveries were read.` : undefined,
  };
}

/** For a picker: the latest deliveries that match the text, and whose goods are still outside. */
export async function deliveryOptions(client: TaskClient, text: string) {
  const { deliveries } = await latestDeliveries(client, DELIVERIES_OFFERED_MAX);
  const partners = await PartnerList.read(client);
  return deliveries
    .filter(({ note }) => note.items.some((it) => quantityOutside(it) > 0))
    .map(({ note, partner }) => ({
      value: note.reference,
      label: `${note.reference} to ${partners.describe(partner)}`,
    }))
    .filter((it) => it.label.toLowerCase().includes(text.trim().toLowerCase()));
}

export async function nameItem<Item extends DeliveryItem>(client: TaskClient, item: Item) {
  const { version, batch, lot } = item;
  return {
    ...item,
    part: version ? await versionTitle(client, version) : ((await client.get(publicLots, lot))?.class ?? ""),
    number: (batch && (await client.get(batches, batch))?.number) ?? "",
  };
}

interface SentItem extends DeliveryItem {
  /** The part of `returned` that never left, because the despatch was reversed. */
  readonly reversed: Quantity;
  /** The part of `returned` that a subcontractor scrapped. */
  readonly scrapped: Quantity;
}

async function withTakeBacks(client: TaskClient, item: DeliveryItem): Promise<SentItem> {
  const found = item.returned > 0 ? await takeBacksOf(client, item.lot) : undefined;
  const reversed = Quantity.of(Math.min(totalOf(found?.reversals ?? []), item.returned));
  const scrapped = Quantity.of(Math.min(totalOf(found?.writeOffs ?? []), item.returned - reversed));
  return { ...item, reversed, scrapped };
}

/** The ledger's `returned` also counts goods that never left, and goods that were scrapped. */
export function quantityBack({ returned, reversed, scrapped }: SentItem): number {
  return returned - reversed - scrapped;
}

/** Adds up the items of each batch, under its first lot. */
function byBatch(items: readonly SentItem[]): readonly SentItem[] {
  return Array.from(Map.groupBy(items, (it) => bytesToKey(it.batch ?? it.lot)).values(), (all) => {
    const sum = (name: "quantity" | "returned" | "reversed" | "scrapped" | "offered") =>
      Quantity.of(all.reduce((total, it) => total + it[name], 0));
    return {
      ...must(all[0], "an item"),
      quantity: sum("quantity"),
      returned: sum("returned"),
      reversed: sum("reversed"),
      scrapped: sum("scrapped"),
      offered: sum("offered"),
    };
  });
}

/** One row for each delivery and batch, with the items that pass `where`. */
export async function deliveryRows(
  client: TaskClient,
  deliveries: readonly OutsideDelivery[],
  where: (item: DeliveryItem) => boolean = () => true,
) {
  if (deliveries.length === 0) return [];
  const partners = await PartnerList.read(client);
  const rows: DeliveryRow[] = [];
  for (const { partner, token, note } of deliveries) {
    const customer = {
      partner,
      customer: partners.describe(partner),
      isNameLocked: partners.isLocked,
      contact: partners.get(partner)?.contact,
    };
    const items = await Promise.all(note.items.filter(where).map((it) => withTakeBacks(client, it)));
    for (const item of byBatch(items)) {
      rows.push({
        ...(await nameItem(client, item)),
        ...customer,
        note,
        link: token && deliveryUrl(client.linkUrl, token),
      });
    }
  }
  return rows;
}

type NamedItem = Awaited<ReturnType<typeof nameItem<SentItem>>>;

export interface DeliveryRow extends NamedItem, Pick<OutsideDelivery, "partner" | "note"> {
  readonly customer: string;
  readonly isNameLocked: boolean;
  readonly contact: string | undefined;
  readonly link: string | undefined;
}

/** OP-4: goods that were offered to a member count, because the member may not have accepted them. */
export function isOutstanding({ quantity, returned }: DeliveryItem): boolean {
  return returned < quantity;
}

/** A customer stays in the list after it has returned everything. A subcontractor or a reversed despatch does not. */
export async function recalledDeliveries(client: TaskClient, recall: Id<"rcll">) {
  // If the recall has finished spreading here, the later reads miss no mark.
  const record = await client.require(recalls, recall);
  const { deliveries, gap } = await latestDeliveries(client, DELIVERIES_READ_MAX);
  const items = deliveries.flatMap(({ note }) =>
    note.items.filter((it) => isOutstanding(it) || subcontractOf(note) === undefined),
  );
  const subjects = items.map((it) => ({ kind: "lot", id: it.lot }) as const);

  // RC-13: a new delivery can wait for its marks after the recall has finished spreading.
  const counts = await client.getMany(recallCounts, subjects);
  const marks = await client.getMany(
    recallMarkIndexes,
    subjects.map((subject) => ({ recall, subject })),
  );
  const marked = new Set(items.filter((_, at) => marks[at] !== undefined).map((it) => bytesToKey(it.lot)));

  // RC-18: a lot also has the marks of any source at which the recall waits.
  const mayWait = counts.some((it, at) => marks[at] === undefined && (it?.open ?? 0) >= ISSUER_MARKS_MAX);
  const pending = counts.some((it) => it?.isPending) ? MARKS_PENDING : undefined;

  const rows = await deliveryRows(client, deliveries, (it) => marked.has(bytesToKey(it.lot)));
  return {
    record,
    gap: gap ?? pending ?? (mayWait ? RECALL_MAY_WAIT : undefined),
    rows: rows.filter((it) => it.reversed < it.quantity),
  };
}

export type DeliveryStatus = "DELIVERED" | "AT_SUBCONTRACTOR" | "CAME_BACK" | "SCRAPPED" | "REVERSED";

export async function deliveryStatus(client: TaskClient, note: DeliveryNote): Promise<DeliveryStatus> {
  if (note.items.some(isOutstanding)) {
    return subcontractOf(note) === undefined ? "DELIVERED" : "AT_SUBCONTRACTOR";
  }
  for (const item of note.items) {
    const { reversed, scrapped } = await withTakeBacks(client, item);
    if (reversed > 0) return "REVERSED";
    if (scrapped < item.quantity) return "CAME_BACK";
  }
  return "SCRAPPED";
}

export async function readDeliveryPage(client: TaskClient, delivery: OutsideDelivery) {
  const { note, token, partner } = delivery;
  const partners = await PartnerList.read(client);
  const subcontract = subcontractOf(note);
  return {
    note,
    status: await deliveryStatus(client, note),
    subcontract,
    customerOrder: subcontract === undefined ? note.customerOrder : undefined,
    receiver: partners.describe(partner),
    isNameLocked: partners.isLocked,
    link: token && deliveryUrl(client.linkUrl, token),
    items: await Promise.all(
      note.items.map(async (it) => await nameItem(client, await withTakeBacks(client, it))),
    ),
    warnings: await checkedWarningLines(
      client,
      note.items.map((it) => idToText("lot", it.lot)),
    ),
  };
}
export type DeliveryPage = Awaited<ReturnType<typeof readDeliveryPage>>;
