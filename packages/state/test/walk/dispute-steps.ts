/** One timer and one operation serve several steps of an order's dispute, so the coverage table names each step. */

import { must } from "@touchmark/core";
import type { Named, Receipt } from "@touchmark/engine";
import type { DecodedStore } from "@touchmark/engine/testing";
import { orders } from "../../src/records/orders.ts";
import { isSame } from "./world.ts";

export const DISPUTE_STEPS = [
  "order: overdue",
  "order: disputed by the buyer",
  "order: disputed by the maker",
  "order: disputed by the financier",
  "order: passed to the backup",
  "order: settled without a ruling",
] as const;

export function disputeStepOf(
  store: DecodedStore,
  receipt: Receipt,
  event: Named,
): (typeof DISPUTE_STEPS)[number] | undefined {
  if (event.kind === "order.statusChanged" && event["status"] === "OVERDUE") return "order: overdue";
  if (event.kind === "order.reassigned") return "order: passed to the backup";
  if (event.kind !== "order.disputed" && event.kind !== "order.settled") return undefined;
  const id = event["order"];
  const found = store.all(orders).find(([it]) => id instanceof Uint8Array && isSame(it, id));
  const { terms, dispute, ruling } = must(found, "an order")[1];
  if (event.kind === "order.settled") {
    const isUndecided = receipt.kind === "timer" && dispute !== undefined && ruling === undefined;
    return isUndecided ? "order: settled without a ruling" : undefined;
  }
  if (isSame(dispute?.by, terms.buyer)) return "order: disputed by the buyer";
  return isSame(dispute?.by, terms.maker)
    ? "order: disputed by the maker"
    : "order: disputed by the financier";
}
