import { InputError } from "@touchmark/client";
import { formatMeasurement, formatMoney } from "@touchmark/client/text";
import { type Id, must } from "@touchmark/core";
import {
  type Adjustment,
  type CreditLine,
  chargedTotal,
  creditNotes,
  lineAmount,
  purchaseOrders,
  type ReceiptCharge,
  receiptAdjustments,
  receiptCharges,
  shipments,
} from "@touchmark/state";
import { versionTitle } from "../records/design-metadata.ts";
import type { SummaryLine, TaskClient } from "../runtime/client.ts";
import { getIfReadable } from "../runtime/ledger-reads.ts";
import { uncreditedGoods } from "./credit-proposal.ts";
import { purchaseCurrency } from "./prices.ts";
import { readableLines } from "./purchase-page.ts";

/** The lines of a receipt, or else of these credits. `total` is undefined if the caller cannot read every price. */
export async function readChargedLines(
  client: TaskClient,
  shipment: Id<"ship">,
  credits?: readonly CreditLine[],
) {
  const { purchase, hiddenPrices, ...charge } = must(
    await client.get(receiptCharges, shipment),
    "the charge",
  );
  const order = purchase && (await client.require(purchaseOrders, purchase));
  const { items } = await client.require(shipments, shipment);
  const currency = await purchaseCurrency(client, charge.currency);
  // The order's current prices can differ from those at the receipt.
  const unpriced = (order?.lines ?? []).map((it) => ({ ...it, price: undefined }));
  const hidden = await readableLines(client, { lines: unpriced, hiddenPrices });
  const describe = async ({ item, quantity, credit }: CreditLine) => {
    const line = charge.lines[item];
    // A request for approval can name any item.
    if (line === undefined)
      throw new InputError(`the shipment has no item ${item + 1}`, "Check the request.");
    const price = line.price ?? (line.line === undefined ? undefined : hidden[line.line]?.price);
    const cost = price && (credits ? lineAmount(price, quantity) : chargedTotal([{ ...line, price }]));
    const part = line.version === undefined ? `Item ${item + 1}` : await versionTitle(client, line.version);
    const { unit } = must(items[item], "the shipment's item");
    return { ...line, quantity, price, part, unit, currency, amount: credit ?? cost };
  };
  const lines = credits ?? charge.lines.map(({ quantity }, item) => ({ item, quantity }));
  const rows = await Promise.all(lines.filter((it) => it.quantity > 0).map(describe));
  const total = rows.reduce((sum, it) => sum + (it.amount ?? 0), 0);
  return {
    charge,
    order,
    currency,
    rows,
    total: rows.every((it) => it.amount !== undefined) ? total : undefined,
  };
}

export async function readCreditPage(client: TaskClient, id: Id<"crdn">) {
  const note = await client.require(creditNotes, id);
  const page = await readChargedLines(client, note.shipment, note.lines);
  return { id, note, ...page, total: note.lines.length > 0 ? page.total : note.amount };
}

/** Undefined if the shipment charged nothing. */
export async function readAccount(client: TaskClient, shipment: Id<"ship">) {
  const { order } = await client.require(shipments, shipment);
  // A node must not be able to hide the cost by denying this read.
  return await (order
    ? client.get(receiptCharges, shipment)
    : getIfReadable(client, receiptCharges, shipment));
}

export async function readUncreditedGoods(
  client: TaskClient,
  shipment: Id<"ship">,
  charge: ReceiptCharge,
  items: readonly CreditLine[],
) {
  return uncreditedGoods(charge, await getIfReadable(client, receiptAdjustments, shipment), items);
}

/** `reduction` is the amount of a credit without goods. */
export async function creditSummary(
  client: TaskClient,
  shipment: Id<"ship">,
  credits: readonly CreditLine[],
  reduction?: number,
): Promise<readonly SummaryLine[]> {
  const { charge, rows, total, currency } = await readChargedLines(client, shipment, credits);
  const { credited, payment } = charge;
  const money = (amount: number | undefined) =>
    amount === undefined ? "the original price" : formatMoney(amount, currency);
  const settlement = "The supplier pays at once what it cannot deduct from its unpaid invoice";
  return [
    ...rows.map((it) => ({
      label: `Credit for ${it.part}`,
      value: `${money(it.amount)} for ${formatMeasurement(it.quantity, it.unit)}`,
    })),
    { label: "Credit note", value: money(reduction ?? total) },
    ...(credited > 0 ? [{ label: "Credited earlier", value: money(credited) }] : []),
    ...(payment.kind === "outside" ? [] : [{ label: "Settlement", value: settlement }]),
  ];
}

export const ADJUSTMENT_TITLES: Readonly<Record<Adjustment["purpose"], string>> = {
  return: "Return goods of",
  lower: "Lower the receipt of",
  raise: "Raise the receipt of",
};

/** What the other party agrees to. */
export async function adjustmentSummary(
  client: TaskClient,
  { shipment, purpose, reason, reopens }: Pick<Adjustment, "shipment" | "purpose" | "reason" | "reopens">,
  items: readonly CreditLine[],
): Promise<readonly SummaryLine[]> {
  const { reference, order } = await client.require(shipments, shipment);
  const subject = [
    { label: ADJUSTMENT_TITLES[purpose], value: reference },
    { label: "Reason", value: reason },
  ];
  const charge = purpose === "raise" ? undefined : await readAccount(client, shipment);
  if (charge === undefined) return subject;
  const isStated = items.some((it) => it.credit !== undefined);
  const credits = isStated ? items : await readUncreditedGoods(client, shipment, charge, items);
  const lines = [...subject, ...(await creditSummary(client, shipment, credits))];
  if (order === undefined) return lines;
  return [
    ...lines,
    {
      label: "Purchase order",
      value: reopens ? "The goods are to be delivered again" : "Its quantities are reduced",
    },
  ];
}
