import { InputError } from "@touchmark/client";
import { formatMoney, formatQuantity, printable } from "@touchmark/client/text";
import { equalBytes, type Id, idToText, must } from "@touchmark/core";
import {
  type Adjustment,
  type CreditLine,
  type CreditNote,
  chargedTotal,
  creditNotes,
  isGoingBack,
  lineAmount,
  purchaseOrders,
  type ReceiptCharge,
  receiptAdjustments,
  receiptCharges,
  shipments,
} from "@touchmark/state";
import { versionTitle } from "../../records/design-metadata.ts";
import { findRelated } from "../../records/related.ts";
import type { TaskClient } from "../../runtime/client.ts";
import { getIfReadable } from "../../runtime/ledger-reads.ts";
import type { SummaryLine } from "../../runtime/summary.ts";
import { type EarlierCredit, proposeCredits, uncreditedGoods } from "./credit-proposal.ts";
import { purchaseCurrency } from "./prices.ts";
import { readableLines } from "./purchase-lines.ts";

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
    if (line === undefined) {
      throw new InputError(`the shipment has no item ${item + 1}`, "Check the request.");
    }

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

/** Reads what the receipt of a shipment charged. Undefined if it charged nothing. */
export async function readAccount(client: TaskClient, shipment: Id<"ship">) {
  const { order } = await client.require(shipments, shipment);
  // A node must not be able to hide the cost by denying this read.
  return await (order
    ? client.get(receiptCharges, shipment)
    : getIfReadable(client, receiptCharges, shipment));
}

/** The credit notes of a delivery, oldest first. */
export async function readEarlierCredits(client: TaskClient, shipment: Id<"ship">) {
  const of = idToText("ship", shipment);
  const notes = await findRelated(client, creditNotes, of, (it) => equalBytes(it.shipment, shipment));
  if (notes.length === 0) return [];
  const returns = await findRelated(client, shipments, of, isGoingBack);
  // RT-3: the receipt of a return issues a credit note with the return's reference.
  const isReturn = ({ reference, issuedAt }: CreditNote) =>
    returns.some(({ record }) => record.reference === reference && record.endedAt === issuedAt);
  return notes
    .map(({ record }) => ({ ...record, isReturn: isReturn(record) }))
    .sort((a, b) => Number(a.issuedAt - b.issuedAt));
}

export async function readProposedCredits(
  client: TaskClient,
  shipment: Id<"ship">,
  charge: ReceiptCharge,
  items: readonly CreditLine[],
  { isReturn = true } = {},
) {
  return proposeCredits(charge, await readEarlierCredits(client, shipment), items, { isReturn });
}

/** For example "CN-1: 3.00 EUR as a price reduction". */
export async function describeCreditNote(
  client: TaskClient,
  note: CreditNote & EarlierCredit,
): Promise<string> {
  const { reference, lines, amount, isReturn } = note;
  const currency = await purchaseCurrency(client, note.currency);
  const money = note.hiddenPrices ? "the original price" : formatMoney(amount, currency);
  const goods = isReturn ? "goods that went back" : "goods that the buyer kept";
  return printable(`${reference}: ${money} ${lines.length === 0 ? "as a price reduction" : `for ${goods}`}`);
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
  const earlier = credited > 0 ? await readEarlierCredits(client, shipment) : [];
  const notes = await Promise.all(earlier.map((it) => describeCreditNote(client, it)));
  const settlement = "The supplier pays at once what it cannot deduct from its unpaid invoice";
  return [
    ...rows.map((it) => ({
      label: `Credit for ${it.part}`,
      value: `${money(it.amount)} for ${formatQuantity(it.quantity, it.unit)}`,
    })),
    { label: "Credit note", value: money(reduction ?? total) },
    ...(credited > 0 ? [{ label: "Credited earlier", value: money(credited) }] : []),
    ...notes.map((value) => ({ label: "Earlier credit note", value })),
    ...(payment.kind === "outside" ? [] : [{ label: "Settlement", value: settlement }]),
  ];
}

export const ADJUSTMENT_TITLES: Readonly<Record<Adjustment["purpose"], string>> = {
  return: "Return goods of",
  lower: "Lower the receipt of",
  raise: "Raise the receipt of",
};

/** Shows the price of returned goods if their stated credit differs from it. */
async function priceLines(
  client: TaskClient,
  shipment: Id<"ship">,
  charge: ReceiptCharge,
  items: readonly CreditLine[],
): Promise<readonly SummaryLine[]> {
  const price = (await readProposedCredits(client, shipment, charge, items)).reduce((sum, it) => sum + it, 0);
  const excess = items.reduce((sum, it) => sum + (it.credit ?? 0), 0) - price;
  if (excess === 0) return [];
  const currency = await purchaseCurrency(client, charge.currency);
  const difference = `${formatMoney(Math.abs(excess), currency)} ${excess > 0 ? "higher" : "lower"}`;
  const value = `${formatMoney(price, currency)}. The credit is ${difference}`;
  return [{ label: "Price, net of earlier credits", value }];
}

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
  const credits = isStated
    ? items
    : uncreditedGoods(charge, await getIfReadable(client, receiptAdjustments, shipment), items);
  const lines = [
    ...subject,
    ...(await creditSummary(client, shipment, credits)),
    ...(isStated ? await priceLines(client, shipment, charge, items) : []),
  ];
  if (order === undefined) return lines;

  const effect = reopens
    ? "The goods are to be delivered again, and are then charged at the order's price"
    : "Its quantities are reduced";
  return [...lines, { label: "Purchase order", value: effect }];
}
