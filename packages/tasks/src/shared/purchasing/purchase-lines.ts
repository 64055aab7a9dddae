/** The lines and totals of a purchase order in words. */

import { InputError } from "@touchmark/client";
import { formatShare } from "@touchmark/client/files";
import { type CurrencyFormat, formatMoney, formatQuantity } from "@touchmark/client/text";
import { Amount, equalBytes } from "@touchmark/core";
import {
  BPS,
  designVersions,
  type LineTerms,
  lineAmount,
  maxDelivery,
  type PurchaseChange,
  purchaseTotal,
  unitOfVersion,
} from "@touchmark/state";
import { ownerOf } from "../../records/design-lookup.ts";
import { versionTitle } from "../../records/design-metadata.ts";
import { participantName } from "../../records/names.ts";
import type { TaskClient } from "../../runtime/client.ts";
import { formatDeadline, type SummaryLine } from "../../runtime/summary.ts";
import { describePrice, pricedLines, purchaseCurrency, WITH_VAT } from "./prices.ts";

/** A line's amount without VAT. Undefined if the line has no price, or its price includes VAT. */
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

export async function describeLines(
  client: TaskClient,
  lines: readonly LineTerms[],
  currency: CurrencyFormat,
) {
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
      value: `${formatQuantity(it.quantity, it.unit)}${it.max ? ` (up to ${formatQuantity(it.max, it.unit)})` : ""}${it.price ? ` at ${it.price}` : ""} by ${formatDeadline(it.dueAt).slice(0, "YYYY-MM-DD".length)}`,
    })),
    ...table.totals,
  ];
}

/** For a reader that can act without hidden prices, such as a staff member who lacks the company's keys. */
export function readableLines(client: TaskClient, terms: PurchaseChange): Promise<readonly LineTerms[]> {
  return pricedLines(client, terms).catch((error: unknown) => {
    if (error instanceof InputError) return terms.lines;
    throw error;
  });
}
