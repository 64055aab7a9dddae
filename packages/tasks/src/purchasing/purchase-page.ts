/** A purchase order in words, for confirmations, the CLI and the web app. */

import { InputError } from "@touchmark/client";
import { type CurrencyFormat, durationInWords, formatMeasurement, formatMoney } from "@touchmark/client/text";
import { equalBytes, type Id } from "@touchmark/core";
import {
  designVersions,
  type LineTerms,
  lineAmount,
  type PurchaseChange,
  type PurchaseLine,
  type PurchaseOrder,
  purchaseOrders,
  purchaseTotal,
  unitOfVersion,
} from "@touchmark/state";
import { ownerOf } from "../records/design-lookup.ts";
import { versionTitle } from "../records/design-metadata.ts";
import { participantName } from "../records/names.ts";
import type { SummaryLine, TaskClient } from "../runtime/client.ts";
import { formatDeadline } from "../runtime/summary.ts";
import { describeLateInterest } from "../trade/order-summary.ts";
import { formatUnitPrice, pricedLines, purchaseCurrency } from "./prices.ts";

/** People count lines from 1. The prices are empty if a line has none. */
export type PurchaseRow = Readonly<
  Record<"line" | "part" | "quantity" | "in transit" | "received" | "price" | "amount" | "due", string>
>;

export interface PurchaseTable {
  readonly rows: readonly PurchaseRow[];
  readonly total: string;
}

async function describeLines(
  client: TaskClient,
  lines: readonly LineTerms[],
  currency: CurrencyFormat,
  delivered: readonly PurchaseLine[] = [],
): Promise<PurchaseTable> {
  const rows = lines.map(async ({ version, quantity, price, dueAt }, index): Promise<PurchaseRow> => {
    const unit = unitOfVersion(await client.require(designVersions, version));
    return {
      line: `${index + 1}`,
      part: await versionTitle(client, version),
      quantity: formatMeasurement(quantity, unit),
      "in transit": formatMeasurement(delivered[index]?.inTransit ?? 0, unit),
      received: formatMeasurement(delivered[index]?.received ?? 0, unit),
      price: price ? formatUnitPrice(price, currency, unit) : "",
      amount: price ? formatMoney(lineAmount(price, quantity), currency) : "",
      due: formatDeadline(dueAt).slice(0, "YYYY-MM-DD".length),
    };
  });
  const isPriced = lines.every((it) => it.price !== undefined);
  return {
    rows: await Promise.all(rows),
    total: isPriced ? formatMoney(purchaseTotal(lines), currency) : "unknown",
  };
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
  const { rows, total } = await describeLines(client, lines, await purchaseCurrency(client, currency));
  const owners = await Promise.all(lines.map((it) => ownerSuffix(client, it)));
  return [
    ...rows.map((it, index) => ({
      label: `${it.line}. ${it.part}${owners[index]}`,
      value: `${it.quantity}${it.price && ` at ${it.price}`} by ${it.due}`,
    })),
    { label: "Total", value: total },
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
    ? `${outsideSupplier} (outside the network)`
    : await participantName(client, supplier);
}

/** For a reader that can act without hidden prices, such as a staff member who lacks the company's keys. */
export function readableLines(client: TaskClient, terms: PurchaseChange): Promise<readonly LineTerms[]> {
  return pricedLines(client, terms).catch((error: unknown) => {
    if (error instanceof InputError) return terms.lines;
    throw error;
  });
}

export interface PurchasePage extends PurchaseTable {
  readonly order: PurchaseOrder;
  readonly buyer: string;
  readonly supplier: string;
  readonly payment: string;
  readonly proposal: (PurchaseTable & { readonly by: string }) | undefined;
}

export async function readPurchasePage(client: TaskClient, id: Id<"pord">): Promise<PurchasePage> {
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
