/** A purchase order in words, for confirmations, the CLI and the web app. */

import { durationInWords, formatMoney } from "@touchmark/client/text";
import { type Id, must } from "@touchmark/core";
import {
  type LineTerms,
  lineAmount,
  type PurchaseChange,
  type PurchaseOrder,
  purchaseOrders,
  purchaseTotal,
} from "@touchmark/state";
import { participantName } from "../../records/names.ts";
import type { TaskClient } from "../../runtime/client.ts";
import { describePartner } from "../../shared/files/partner-list.ts";
import { purchaseCurrency, WITH_VAT } from "../../shared/purchasing/prices.ts";
import { describeLines, readableLines } from "../../shared/purchasing/purchase-lines.ts";
import { describeLateInterest } from "../../shared/trade/payment-text.ts";
import {
  deliveredQuantities,
  orderedLines,
  type PurchaseReturns,
  readPurchaseReturns,
} from "./purchase-returns.ts";

type PurchaseTable = Awaited<ReturnType<typeof describeLines>>;
export type PurchaseRow = PurchaseTable["rows"][number];

/** The order as it was agreed, and what has been received and returned. `lines` have the readable prices. */
export async function describeOrderedLines(
  client: TaskClient,
  order: PurchaseOrder,
  lines: readonly LineTerms[],
  returns: PurchaseReturns,
) {
  const currency = await purchaseCurrency(client, order.currency);
  const table = await describeLines(client, orderedLines(lines, returns), currency);
  const rows = table.rows.map((row, at) => ({ ...row, ...deliveredQuantities(order, returns, at) }));

  const reducedTotal = purchaseTotal(lines);
  const isReduced = table.total !== undefined && reducedTotal !== table.total;
  const reduction = { label: `Total after returns, ${WITH_VAT}`, value: formatMoney(reducedTotal, currency) };

  return { ...table, rows, totals: isReduced ? [...table.totals, reduction] : table.totals };
}

/** The value of the goods that the buyer has received and kept. */
function keptValue(order: PurchaseOrder, lines: readonly LineTerms[]): number {
  return lines.reduce((sum, it, at) => sum + lineAmount(it.price, order.lines[at]?.received ?? 0), 0);
}

export function describeTotals(
  table: PurchaseTable & { readonly kept: number },
  hasReturns: boolean,
): string {
  const { totals, total, kept, currency } = table;
  const sentences = totals.map((it) => `${it.label}: ${it.value}.`);

  if (total !== undefined && kept > 0 && kept !== total) {
    const label = hasReturns ? "Value received and kept" : "Value received";
    sentences.push(`${label} at these prices, ${WITH_VAT}: ${formatMoney(kept, currency)}.`);
  }
  return sentences.join(" ");
}

export function describePurchasePayment(payment: PurchaseOrder["payment"]): string {
  if (payment.kind === "outside") return "The buyer pays outside the ledger.";
  if (payment.kind === "receipt") {
    return "The buyer pays at each receipt. If its balance is too low, an invoice is due at once.";
  }
  const { period, lateInterest } = payment.terms;
  return `Each receipt issues an invoice that is due after ${durationInWords(period)}. ${describeLateInterest(lateInterest)}`;
}

export async function supplierName(
  client: TaskClient,
  { supplier, outsideSupplier }: Pick<PurchaseOrder, "supplier" | "outsideSupplier">,
): Promise<string> {
  return supplier === undefined
    ? await describePartner(client, must(outsideSupplier, "the order's supplier"))
    : await participantName(client, supplier);
}

export async function readPurchasePage(client: TaskClient, id: Id<"pord">) {
  const order = await client.require(purchaseOrders, id);
  const lines = await readableLines(client, order);
  const returns = await readPurchaseReturns(client, id, order);
  const table = await describeOrderedLines(client, order, lines, returns);

  const describeChange = async (change: PurchaseChange) => {
    const proposed = await readableLines(client, change);
    return { ...(await describeLines(client, proposed, table.currency)), kept: keptValue(order, proposed) };
  };
  const { proposal } = order;
  return {
    order,
    returns,
    buyer: await participantName(client, order.buyer),
    supplier: await supplierName(client, order),
    payment: describePurchasePayment(order.payment),
    ...table,
    kept: keptValue(order, lines),
    proposal: proposal && {
      by: await participantName(client, proposal.by),
      ...(await describeChange(proposal.change)),
    },
  };
}
