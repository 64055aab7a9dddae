import { isOrderLate } from "@touchmark/api";
import type { Nanos } from "@touchmark/core";
import { type Order, orders } from "@touchmark/state";
import type { Badge, Badges } from "../../declarations/output.ts";
import { stateRule } from "../../declarations/state-rule.ts";

const BADGES: Badges<Order["status"]> = {
  PLACED: ["Placed", "warning"],
  ACCEPTED: ["Accepted", "info"],
  MAKING: ["In production", "info"],
  READY: ["Made", "info"],
  SHIPPED: ["Shipped", "info"],
  DELIVERED: ["Delivered", "info"],
  OVERDUE: ["Overdue", "danger"],
  DISPUTED: ["Disputed", "danger"],
  RULED: ["Ruled", "warning"],
  SETTLED: ["Settled", "neutral"],
  CANCELLED: ["Cancelled", "neutral"],
};

/** An order from the shop is described in a customer's words. */
const SHOP_BADGES: Partial<Badges<Order["status"]>> = {
  PLACED: ["Ordered", "warning"],
  MAKING: ["Being made", "info"],
  DELIVERED: ["Received", "info"],
  DISPUTED: ["Problem reported", "danger"],
  RULED: ["Problem decided", "warning"],
  SETTLED: ["Closed", "neutral"],
};

/** An order also settles after a default, and becomes overdue if its buyer does not confirm receipt. */
function orderException(order: Order, now: Nanos): Badge | undefined {
  const { status, shippedAt, received, dispute, terms } = order;
  if (isOrderLate(order, now)) return ["Late", "warning"];
  if (status === "OVERDUE" && shippedAt !== undefined) return ["Receipt not confirmed", "warning"];
  if (status !== "SETTLED") return undefined;

  if (shippedAt === undefined) return ["Ended without shipping", "neutral"];
  const isComplete = received.length === terms.quantity && dispute === undefined;
  return isComplete ? ["Completed", "success"] : undefined;
}

export const orderState = stateRule(orders, {
  badges: BADGES,
  status: (it) => it.status,
  exception: orderException,
  synonym: (it) => (it.purchase === undefined ? undefined : SHOP_BADGES[it.status]),
});
