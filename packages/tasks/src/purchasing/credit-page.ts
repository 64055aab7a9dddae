import { type CurrencyFormat, formatMeasurement, formatMoney } from "@touchmark/client/text";
import { type Id, must, Quantity } from "@touchmark/core";
import {
  type Adjustment,
  type CreditNote,
  chargedTotal,
  creditFor,
  creditNotes,
  type ItemQuantity,
  purchaseOrders,
  receiptCharges,
  type Shipment,
  shipments,
} from "@touchmark/state";
import { versionTitle } from "../records/design-metadata.ts";
import type { SummaryLine, TaskClient } from "../runtime/client.ts";
import { getIfReadable } from "../runtime/ledger-reads.ts";
import { purchaseCurrency } from "./prices.ts";
import { readableLines } from "./purchase-page.ts";

type Document = Pick<CreditNote, "shipment" | "purchase" | "currency" | "hiddenPrices" | "lines">;

async function describeLine(
  client: TaskClient,
  { items }: Shipment,
  line: CreditNote["lines"][number],
  currency: CurrencyFormat,
) {
  const { unit } = must(items[line.item], "the shipment's item");
  const part =
    line.version === undefined ? `Item ${line.item + 1}` : await versionTitle(client, line.version);
  return { ...line, part, unit, currency, amount: line.price && chargedTotal([line]) };
}

/** `amount` is the ledger's total, if it has one. `total` is undefined if the caller cannot read every price. */
export async function readChargedLines(
  client: TaskClient,
  { shipment, purchase, currency: code, hiddenPrices, lines }: Document,
  amount?: number,
) {
  const order = purchase && (await client.require(purchaseOrders, purchase));
  const delivery = await client.require(shipments, shipment);
  const currency = await purchaseCurrency(client, code);
  // The order's current prices can differ from those at the receipt.
  const unpriced = (order?.lines ?? []).map((it) => ({ ...it, price: undefined }));
  const hidden = await readableLines(client, { lines: unpriced, hiddenPrices });
  const priced = lines
    .filter((it) => it.quantity > 0)
    .map((it) => ({
      ...it,
      price: it.price ?? (it.line === undefined ? undefined : hidden[it.line]?.price),
    }));
  const rows = await Promise.all(priced.map((it) => describeLine(client, delivery, it, currency)));
  const total = hiddenPrices === undefined && amount !== undefined ? amount : chargedTotal(priced);
  return { order, currency, rows, total: priced.every((it) => it.price !== undefined) ? total : undefined };
}

export async function readCreditPage(client: TaskClient, id: Id<"crdn">) {
  const note = await client.require(creditNotes, id);
  return { id, note, ...(await readChargedLines(client, note, note.amount)) };
}

export const SETTLEMENT_LINE: SummaryLine = {
  label: "Settlement",
  value: "The supplier pays at once what it cannot deduct from its unpaid invoice",
};

/** Empty if the shipment charged nothing. */
export async function creditSummary(
  client: TaskClient,
  shipment: Id<"ship">,
  items: readonly ItemQuantity[],
): Promise<readonly SummaryLine[]> {
  const { order } = await client.require(shipments, shipment);
  // A node must not be able to hide the cost by denying this read.
  const charge = await (order
    ? client.get(receiptCharges, shipment)
    : getIfReadable(client, receiptCharges, shipment));
  if (charge === undefined) return [];
  const { lines, amount } = creditFor(charge, items);
  const { rows, total, currency } = await readChargedLines(client, { ...charge, shipment, lines }, amount);
  return [
    ...rows.map((it) => ({ label: `Credit for ${it.part}`, value: formatMeasurement(it.quantity, it.unit) })),
    {
      label: "Credit note",
      value: total === undefined ? "at the original prices" : formatMoney(total, currency),
    },
    ...(charge.payment.kind === "outside" ? [] : [SETTLEMENT_LINE]),
  ];
}

export const ADJUSTMENT_TITLES: Readonly<Record<Adjustment["purpose"], string>> = {
  return: "Return goods of",
  lower: "Lower the receipt of",
  raise: "Raise the receipt of",
};

/** What the other party agrees to. `quantities` has one entry for each item of the adjustment. */
export async function adjustmentSummary(
  client: TaskClient,
  { shipment, purpose, reason, reopens, items }: Omit<Adjustment, "by">,
  quantities: readonly number[],
): Promise<readonly SummaryLine[]> {
  const { reference, order } = await client.require(shipments, shipment);
  const subject = [
    { label: ADJUSTMENT_TITLES[purpose], value: reference },
    { label: "Reason", value: reason },
  ];
  if (purpose === "raise") return subject;
  const moved = items.map((item, at) => ({ item, quantity: Quantity.of(quantities[at] ?? 0) }));
  const lines = [...subject, ...(await creditSummary(client, shipment, moved))];
  if (order === undefined) return lines;
  return [
    ...lines,
    {
      label: "Purchase order",
      value: reopens ? "The goods are to be delivered again" : "Its quantities are reduced",
    },
  ];
}
