/** Finds a shipment, and describes it for confirmations, the CLI and the web app. */

import { isShipmentOverdue, RECORDS_PAGE_MAX } from "@touchmark/api";
import { InputError, ignoreDenial } from "@touchmark/client";
import { formatMoney, formatQuantity, shortId } from "@touchmark/client/text";
import { equalBytes, type Id, idToText } from "@touchmark/core";
import {
  isGoingBack,
  isSscc,
  LOGGER_DECIMALS,
  publicLots,
  publicUnits,
  receiptAdjustments,
  receiptCharges,
  type Shipment,
  type ShipmentItem,
  shipments,
  totalPrice,
} from "@touchmark/state";
import type { Badges } from "../../declarations/output.ts";
import { stateRule } from "../../declarations/state-rule.ts";
import { findVersionTitle } from "../../records/design-metadata.ts";
import { type Found, participantName, resolvePreferred } from "../../records/names.ts";
import { findMine, onlyChoice } from "../../records/related.ts";
import { checkedWarningLines } from "../../records/warnings.ts";
import type { TaskClient } from "../../runtime/client.ts";
import { getIfReadable } from "../../runtime/ledger-reads.ts";
import { formatDeadline } from "../../runtime/summary.ts";
import { readAskingPrice } from "../../shared/purchasing/asking-price.ts";
import { type PackedItem, readPackingList } from "../../shared/purchasing/packing-list.ts";
import { purchaseCurrency } from "../../shared/purchasing/prices.ts";
import type { DeliveryStatus } from "./delivery-lookup.ts";
import { type Packing, SHORTFALLS, type Shortfall } from "./differences.ts";
import type { Goods } from "./packing.ts";
import { parseSscc, ssccIn } from "./sscc.ts";

export function isUnderway({ endedAt }: Shipment): boolean {
  return endedAt === undefined;
}

export function hasDifferences({ items }: Shipment): boolean {
  return items.some(({ receipt, quantity }) => receipt !== undefined && receipt.accepted < quantity);
}

export const SHIPMENT_STATUSES: Badges<Shipment["status"] | DeliveryStatus> = {
  IN_TRANSIT: ["In transit", "info"],
  QUARANTINED: ["In quarantine", "danger"],
  RECEIVED: ["Received", "success"],
  TAKEN_BACK: ["Taken back", "neutral"],
  DELIVERED: ["Despatched", "success"],
  AT_SUBCONTRACTOR: ["At the subcontractor", "info"],
  CAME_BACK: ["Came back", "neutral"],
  SCRAPPED: ["Scrapped", "warning"],
  REVERSED: ["Reversed", "neutral"],
};

export const shipmentState = stateRule(shipments, {
  badges: SHIPMENT_STATUSES,
  status: (it) => it.status,
  exception(shipment, now) {
    if (hasDifferences(shipment)) return ["Differences found", "warning"];
    return isShipmentOverdue(shipment, now) ? ["Overdue", "danger"] : undefined;
  },
});

/** The newest shipments that are on their way to the caller, each proven. A node can still omit some. */
export async function incomingShipments(client: TaskClient): Promise<readonly Found<"ship", Shipment>[]> {
  const me = await client.me();
  const query = {
    party: me,
    roles: ["receiver"],
    statuses: ["IN_TRANSIT", "QUARANTINED"],
    limit: RECORDS_PAGE_MAX,
  };
  const ids = (await client.api.search(shipments, query)).items.map((it) => it.id);
  const records = await client.getMany(shipments, ids);
  return ids.flatMap((id, at) => {
    const record = records[at];
    return record && isUnderway(record) && equalBytes(record.receiver, me) ? [{ id, record }] : [];
  });
}

/** Anyone can copy a pallet's code, so several open shipments with one code are an error. */
export async function findShipmentByScan(client: TaskClient, scan: string): Promise<Found<"ship", Shipment>> {
  const sscc = parseSscc(scan);
  const found = await findMine(client, shipments, (it) => it.ssccs.includes(sscc));
  const open = found.filter((it) => isUnderway(it.record));
  const choices = (open.length > 0 ? open : found).map(async (it) => ({
    ...it,
    sender: await participantName(client, it.record.sender),
  }));
  const only = onlyChoice(
    await Promise.all(choices),
    { plural: "shipments", by: "its id" },
    (it) => `${shortId("ship", it.id)}  ${it.record.reference} from ${it.sender}`,
  );
  if (only !== undefined) return only;
  throw new InputError(
    `none of your shipments has the pallet ${sscc}`,
    "Scan the pallet's label rather than a case's, or ask the sender whether it has recorded the despatch.",
    "NOT_FOUND",
  );
}

/** By reference, id or scanned pallet. */
export function findShipment(client: TaskClient, text: string): Promise<Found<"ship", Shipment>> {
  return isSscc(ssccIn(text) ?? "")
    ? findShipmentByScan(client, text)
    : resolvePreferred(client, shipments, text, isUnderway);
}

/** The ledger's names take precedence over those in the packing list. */
export async function describeItem(
  client: TaskClient,
  { goods, version, quantity, unit }: Omit<ShipmentItem, "line" | "receipt">,
  listed?: PackedItem,
): Promise<Goods> {
  const title = version && (await findVersionTitle(client, version).catch(ignoreDenial));
  const material =
    goods.kind === "lot" && version === undefined
      ? (await getIfReadable(client, publicLots, goods.id))?.class
      : undefined;
  const serial =
    goods.kind === "unit" ? (await getIfReadable(client, publicUnits, goods.id))?.serial : undefined;
  return {
    description: title ?? material ?? listed?.description ?? "an unshared part",
    batch: listed?.batch ?? "",
    batchId: listed?.batchId,
    positions: listed?.positions,
    serials: serial ? { kind: "list", values: [serial] } : (listed?.serials ?? { kind: "list", values: [] }),
    quantity,
    unit,
  };
}

/** A sender must not be able to prevent a report of differences, so an unusable packing list is only a `problem`. */
export async function readPacking(
  client: TaskClient,
  shipment: Shipment,
): Promise<Packing & { readonly problem: string | undefined }> {
  let problem: string | undefined;
  const packing = await readPackingList(client, shipment).catch((error: unknown) => {
    client.checkAborted();
    problem = `The packing list is not available: ${error instanceof Error ? error.message : error}.`;
    return undefined;
  });
  const goods: Goods[] = [];
  for (const [at, item] of shipment.items.entries()) {
    goods.push(await describeItem(client, item, packing?.items[at]));
  }
  return { goods, pallets: packing?.pallets ?? [], problem };
}

/** For example "5pcs missing, 2pcs damaged". */
export function describeShortfall(found: Readonly<Record<Shortfall, number>>, unit: string): string {
  return SHORTFALLS.filter((it) => found[it] > 0)
    .map((it) => `${formatQuantity(found[it], unit)} ${it}`)
    .join(", ");
}

/** People count items from 1. */
export function itemRows({ items }: Shipment, { goods }: Packing) {
  return goods.map(({ description, batch, serials, quantity, unit }, at) => {
    const receipt = items[at]?.receipt;
    const isUnit = items[at]?.goods.kind === "unit" && serials.kind === "list";
    return {
      item: at + 1,
      part: isUnit ? [description, ...serials.values].join(" ") : description,
      batch,
      unit,
      sent: quantity,
      accepted: receipt?.accepted,
      difference: receipt && describeShortfall(receipt, unit),
    };
  });
}

const readingText = (value: number) => `${value / 10 ** LOGGER_DECIMALS}`;

function describeBreach({ breach }: Shipment): string | undefined {
  return (
    breach &&
    `The logger reported a breach: ${breach.measure} was ${readingText(breach.value)} at ${formatDeadline(breach.at)}.`
  );
}

export async function shipmentWarnings(client: TaskClient, shipment: Shipment): Promise<readonly string[]> {
  const ids = shipment.items.map(({ goods }) =>
    goods.kind === "lot" ? idToText("lot", goods.id) : idToText("unit", goods.id),
  );
  return [describeBreach(shipment), ...(await checkedWarningLines(client, ids))].filter(
    (it) => it !== undefined,
  );
}

async function describeAdjustments(
  client: TaskClient,
  id: Id<"ship">,
  { items }: Shipment,
): Promise<readonly string[]> {
  const totals = (await getIfReadable(client, receiptAdjustments, id))?.items;
  return items.flatMap(({ unit }, at) => {
    const it = totals?.[at];
    return Object.entries({
      returned: it?.return,
      "fewer received": it?.lower,
      "more received": it?.raise,
    }).flatMap(([label, quantity]) =>
      quantity ? [`Item ${at + 1}: ${formatQuantity(quantity, unit)} ${label}`] : [],
    );
  });
}

export async function readShipmentPage(client: TaskClient, id: Id<"ship">) {
  const shipment = await client.require(shipments, id);
  const { logger } = shipment;
  const asked = await readAskingPrice(client, id, shipment);
  const price = asked && totalPrice(asked);
  const credit = isGoingBack(shipment) ? price : undefined;
  const isReceived = shipment.status === "RECEIVED";
  return {
    id,
    shipment,
    sender: await participantName(client, shipment.sender),
    receiver: await participantName(client, shipment.receiver),
    price: credit ? undefined : price,
    credit: credit && formatMoney(credit.amount, await purchaseCurrency(client, credit.currency)),
    isCharged: isReceived && (await getIfReadable(client, receiptCharges, id)) !== undefined,
    adjusted: isReceived ? await describeAdjustments(client, id, shipment) : [],
    limits:
      logger?.limits.map((it) => `${it.measure}: ${readingText(it.min)} to ${readingText(it.max)}`) ?? [],
    warnings: await shipmentWarnings(client, shipment),
  };
}
export type ShipmentPage = Awaited<ReturnType<typeof readShipmentPage>>;
