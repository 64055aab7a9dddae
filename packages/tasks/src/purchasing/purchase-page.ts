/** A purchase order in words, for confirmations, the CLI and the web app. */

import { InputError } from "@touchmark/client";
import { formatShare } from "@touchmark/client/files";
import { type CurrencyFormat, durationInWords, formatMeasurement, formatMoney } from "@touchmark/client/text";
import { Amount, equalBytes, type Id, must } from "@touchmark/core";
import {
  BPS,
  designVersions,
  type LineTerms,
  lineAmount,
  maxDelivery,
  type PurchaseChange,
  type PurchaseOrder,
  purchaseOrders,
  purchaseTotal,
  unitOfVersion,
} from "@touchmark/state";
import { describePartner } from "../files/partner-list.ts";
import { ownerOf } from "../records/design-lookup.ts";
import { versionTitle } from "../records/design-metadata.ts";
import { participantName } from "../records/names.ts";
import type { SummaryLine, TaskClient } from "../runtime/client.ts";
import { formatDeadline } from "../runtime/summary.ts";
import { describeLateInterest } from "../trade/order-summary.ts";
import { describePrice, pricedLines, purchaseCurrency, WITH_VAT } from "./prices.ts";
import {
  deliveredQuantities,
  orderedLines,
  type PurchaseReturns,
  readPurchaseReturns,
} from "./purchase-returns.ts";

/** Undefined if the price includes VAT. */
function netAmount({ price, quantity }: LineTerms): number | undefined {
  return price?.vatBps === undefined ? undefined : lineAmount({ ...price, vatBps: undefined }, quantity);
}

/**
 * The net total and the VAT of each rate, as on an invoice. The ledger rounds each line with its VAT instead (PO-5), so
 * a difference appears as rounding. Empty unless every line has a net price.
 */
function subtotalsOf(lines: readonly LineTerms[]): readonly (readonly [label: string, amount: number])[] {
  const netByRate = new Map<number, number>();
  for (const line of lines.filter((it) => it.quantity > 0)) {
    const rate = line.price?.vatBps;
    const net = netAmount(line);
    if (rate === undefined || net === undefined) return [];
    netByRate.set(rate, (netByRate.get(rate) ?? 0) + net);
  }
  const net = [...netByRate.values()].reduce((sum, it) => sum + it, 0);
  const taxes = [...netByRate].map(
    ([rate, amount]) =>
      [`${formatShare(rate)} VAT`, lineAmount({ amount: Amount.of(rate), per: BPS }, amount)] as const,
  );
  const rounding = taxes.reduce((rest, [, amount]) => rest - amount, purchaseTotal(lines) - net);
  return [["Net total", net], ...taxes, ...(rounding === 0 ? [] : [["Rounding", rounding] as const])];
}

/** The last one is all that the buyer pays. */
export function totalsOf(lines: readonly LineTerms[], currency: CurrencyFormat): readonly SummaryLine[] {
  const isPriced = lines.every((it) => it.price !== undefined);
  return [
    ...subtotalsOf(lines).map(([label, amount]) => ({ label, value: formatMoney(amount, currency) })),
    { label: `Total ${WITH_VAT}`, value: isPriced ? formatMoney(purchaseTotal(lines), currency) : "unknown" },
  ];
}

async function describeLines(client: TaskClient, lines: readonly LineTerms[], currency: CurrencyFormat) {
  const rows = lines.map(async (terms, index) => {
    const { version, quantity, price, dueAt } = terms;
    const record = await client.require(designVersions, version);
    const unit = unitOfVersion(record);
    const part = await versionTitle(client, version);
    const name = record.part?.name;

    return {
      // People count lines from 1.
      line: index + 1,
      version,
      part,
      partName: name && name !== part ? name : undefined,
      quantity,
      max: terms.toleranceBps ? maxDelivery(terms) : undefined,
      unit,
      // A unit price can be a fraction of a minor unit, so it is text.
      price: price && describePrice(price, currency, unit),
      netAmount: netAmount(terms),
      amount: price && lineAmount(price, quantity),
      currency,
      dueAt,
    };
  });
  const isPriced = lines.every((it) => it.price !== undefined);
  const total = isPriced ? purchaseTotal(lines) : undefined;
  return { rows: await Promise.all(rows), currency, total, totals: totalsOf(lines, currency) };
}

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

/** A node can deny that a part number exists, and suggest another company's part or design of the same name. */
async function ownerSuffix(client: TaskClient, { version }: LineTerms): Promise<string> {
  const owner = await ownerOf(client, version);
  return equalBytes(owner, await client.me()) ? "" : ` of ${await participantName(client, owner)}`;
}

export async function summaryOfLines(
  client: TaskClient,
  lines: readonly LineTerms[],
  currency: string,
): Promise<readonly SummaryLine[]> {
  const table = await describeLines(client, lines, await purchaseCurrency(client, currency));
  const owners = await Promise.all(lines.map((it) => ownerSuffix(client, it)));
  return [
    ...table.rows.map((it, index) => ({
      label: `${it.line}. ${it.part}${owners[index]}`,
      value: `${formatMeasurement(it.quantity, it.unit)}${it.max ? ` (up to ${formatMeasurement(it.max, it.unit)})` : ""}${it.price ? ` at ${it.price}` : ""} by ${formatDeadline(it.dueAt).slice(0, "YYYY-MM-DD".length)}`,
    })),
    ...table.totals,
  ];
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

/** For a reader that can act without hidden prices, such as a staff member who lacks the company's keys. */
export function readableLines(client: TaskClient, terms: PurchaseChange): Promise<readonly LineTerms[]> {
  return pricedLines(client, terms).catch((error: unknown) => {
    if (error instanceof InputError) return terms.lines;
    throw error;
  });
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
