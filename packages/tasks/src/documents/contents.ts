/** What each document says. Amounts and quantities come from proven records. */
import { InputError } from "@touchmark/client";
import { shortId } from "@touchmark/client/text";
import { type Id, idToText, type Nanos } from "@touchmark/core";
import type { Parties } from "@touchmark/standards/parties";
import { bpsOf, orderTotal, purchaseOrders, rateCards, receiptAdjustments } from "@touchmark/state";
import { addressLines } from "../domains/messages/address-text.ts";
import { describeContent } from "../domains/purchasing/packing.ts";
import { itemRows, readPacking, readShipmentPage } from "../domains/purchasing/shipment-page.ts";
import { readOrderPage } from "../domains/trade/order-page.ts";
import { versionTitle } from "../records/design-metadata.ts";
import { participantName } from "../records/names.ts";
import type { TaskClient } from "../runtime/client.ts";
import { getIfReadable } from "../runtime/ledger-reads.ts";
import { formatDay } from "../runtime/summary.ts";
import { readAddress, readTracking } from "../shared/messages/order-details.ts";
import { isPurchase, orderPriceLines, readOrderedPart } from "../shared/pricing/price-check.ts";
import { orderState } from "../shared/trade/order-state.ts";
import { payoutTotal } from "../shared/trade/payouts.ts";
import { memberAddress, withPartName } from "./names.ts";
import type { PrintedDocument } from "./pdf.ts";
import { sentGoodsTable } from "./sent-goods.ts";

const BPS_PER_PERCENT = 100;
const QUANTITY = { label: "Quantity", width: 0.2, isNumber: true };

function dayOf(time: Nanos | undefined): string | undefined {
  return time === undefined ? undefined : formatDay(time);
}

async function readPurchase(client: TaskClient, id: Id<"ordr">) {
  const { order, ...page } = await readOrderPage(client, id);
  if (!isPurchase(order)) {
    throw new InputError("this order was not placed in the shop", "Export its invoice once it is completed.");
  }
  const { terms, purchase } = order;
  const [reading, { details }, { location }, name] = await Promise.all([
    readAddress(client, id),
    readOrderedPart(client, id, order),
    client.require(rateCards, purchase.card),
    participantName(client, terms.maker),
  ]);
  return {
    ...page,
    order,
    maker: addressLines({ ...location, name, street: "", postcode: "" }),
    address: reading.status === "complete" ? addressLines(reading.address) : undefined,
    item: `${details?.fileName ?? (await versionTitle(client, terms.version))}\n${purchase.material}, ${purchase.colour}`,
  };
}

export async function orderReceipt(client: TaskClient, id: Id<"ordr">): Promise<PrintedDocument> {
  const { order, outcome, payouts, maker, address, item } = await readPurchase(client, id);
  const { terms, ruling } = order;
  const money = (amount: number) => client.money(amount, terms.currency);

  // Until the order ends, its payouts are only expected.
  const refunds = payouts.filter(({ purpose }) => purpose === "refund" || purpose === "early refund");
  const refund = outcome === undefined ? 0 : payoutTotal(refunds);
  const fee =
    outcome?.kind === "settled" && ruling !== undefined ? bpsOf(terms.arbiterFee, outcome.feeOnBuyerBps) : 0;

  const rows = await Promise.all(
    orderPriceLines(terms).map(async (it) => [it.label, await money(it.amount)]),
  );
  if (refund > 0) rows.push(["Refunded", `-${await money(refund)}`]);
  if (fee > 0) rows.push(["Arbiter's fee, from the deposit", await money(fee)]);

  const deposit = terms.arbiterFee - fee;
  const depositNote = `A refundable deposit of ${await money(deposit)} ${outcome ? "was returned" : "is also held"}, and is not part of the total.`;

  return {
    title: "Receipt",
    fileName: `receipt-${shortId("ordr", id)}.pdf`,
    facts: {
      Order: idToText("ordr", id),
      "Paid on": formatDay(order.placedAt),
      Status: outcome
        ? `${orderState.of(order).badge[0]} on ${formatDay(outcome.at)}`
        : "The payment is held until the order ends",
      "Tax rate": `${(terms.charges?.taxBps ?? 0) / BPS_PER_PERCENT}%`,
    },
    parties: { Maker: maker, Customer: address ?? [await participantName(client, terms.buyer)] },
    tables: [
      { columns: [{ label: "Item", width: 0.8 }, QUANTITY], rows: [[item, `${terms.quantity}`]] },
      {
        columns: [
          { label: "Payment", width: 0.7 },
          { label: "Amount", width: 0.3, isNumber: true },
        ],
        rows,
        total: ["Total paid", await money(orderTotal(terms) - refund + fee)],
      },
    ],
    notes: [
      ...(deposit > 0 ? [depositNote] : []),
      "This receipt confirms a payment on Touchmark. It is not a tax invoice.",
    ],
  };
}

/** It travels with the parcel, so it has no prices. */
export async function orderPackingSlip(client: TaskClient, id: Id<"ordr">): Promise<PrintedDocument> {
  const { order, units, maker, address, item } = await readPurchase(client, id);
  if (address === undefined) {
    throw new InputError(
      "the delivery address is not available",
      "A maker sees it after accepting the order.",
    );
  }
  const tracking = await readTracking(client, id);
  return {
    title: "Packing slip",
    fileName: `packing-slip-${shortId("ordr", id)}.pdf`,
    facts: {
      Order: shortId("ordr", id),
      "Ordered on": formatDay(order.placedAt),
      "Shipped on": dayOf(order.shippedAt),
      Carrier: tracking?.carrier,
      "Tracking number": tracking?.number,
    },
    parties: { From: maker, "Deliver to": address },
    tables: [
      {
        columns: [{ label: "Item", width: 0.5 }, { label: "Serial numbers", width: 0.3 }, QUANTITY],
        rows: [[item, units.map((it) => it.serial).join(", "), `${order.terms.quantity}`]],
      },
    ],
    notes: ["Check the contents. Then confirm receipt, or report a problem, on the order's page."],
  };
}

export async function shipmentPackingSlip(
  client: TaskClient,
  id: Id<"ship">,
  parties?: Parties,
): Promise<PrintedDocument> {
  const { shipment, limits, warnings } = await readShipmentPage(client, id);
  const packing = await readPacking(client, shipment);
  const order = shipment.order && (await getIfReadable(client, purchaseOrders, shipment.order));
  const adjusted = (await getIfReadable(client, receiptAdjustments, id))?.items;

  const goods = itemRows(shipment, packing).map(async (row, at) => ({
    ...row,
    cells: [`${row.item}`, await withPartName(client, row.part, shipment.items[at]?.version), row.batch],
    returned: adjusted?.[at]?.return ?? 0,
  }));
  return {
    title: "Packing slip",
    fileName: `packing-slip-${shortId("ship", id)}.pdf`,
    facts: {
      Shipment: shipment.reference,
      "Purchase order": order?.reference,
      "Despatched on": formatDay(shipment.despatchedAt),
      "Transport limits": limits.join("\n"),
    },
    parties: {
      From: await memberAddress(client, shipment.sender, parties),
      "Deliver to": await memberAddress(client, shipment.receiver, parties),
    },
    tables: [
      sentGoodsTable(
        [
          { label: "Item", width: 0.08 },
          { label: "Part", width: 0.47 },
          { label: "Batch", width: 0.25 },
        ],
        await Promise.all(goods),
      ),
      {
        columns: [
          { label: "Pallet (SSCC)", width: 0.27 },
          { label: "Contents", width: 0.63 },
          { label: "Cases", width: 0.1, isNumber: true },
        ],
        rows: packing.pallets.map(({ sscc, contents, cases }) => [
          sscc,
          contents.map((it) => describeContent(packing.goods, it)).join("\n"),
          `${cases.length || ""}`,
        ]),
      },
    ],
    notes: [packing.problem, ...warnings].filter((it) => it !== undefined),
  };
}
