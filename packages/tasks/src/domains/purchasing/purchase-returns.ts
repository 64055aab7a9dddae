/**
 * RT-3: the ledger deducts a return from a line's received quantity and, unless the line reopens, from its ordered
 * quantity. People need the figures before those deductions, so this adds the returns back.
 */
import { equalBytes, type Id, idToText, must, Quantity } from "@touchmark/core";
import {
  type Adjustment,
  distinctIds,
  isGoingBack,
  isPurchaseOpen,
  type LineTerms,
  type PurchaseOrder,
  receiptAdjustments,
  type Shipment,
  shipments,
} from "@touchmark/state";
import type { Found } from "../../records/names.ts";
import type { TaskClient } from "../../runtime/client.ts";

const SHIPMENTS_LISTED_MAX = 1_000;
/** The returns of each delivery take a request. */
const ADJUSTED_DELIVERIES_MAX = 32;

const RETURNS_MISSING =
  "Not all returns could be listed, so some ordered and received quantities exclude returned goods.";

/** The goods of one line that went back in one shipment, or that a correction removed from a receipt. */
export interface LineReturn extends Pick<Adjustment, "purpose" | "reopens" | "reason"> {
  readonly shipment: Found<"ship", Shipment>;
  /** The index of the order's line. */
  readonly line: number;
  readonly quantity: number;
  readonly unit: string;
}

export interface PurchaseReturns {
  /** Oldest first. */
  readonly items: readonly LineReturn[];
  /** Present unless the items explain all of the ledger's deductions. */
  readonly warning: string | undefined;
}

/** The node's unproven list of the shipments that an event connects to this record. */
export function listRelatedShipments({ api, signal }: TaskClient, of: string) {
  return api.list(shipments, { of, limit: SHIPMENTS_LISTED_MAX, signal });
}

async function readDeliveryReturns(
  client: TaskClient,
  purchase: Id<"pord">,
  deliveryId: Id<"ship">,
): Promise<readonly LineReturn[]> {
  const delivery = await client.require(shipments, deliveryId);
  if (delivery.order === undefined || !equalBytes(delivery.order, purchase)) return [];

  const listed = await listRelatedShipments(client, idToText("ship", deliveryId));
  const ids = distinctIds(listed.items.map((it) => it.id));
  const records = await client.getMany(shipments, ids);

  return ids.flatMap((id, at) => {
    const record = records[at];
    if (record?.adjusts === undefined || !isGoingBack(record)) return [];

    const { shipment: adjusted, items, purpose, reopens, reason } = record.adjusts;
    if (!equalBytes(adjusted, deliveryId)) return [];

    return record.items.flatMap(({ receipt, unit }, item) => {
      const line = delivery.items[must(items[item], "the returned item")]?.line;
      if (line === undefined || !receipt?.accepted) return [];
      return [{ shipment: { id, record }, line, quantity: receipt.accepted, unit, purpose, reopens, reason }];
    });
  });
}

function sumOf(items: readonly LineReturn[], line: number): number {
  return items.reduce((sum, it) => sum + (it.line === line ? it.quantity : 0), 0);
}

/** Each return is proven. The order's own totals show whether the node has left one out. */
export async function readPurchaseReturns(
  client: TaskClient,
  id: Id<"pord">,
  { lines }: PurchaseOrder,
): Promise<PurchaseReturns> {
  if (!lines.some((it) => it.returned)) return { items: [], warning: undefined };

  const listed = await listRelatedShipments(client, idToText("pord", id));
  const deliveries = distinctIds(listed.items.map((it) => it.id));
  const totals = await client.getMany(receiptAdjustments, deliveries);
  const adjusted = deliveries.filter((_, at) => totals[at] !== undefined);

  const items: LineReturn[] = [];
  for (const delivery of adjusted.slice(0, ADJUSTED_DELIVERIES_MAX)) {
    items.push(...(await readDeliveryReturns(client, id, delivery)));
  }
  items.sort((a, b) => Number(a.shipment.record.despatchedAt - b.shipment.record.despatchedAt));

  const isComplete = lines.every((line, at) => sumOf(items, at) === (line.returned ?? 0));
  return { items, warning: isComplete ? undefined : RETURNS_MISSING };
}

/** The lines with their quantities before any return reduced them. */
export function orderedLines(lines: readonly LineTerms[], { items }: PurchaseReturns): readonly LineTerms[] {
  const reductions = items.filter((it) => !it.reopens);
  return lines.map((line, at) => ({ ...line, quantity: Quantity.of(line.quantity + sumOf(reductions, at)) }));
}

/** `received` includes the goods that were returned later, but not those that never arrived. */
export function deliveredQuantities(order: PurchaseOrder, { items }: PurchaseReturns, line: number) {
  const { quantity, received, inTransit } = must(order.lines[line], "the order's line");
  const sentBack = items.filter((it) => it.purpose === "return");
  const returned = sumOf(sentBack, line);
  const outstanding = isPurchaseOpen(order) ? Math.max(0, quantity - received) : 0;

  return { inTransit, received: received + returned, returned, outstanding };
}

export function describeReturn({ purpose, reopens, reason }: LineReturn): string {
  const event = purpose === "return" ? "Returned" : "Recorded, but did not arrive";
  return `${event}: ${reason}. ${reopens ? "To be" : "Not to be"} delivered again.`;
}
