/** Buys an order's missing material with purchase orders that are paid on receipt. */

import { equalBytes, idToText, must, Quantity, utf8Length } from "@touchmark/core";
import {
  isInProduction,
  isPurchaseOpen,
  type LotQuantities,
  lineAmount,
  orders,
  type PurchaseLine,
  type PurchaseOrder,
  publicLots,
  purchaseOrders,
  purchaseReferences,
  type Shipment,
  shipments,
  standards,
  type Terms,
  TRADE_REFERENCE_BYTES_MAX,
} from "@touchmark/state";
import { type Found, findRelated, participantName, storageName } from "@touchmark/tasks/internal";
import {
  cancelPurchase,
  closePurchase,
  createPurchase,
  isUnderway,
  receiveShipment,
  shipmentWarnings,
} from "@touchmark/tasks/internal/purchasing";
import { type AgentContext, type FoundOrder, reserveCosts } from "./context.ts";
import { Declined, Waiting } from "./declined.ts";
import type { MaterialSource } from "./policy.ts";
import type { Need } from "./recipe.ts";
import { allocateStock, describeNeed, meetsStandards, sourcesOf } from "./stock.ts";

/** For one material of one order. Material is bought again after a recall, a scrapped unit or a failed supplier. */
const PURCHASES_MAX = 4;
const REFERENCE_DIGITS = 12;

/** A purchase order of the agent, which has one line. */
export interface MaterialPurchase extends Found<"pord", PurchaseOrder> {
  readonly line: PurchaseLine;
  readonly supplier: string;
}

/**
 * The ledger refuses a reference that has been used, so no crash or lying node can cause a second purchase.
 * A purchase order has no field for certificates, so the reference names them for the supplier.
 */
async function referenceOf(
  { client }: AgentContext,
  { id, record }: FoundOrder,
  index: number,
): Promise<string> {
  const number = `PO-${storageName(id).slice(0, REFERENCE_DIGITS).toUpperCase()}-${index + 1}`;
  const required = await Promise.all(record.terms.lotStandards.map((it) => client.require(standards, it)));
  if (required.length === 0) return number;
  const reference = `${number} certified to ${required.map((it) => it.code).join(", ")}`;
  return utf8Length(reference) <= TRADE_REFERENCE_BYTES_MAX ? reference : `${number} with all certificates`;
}

async function readPurchases(ctx: AgentContext, order: FoundOrder): Promise<readonly MaterialPurchase[]> {
  const { client, me } = ctx;
  const found: MaterialPurchase[] = [];
  for (;;) {
    const id = await client.get(purchaseReferences, {
      buyer: me,
      reference: await referenceOf(ctx, order, found.length),
    });
    if (id === undefined) return found;
    const record = await client.require(purchaseOrders, id);
    const supplier = await participantName(
      client,
      must(record.supplier, "the supplier of the agent's purchase"),
    );
    found.push({ id, record, supplier, line: must(record.lines[0], "a line") });
  }
}

/** PO-4: goods that are in transit can be received after their order has been closed. */
export function isOutstanding({ record, line }: MaterialPurchase): boolean {
  return isPurchaseOpen(record) || line.inTransit > 0;
}

function isFrom({ line }: MaterialPurchase, source: MaterialSource): boolean {
  return equalBytes(line.version, source.version);
}

/** The most that the purchase can cost, including what has been paid. */
function costOf({ record, line }: MaterialPurchase): number {
  return lineAmount(line.price, isPurchaseOpen(record) ? line.quantity : line.received + line.inTransit);
}

/** Why the agent refuses the shipment, if it does. */
async function faultOf({ client }: AgentContext, shipment: Shipment, source: MaterialSource, terms: Terms) {
  const [warning] = await shipmentWarnings(client, shipment);
  if (warning !== undefined) return `it has a warning: ${warning}`;
  for (const { goods } of shipment.items) {
    const lot = goods.kind === "lot" ? await client.get(publicLots, goods.id) : undefined;
    if (lot?.class !== source.class) return `its batch is not recorded under a programme for ${source.class}`;
    if (lot.isBlocked) return "its material is blocked";
    if ((lot.bestBefore ?? terms.dueAt) < terms.dueAt) return "it expires before the order is due";
    if (!(await meetsStandards(client, lot.certificates, terms.lotStandards))) {
      return "it lacks a certificate that the order requires";
    }
  }
  return undefined;
}

async function receive(
  ctx: AgentContext,
  order: FoundOrder,
  purchase: MaterialPurchase,
  { id, record }: Found<"ship", Shipment>,
) {
  const { terms } = order.record;
  const { client, policy } = ctx;
  const name = `shipment ${record.reference} from ${purchase.supplier}`;
  const source = policy.purchasing?.sources.find((it) => isFrom(purchase, it));
  if (source === undefined) {
    throw new Waiting(`a person must receive ${name}, because the policy no longer lists its part`);
  }

  const fault = await faultOf(ctx, record, source, terms);
  // RC-6: the receipt acknowledges nothing, so the ledger refuses it if a warning arrives after the check.
  const received = await receiveShipment(client, {
    shipment: id,
    rejected: fault === undefined ? undefined : record.items.map((_, at) => `${at + 1}=all`),
  });
  if (fault !== undefined) return ctx.log("reject", `Rejected ${name}, because ${fault}`);

  await ctx.commitments.assignLots({ order: order.id }, received.lots);
  const quantity = record.items.reduce((sum, it) => sum + it.quantity, 0);
  const paid = await client.money(lineAmount(purchase.line.price, quantity), terms.currency);
  ctx.log(
    "receive",
    `Received ${describeNeed({ ...source, quantity, standards: [] })} from ${purchase.supplier} for ${paid}`,
  );
}

async function withdraw(ctx: AgentContext, { id, record, supplier }: MaterialPurchase, reason: string) {
  await (record.status === "PLACED" ? cancelPurchase : closePurchase)(ctx.client, { purchase: id });
  ctx.log("withdraw", `Withdrew ${record.reference} from ${supplier}, because ${reason}`);
}

/**
 * Receives or rejects what the suppliers have despatched, and keeps the received lots for the order. Returns the
 * purchases as they were before, so one that has just been received is still outstanding.
 */
export async function followPurchases(
  ctx: AgentContext,
  order: FoundOrder,
): Promise<readonly MaterialPurchase[]> {
  const purchases = await readPurchases(ctx, order);
  for (const purchase of purchases) {
    const { id, record, line } = purchase;
    const isNeeded = isInProduction(order.record) && order.record.status !== "READY";
    if (!isNeeded && isPurchaseOpen(record)) await withdraw(ctx, purchase, "the order no longer needs it");
    if (line.inTransit === 0 && !(isNeeded && line.received > 0)) continue;
    const isDelivery = (it: Shipment) => it.order !== undefined && equalBytes(it.order, id) && !it.adjusts;
    const deliveries = await findRelated(ctx.client, shipments, idToText("pord", id), isDelivery);
    const receipts = deliveries.flatMap((it) => it.record.items.flatMap((item) => item.receipt ?? []));
    if (receipts.reduce((sum, it) => sum + it.accepted, 0) < line.received) {
      throw new Declined(`the node does not show all shipments of ${record.reference}`);
    }
    await ctx.commitments.assignLots(
      { order: order.id },
      receipts.flatMap((it) => (it.lot ? [it.lot] : [])),
    );
    for (const it of deliveries) if (isUnderway(it.record)) await receive(ctx, order, purchase, it);
  }
  return purchases;
}

async function place(
  ctx: AgentContext,
  order: FoundOrder,
  purchases: readonly MaterialPurchase[],
  need: Need,
  source: MaterialSource,
) {
  const { client, policy } = ctx;
  const { currency } = policy;
  const price = { amount: source.price, per: source.per };
  const cost = lineAmount(price, need.quantity);
  await reserveCosts(ctx, order, { material: purchases.reduce((sum, it) => sum + costOf(it), cost) });

  const reference = await referenceOf(ctx, order, purchases.length);
  await createPurchase(client, {
    reference,
    currency,
    supplier: source.supplier,
    payment: "receipt",
    lines: [{ version: source.version, quantity: Quantity.of(need.quantity), price }],
    due: must(policy.purchasing, "the policy's purchasing").delivery,
  });

  const supplier = await participantName(client, source.supplier);
  ctx.log(
    "buy",
    `Ordered ${describeNeed(need)} from ${supplier} for ${await client.money(cost, currency)} as ${reference}`,
  );
}

/** Takes one step to cover a shortage. Returns what the order waits for, or undefined after a transaction. */
async function cover(
  ctx: AgentContext,
  order: FoundOrder,
  purchases: readonly MaterialPurchase[],
  need: Need,
): Promise<string | undefined> {
  const sources = sourcesOf(ctx.policy, need);
  const earlier = purchases.filter((it) => sources.some((source) => isFrom(it, source)));
  const unfilled = earlier.filter((it) => it.line.received < it.line.quantity);
  const next =
    earlier.length < PURCHASES_MAX
      ? sources.find((source) => !unfilled.some((it) => isFrom(it, source)))
      : undefined;

  const outstanding = earlier.find(isOutstanding);
  if (outstanding === undefined) {
    if (next === undefined) return `a person must find ${describeNeed(need)}`;
    await place(ctx, order, purchases, need, next);
    return undefined;
  }

  const { line, supplier, record } = outstanding;
  if (line.inTransit > 0 || ctx.client.now() <= line.dueAt) {
    return `${supplier} must deliver ${record.reference}`;
  }
  // The purchase stays open, because that keeps it in the inbox and a late delivery may still help.
  if (next === undefined) {
    return `${supplier} is late with ${record.reference}, and the policy has no other supplier`;
  }
  await withdraw(ctx, outstanding, "it is late");
  return undefined;
}

/** The lots for the next job. If some are missing, it buys for `all` of the order's remaining jobs, and throws `Waiting`. */
export async function obtainLots(
  ctx: AgentContext,
  order: FoundOrder,
  purchases: readonly MaterialPurchase[],
  { next, all }: { readonly next: readonly Need[]; readonly all: readonly Need[] },
): Promise<LotQuantities> {
  const use = { order: order.id, dueAt: order.record.terms.dueAt };
  const ready = await allocateStock(ctx, next, use);
  if (ready.shortages.length === 0) return ready.lots;

  const { shortages } = await allocateStock(ctx, all, use);
  // A job that was signed just before a crash may have taken the stock since the order was read.
  const { jobs, units } = await ctx.client.require(orders, order.id);
  if (jobs.length !== order.record.jobs.length || units.length !== order.record.units.length) {
    throw new Waiting();
  }

  await ctx.commitments.assignLots(
    use,
    shortages.flatMap((it) => it.lots),
  );

  const reasons: string[] = [];
  for (const need of shortages) {
    const reason = await cover(ctx, order, purchases, need);
    // The next purchase needs the updated list.
    if (reason === undefined) throw new Waiting();
    reasons.push(reason);
  }
  throw new Waiting(reasons.join(", and "));
}
