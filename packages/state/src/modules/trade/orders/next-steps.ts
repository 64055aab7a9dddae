/**
 * who can act on an order, until when, and what happens otherwise. The handlers and the timer follow this
 * file, and so do the inbox, the commands and the pages.
 */

import { type Amount, equalBytes, type Id, type Nanos } from "@touchmark/core";
import { type Context, participants, refuse, requireActing, type StateView } from "@touchmark/engine";
import { currentArbiter, financierOf, namedParties, type Order, orders } from "../../../records/orders.ts";
import { canExtend } from "../../../shared/arbitration/disputes.ts";
import { dismissalReason } from "../../../shared/arbitration/eligibility.ts";
import { isAdvanceHidden } from "./financing.ts";
import { requireOrder } from "./lifecycle.ts";
import {
  outcomeWithoutRuling,
  overdueRefund,
  pendingOutcome,
  type Settlement,
  settlementOf,
} from "./outcome.ts";

export type OrderRole = "buyer" | "maker" | "carrier" | "arbiter" | "financier";

interface ActionRule {
  readonly statuses: readonly Order["status"][];
  readonly roles: readonly OrderRole[];
  /** Returns why the action is not possible, although the status allows it. */
  obstacle?(order: Order): string | false;
}

const SIDES = ["buyer", "maker"] as const;

/**
 * In each status, the first possible action is the one that moves the order forward. `amend`, `cancel` and `settle`
 * are proposals, which the other side must approve.
 */
const ORDER_ACTIONS = [
  "accept",
  "decline",
  "withdraw",
  "make",
  "ship",
  "rule",
  "approveRuling",
  "confirm",
  "deliver",
  "receive",
  "dispute",
  "giveEvidence",
  "amend",
  "cancel",
  "settle",
] as const;
export type OrderAction = (typeof ORDER_ACTIONS)[number];

const RULES: Readonly<Record<OrderAction, ActionRule>> = {
  accept: { statuses: ["PLACED"], roles: ["maker"] },
  decline: { statuses: ["PLACED"], roles: ["maker"] },
  withdraw: { statuses: ["PLACED"], roles: ["buyer"] },
  make: { statuses: ["ACCEPTED", "MAKING"], roles: ["maker"] },
  ship: { statuses: ["READY"], roles: ["maker"] },
  rule: { statuses: ["DISPUTED"], roles: ["arbiter"] },
  approveRuling: { statuses: ["RULED"], roles: SIDES },
  confirm: { statuses: ["DELIVERED"], roles: ["buyer"] },
  deliver: {
    statuses: ["SHIPPED", "OVERDUE", "DISPUTED"],
    roles: ["carrier"],
    obstacle: (it) =>
      (it.shippedAt === undefined || it.deliveredAt !== undefined) && "the order is not in transit",
  },
  receive: {
    statuses: ["SHIPPED", "DELIVERED", "OVERDUE", "DISPUTED"],
    roles: ["buyer"],
    obstacle: (it) =>
      (it.shippedAt === undefined || it.received.length === it.units.length) && "no unit is on its way",
  },
  dispute: { statuses: ["SHIPPED", "DELIVERED", "OVERDUE"], roles: [...SIDES, "financier"] },
  giveEvidence: { statuses: ["DISPUTED", "RULED"], roles: [...SIDES, "financier"] },
  amend: { statuses: ["ACCEPTED", "MAKING", "READY"], roles: SIDES },
  cancel: { statuses: ["ACCEPTED", "MAKING", "READY"], roles: SIDES },
  settle: { statuses: ["READY", "SHIPPED", "DELIVERED", "OVERDUE", "DISPUTED", "RULED"], roles: SIDES },
};

export function rolesFor(action: OrderAction): readonly OrderRole[] {
  return RULES[action].roles;
}

export interface OrderStep {
  readonly action: OrderAction;
  readonly role: OrderRole;
  /** "unknown" if the caller cannot read the order's advance, which may or may not be funded. */
  readonly by: Id<"acct"> | "unknown";
}

/** What happens at an order's deadline. */
export type Otherwise =
  /** The order is cancelled, and the buyer is refunded. */
  | { readonly kind: "cancel" }
  /** A notice of `settlement` starts, and `refund` returns to the buyer at once. */
  | { readonly kind: "overdue"; readonly refund: Amount; readonly settlement: Settlement }
  | {
      readonly kind: "settle";
      readonly cause: "notice" | "ruling" | "noRuling";
      readonly settlement: Settlement;
    }
  /** The ledger draws a backup arbiter (AR-6). */
  | { readonly kind: "backup" }
  /** The backup cannot rule, so the dispute gets more time (AR-5). */
  | { readonly kind: "extend" }
  /** The caller cannot read a record that decides it. */
  | { readonly kind: "unknown" };

export interface NextSteps {
  readonly steps: readonly OrderStep[];
  readonly until: Nanos;
  /** Assumes that nobody acts before `until`. */
  readonly otherwise: Otherwise;
}

/** A client's view is partial: a record that it may not read looks absent. */
export type StateAccess = "full" | "partial";

/** Undefined once the order has ended. */
export function nextSteps(
  state: StateView,
  id: Id<"ordr">,
  order: Order,
  access: StateAccess,
): NextSteps | undefined {
  const { until } = order;
  if (until === undefined) return undefined;
  return { steps: stepsOf(state, order), until, otherwise: otherwiseOf(state, id, order, until, access) };
}

/** The actions that are possible now. Without the advance in `state`, its financier is "unknown". */
export function stepsOf(state: StateView, order: Order): readonly OrderStep[] {
  return ORDER_ACTIONS.flatMap((action) => {
    const { statuses, roles, obstacle } = RULES[action];
    if (!statuses.includes(order.status) || obstacle?.(order)) return [];
    return roles.flatMap((role) => {
      const by = holderOf(state, order, role);
      return by === undefined ? [] : [{ action, role, by }];
    });
  });
}

function holderOf(state: StateView, order: Order, role: OrderRole): OrderStep["by"] | undefined {
  if (role === "arbiter") return currentArbiter(order);
  if (role !== "financier") return order.terms[role];
  return isAdvanceHidden(state, order) ? "unknown" : financierOf(state, order);
}

function otherwiseOf(
  state: StateView,
  id: Id<"ordr">,
  order: Order,
  until: Nanos,
  access: StateAccess,
): Otherwise {
  const { status, ruling, dispute } = order;
  if (status === "PLACED") return { kind: "cancel" };
  if (ruling !== undefined) {
    return { kind: "settle", cause: "ruling", settlement: settlementOf(order, ruling.ruling, until) };
  }
  if (dispute === undefined) {
    const settlement = settlementOf(order, pendingOutcome(order), until);
    if (status === "DELIVERED" || status === "OVERDUE") {
      return { kind: "settle", cause: "notice", settlement };
    }
    return { kind: "overdue", refund: overdueRefund(order), settlement };
  }
  if (dispute.backup === undefined) return { kind: "backup" };
  const backup = state.get(participants, dispute.backup);
  if (backup === undefined) return { kind: "unknown" };
  if (dismissalReason(backup) !== undefined) {
    // Only a node's operator can read how often the dispute was extended.
    if (access === "partial") return { kind: "unknown" };
    if (canExtend(state, id)) return { kind: "extend" };
  }
  const settlement = settlementOf(order, outcomeWithoutRuling(order), until);
  return { kind: "settle", cause: "noRuling", settlement };
}

/** Whether `who` can take the action, according to these steps. */
export function canTakeStep(steps: readonly OrderStep[], action: OrderAction, who: Id<"acct">): boolean {
  return steps.some((it) => it.action === action && it.by !== "unknown" && equalBytes(it.by, who));
}

/** Returns the order if the sender can take the action now. L-95: only the order's parties learn its status. */
export function requireStep(ctx: Context, id: Id<"ordr">, action: OrderAction): Order {
  const { statuses, roles, obstacle } = RULES[action];
  const order = ctx.require(orders, id);
  const allowed = roles.map((role) => holderOf(ctx, order, role)).filter((it) => it !== "unknown");
  requireActing(ctx, ...allowed, ...namedParties(order));
  requireOrder(ctx, id, ...statuses);
  const reason = obstacle?.(order) ?? false;
  if (reason !== false) refuse("WRONG_STATUS", { reason });
  requireActing(ctx, ...allowed);
  return order;
}
