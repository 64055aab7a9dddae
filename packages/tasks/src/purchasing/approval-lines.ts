import { Amount } from "@touchmark/core";
import { bpsOf, committedTotal, type Op, purchaseOrders, purchaseTotal, shipments } from "@touchmark/state";
import type { SummaryLine, TaskClient } from "../runtime/client.ts";
import { readReceiptTerms } from "./asking-price.ts";
import { adjustmentSummary, creditSummary, readAccount } from "./credit-page.ts";
import { excessLines } from "./outside-receipts.ts";
import { WITH_VAT } from "./prices.ts";
import { readableLines, summaryOfLines } from "./purchase-page.ts";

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

/** What an approver must see besides the operation's own fields: its payment or credit, and the terms that it agrees to. */
export async function purchasingLines(client: TaskClient, it: Op): Promise<readonly SummaryLine[]> {
  if (it.kind === "purchase.create") return await commitmentLines(client, it);
  if (it.kind === "purchase.receive") {
    return await excessLines(client, await client.require(purchaseOrders, it.purchase), it.deliveries);
  }
  if (it.kind === "shipment.adjust") return await adjustmentSummary(client, it, it.items);
  if (it.kind === "credit.issue" && it.basis.kind === "goods" && (await readAccount(client, it.shipment))) {
    return await creditSummary(client, it.shipment, it.basis.items);
  }
  if (it.kind === "shipment.receive") {
    const shipment = await client.require(shipments, it.shipment);
    const accepted = shipment.items.map(({ quantity }, at) => {
      const found = it.differences.find(({ item }) => item === at);
      return found ? Math.max(0, quantity - found.missing - found.damaged - found.rejected) : quantity;
    });
    const { lines, objections } = await readReceiptTerms(client, it.shipment, shipment, accepted);
    return [...lines, ...objections.map((value) => ({ label: "Warning", value }))];
  }
  if (it.kind !== "purchase.propose" && it.kind !== "purchase.agree") return [];
  const order = await client.require(purchaseOrders, it.purchase);
  // A request for a later revision could agree to a proposal that is made after the approver has looked.
  if (it.revision !== order.revision) {
    return [{ label: "Outcome", value: "Unknown, because the request is not for the current terms" }];
  }
  if (it.kind === "purchase.propose") return [];
  return await summaryOfLines(
    client,
    await readableLines(client, order.proposal?.change ?? order),
    order.currency,
  );
}
