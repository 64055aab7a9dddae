import { formatMeasurement } from "@touchmark/client/text";
import {
  type AskingPrice,
  type DespatchItem,
  lots,
  type Op,
  purchaseOrders,
  shipments,
  units,
} from "@touchmark/state";
import { versionTitle } from "../records/design-metadata.ts";
import { participantName } from "../records/names.ts";
import type { SummaryLine, TaskClient } from "../runtime/client.ts";
import { priceOfReceipt } from "./asking-price.ts";
import { adjustmentSummary, creditSummary } from "./credit-page.ts";
import { readableLines, summaryOfLines, supplierName } from "./purchase-page.ts";

async function itemLine(client: TaskClient, item: DespatchItem): Promise<SummaryLine> {
  if (item.kind === "unit") return { label: "Unit", value: (await client.require(units, item.unit)).serial };
  const lot = await client.require(lots, item.lot);
  const label = lot.version === undefined ? lot.class : await versionTitle(client, lot.version);
  return { label, value: formatMeasurement(item.quantity, lot.unit) };
}

/** A total would hide an item that is priced too low. */
async function amountsLine(client: TaskClient, { currency, amounts }: AskingPrice): Promise<SummaryLine> {
  const shown = await Promise.all(amounts.map((it) => client.money(it, currency)));
  return { label: "Price of each item", value: shown.join(", ") };
}

/** What an approver must see of a purchase order, a despatch, a return or a credit. Otherwise empty. */
export async function purchasingLines(client: TaskClient, it: Op): Promise<readonly SummaryLine[]> {
  if (it.kind === "shipment.despatch")
    return [
      { label: "Receiver", value: await participantName(client, it.receiver) },
      ...(await Promise.all(it.items.map((item) => itemLine(client, item)))),
      ...(it.price ? [await amountsLine(client, it.price)] : []),
    ];
  if (it.kind === "shipment.adjust")
    return await adjustmentSummary(
      client,
      { ...it, items: it.items.map(({ item }) => item) },
      it.items.map(({ quantity }) => quantity),
    );
  if (it.kind === "credit.issue" && it.basis.kind === "goods")
    return await creditSummary(client, it.shipment, it.basis.items);
  if (it.kind === "shipment.receive") {
    const shipment = await client.require(shipments, it.shipment);
    const { adjusts, items } = shipment;
    const accepted = items.map(({ quantity }, at) => {
      const found = it.differences.find(({ item }) => item === at);
      return found ? Math.max(0, quantity - found.missing - found.damaged - found.rejected) : quantity;
    });
    const sale = await priceOfReceipt(client, it.shipment, shipment, accepted);
    return [
      ...(adjusts ? await adjustmentSummary(client, adjusts, accepted) : []),
      ...(sale ? [sale.line] : []),
    ];
  }
  if (it.kind === "purchase.create")
    return [
      { label: "Supplier", value: await supplierName(client, it) },
      ...(await summaryOfLines(client, await readableLines(client, it), it.currency)),
    ];
  if (it.kind !== "purchase.propose" && it.kind !== "purchase.agree") return [];
  const order = await client.require(purchaseOrders, it.purchase);
  const change = it.kind === "purchase.propose" ? it.change : order.proposal?.change;
  const parties = `${await participantName(client, order.buyer)} with ${await supplierName(client, order)}`;
  const heading = { label: "Purchase order", value: `${order.reference} of ${parties}` };
  // A request for a later revision could agree to a proposal that is made after the approver has looked.
  if (it.revision !== order.revision)
    return [
      heading,
      { label: "Outcome", value: "Unknown, because the request is not for the current terms" },
    ];
  return [
    heading,
    ...(await summaryOfLines(client, await readableLines(client, change ?? order), order.currency)),
  ];
}
