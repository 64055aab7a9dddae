import { Amount } from "@touchmark/core";
import { bpsOf, committedTotal, type Op, purchaseOrders, purchaseTotal, shipments } from "@touchmark/state";
import type { TaskClient } from "../../runtime/client.ts";
import type { SummaryLine } from "../../runtime/summary.ts";
import { readReceiptTerms } from "./asking-price.ts";
import { adjustmentSummary, creditSummary, readAccount } from "./credit-page.ts";
import { excessLines } from "./expected-lines.ts";
import { WITH_VAT } from "./prices.ts";
import { readableLines, summaryOfLines } from "./purchase-lines.ts";

/** PO-2: explains why a new order counts for more than its total. */
async function commitmentLines(
  client: TaskClient,
  { lines, currency, payment }: Extract<Op, { kind: "purchase.create" }>,
): Promise<readonly SummaryLine[]> {
  const total = purchaseTotal(lines);
  const committed = committedTotal(lines);
  if (payment.kind === "outside" || !Amount.is(committed)) return [];
  const late = payment.kind === "invoice" ? payment.terms.lateInterest : undefined;
  const parts = [
    [total, WITH_VAT],
    [committed - total, "for over-delivery"],
    [late?.bpsPerYear ? bpsOf(committed, late.capBps) : 0, "of interest if it is paid late"],
  ] as const;
  const texts = parts
    .filter(([amount]) => amount > 0)
    .map(async ([amount, purpose]) => `${await client.money(amount, currency)} ${purpose}`);
  return texts.length > 1 ? [{ label: "Highest cost", value: (await Promise.all(texts)).join(" + ") }] : [];
}

async function receiptLines(
  client: TaskClient,
  receipt: Extract<Op, { kind: "shipment.receive" }>,
): Promise<readonly SummaryLine[]> {
  const shipment = await client.require(shipments, receipt.shipment);
  const accepted = shipment.items.map(({ quantity }, at) => {
    const found = receipt.differences.find(({ item }) => item === at);
    return found ? Math.max(0, quantity - found.missing - found.damaged - found.rejected) : quantity;
  });

  const { lines, objections } = await readReceiptTerms(client, receipt.shipment, shipment, accepted);
  return [...lines, ...objections.map((value) => ({ label: "Warning", value }))];
}

async function amendmentLines(
  client: TaskClient,
  op: Extract<Op, { kind: "purchase.propose" | "purchase.agree" }>,
): Promise<readonly SummaryLine[]> {
  const order = await client.require(purchaseOrders, op.purchase);
  // A request for a later revision could agree to a proposal that is made after the approver has looked.
  if (op.revision !== order.revision) {
    return [{ label: "Outcome", value: "Unknown, because the request is not for the current terms" }];
  }
  if (op.kind === "purchase.propose") return [];

  const lines = await readableLines(client, order.proposal?.change ?? order);
  return await summaryOfLines(client, lines, order.currency);
}

/** What an approver must see besides the operation's own fields: its payment or credit, and the terms that it agrees to. */
export async function purchasingLines(client: TaskClient, op: Op): Promise<readonly SummaryLine[]> {
  if (op.kind === "purchase.create") return await commitmentLines(client, op);
  if (op.kind === "purchase.propose" || op.kind === "purchase.agree") return await amendmentLines(client, op);
  if (op.kind === "purchase.receive") {
    return await excessLines(client, await client.require(purchaseOrders, op.purchase), op.deliveries);
  }

  if (op.kind === "shipment.receive") return await receiptLines(client, op);
  if (op.kind === "shipment.adjust") return await adjustmentSummary(client, op, op.items);
  if (op.kind === "credit.issue" && op.basis.kind === "goods" && (await readAccount(client, op.shipment))) {
    return await creditSummary(client, op.shipment, op.basis.items);
  }
  return [];
}
