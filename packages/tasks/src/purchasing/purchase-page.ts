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
  type PurchaseLine,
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
    const [rate, net] = [line.price?.vatBps, netAmount(line)];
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

export async function describeLines(
  client: TaskClient,
  lines: readonly LineTerms[],
  currency: CurrencyFormat,
  delivered: readonly PurchaseLine[] = [],
) {
  const rows = lines.map(async (terms, index) => {
    const { version, quantity, price, dueAt } = terms;
    const unit = unitOfVersion(await client.require(designVersions, version));
    return {
      // People count lines from 1.
      line: index + 1,
      version,
      part: await versionTitle(client, version),
      quantity,
      max: terms.toleranceBps ? maxDelivery(terms) : undefined,
      unit,
      inTransit: delivered[index]?.inTransit ?? 0,
      received: delivered[index]?.received ?? 0,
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
  const received = lines.reduce((sum, it, at) => sum + lineAmount(it.price, delivered[at]?.received ?? 0), 0);
  return { rows: await Promise.all(rows), currency, total, received, totals: totalsOf(lines, currency) };
}

type PurchaseTable = Awaited<ReturnType<typeof describeLines>>;
export type PurchaseRow = PurchaseTable["rows"][number];

export function describeTotals({ totals, total, received, currency }: PurchaseTable): string {
  const sentences = totals.map((it) => `${it.label}: ${it.value}.`);
  if (total !== undefined && received > 0 && received !== total)
    sentences.push(`Value received at these prices, ${WITH_VAT}: ${formatMoney(received, currency)}.`);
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
  if (payment.kind === "receipt")
    return "The buyer pays at each receipt. If its balance is too low, an invoice is due at once.";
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
  const currency = await purchaseCurrency(client, order.currency);
  const tableOf = async (terms: PurchaseChange) =>
    await describeLines(client, await readableLines(client, terms), currency, order.lines);
  const { proposal } = order;
  return {
    order,
    buyer: await participantName(client, order.buyer),
    supplier: await supplierName(client, order),
    payment: describePurchasePayment(order.payment),
    ...(await tableOf(order)),
    proposal: proposal && {
      by: await participantName(client, proposal.by),
      ...(await tableOf(proposal.change)),
    },
  };
}
