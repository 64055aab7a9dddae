import { isPurchaseOverdue } from "@touchmark/api";
import { purchaseOrders } from "@touchmark/state";
import { stateRule } from "../../declarations/state-rule.ts";

export const purchaseState = stateRule(purchaseOrders, {
  badges: {
    PLACED: ["Not confirmed", "warning"],
    CONFIRMED: ["Confirmed", "info"],
    COMPLETED: ["Completed", "success"],
    CLOSED: ["Closed", "neutral"],
    CANCELLED: ["Cancelled", "neutral"],
  },
  status: (it) => it.status,
  exception(order, now) {
    if (!isPurchaseOverdue(order, now)) return undefined;
    return [order.status === "PLACED" ? "Not confirmed, overdue" : "Overdue", "danger"];
  },
});
