/** The lines of receipts and credit notes with their prices, for confirmations, pages and exports. */
import { InputError } from "@touchmark/client";
import { type CurrencyFormat, formatMeasurement, formatMoney } from "@touchmark/client/text";
import { type Id, Quantity } from "@touchmark/core";
import {
  type Adjustment,
  type ChargedLine,
  type CreditNote,
  chargedTotal,
  creditFor,
  creditNotes,
  designVersions,
  type ItemQuantity,
  purchaseOrders,
  receiptCharges,
  shipments,
  unitOfVersion,
} from "@touchmark/state";
import { versionTitle } from "../records/design-metadata.ts";
import type { SummaryLine, TaskClient } from "../runtime/client.ts";
import { purchaseCurrency } from "./prices.ts";
import { readableLines } from "./purchase-page.ts";

type Document = Pick<CreditNote, "purchase" | "hiddenPrices" | "lines">;

async function describeLine(client: TaskClient, line: ChargedLine, currency: CurrencyFormat) {
  const unit = unitOfVersion(await client.require(designVersions, line.version));
  const part = await versionTitle(client, line.version);
  return { ...line, part, unit, currency, amount: line.price && chargedTotal([line]) };
}

/** `amount` is the ledger's total, if it has one. `total` is undefined if the caller cannot read every price. */
export async function readChargedLines(
  client: TaskClient,
  { purchase, hiddenPrices, lines }: Document,
  amount?: number,
) {
  const order = await client.require(purchaseOrders, purchase);
  const currency = await purchaseCurrency(client, order.currency);
  // The order's current prices can differ from those at the receipt.
  const unpriced = order.lines.map((it) => ({ ...it, price: undefined }));
  const hidden = await readableLines(client, { lines: unpriced, hiddenPrices });
  const priced = lines
    .filter((it) => it.quantity > 0)
    .map((it) => ({ ...it, price: it.price ?? hidden[it.line]?.price }));
  const rows = await Promise.all(priced.map((it) => describeLine(client, it, currency)));
  const total = hiddenPrices === undefined && amount !== undefined ? amount : chargedTotal(priced);
  return { order, currency, rows, total: priced.every((it) => it.price !== undefined) ? total : undefined };
}

export async function readCreditPage(client: TaskClient, id: Id<"crdn">) {
  const note = await client.require(creditNotes, id);
  return { id, note, ...(await readChargedLines(client, note, note.amount)) };
}

/** Empty if the shipment charged nothing. */
export async function creditSummary(
  client: TaskClient,
  shipment: Id<"ship">,
  items: readonly ItemQuantity[],
): Promise<readonly SummaryLine[]> {
  const { order } = await client.require(shipments, shipment);
  if (order === undefined) return [];
  // A node must not be able to hide the cost by denying this read.
  const charge = await client.get(receiptCharges, shipment);
  if (charge === undefined) throw new InputError("the shipment has not been received", "", "WRONG_STATUS");
  const { lines, amount } = creditFor(charge, items);
  const { rows, total, currency } = await readChargedLines(client, { ...charge, lines }, amount);
  return [
    ...rows.map((it) => ({ label: `Credit for ${it.part}`, value: formatMeasurement(it.quantity, it.unit) })),
    {
      label: "Credit note",
      value: total === undefined ? "at the original prices" : formatMoney(total, currency),
    },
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
  if (purpose === "raise" || order === undefined) return subject;
  const moved = items.map((item, at) => ({ item, quantity: Quantity.of(quantities[at] ?? 0) }));
  return [
    ...subject,
    ...(await creditSummary(client, shipment, moved)),
    {
      label: "Purchase order",
      value: reopens ? "The goods are to be delivered again" : "Its quantities are reduced",
    },
  ];
}
