import type { Order } from "@touchmark/state";
import { Check, X } from "lucide-preact";
import { statusBadge } from "../ui/badge.tsx";
import "../records/trade.css";

export const OrderBadge = statusBadge<Order["status"]>({
  PLACED: ["Placed", "warning"],
  ACCEPTED: ["Accepted", "info"],
  MAKING: ["In production", "info"],
  READY: ["Made", "info"],
  SHIPPED: ["Shipped", "info"],
  DELIVERED: ["Delivered", "info"],
  DISPUTED: ["Disputed", "danger"],
  RULED: ["Ruled", "warning"],
  SETTLED: ["Settled", "success"],
  CANCELLED: ["Cancelled", "neutral"],
});

const STEP_STATES = { done: "done", problem: "reached", ahead: "not yet" } as const;

type Step = readonly [label: string, state: keyof typeof STEP_STATES];

/** An order that left the usual path shows only the usual steps that it completed. */
function stepsOf(order: Order): readonly Step[] {
  const { status, committedAt, units, terms, shippedAt, deliveredAt, dispute, ruling } = order;
  const step = (label: string, isDone: boolean): Step => [label, isDone ? "done" : "ahead"];
  const usual = [
    step("Placed", true),
    step("Accepted", committedAt !== undefined),
    step("Made", units.length === terms.qty),
    step("Shipped", shippedAt !== undefined),
    step("Delivered", deliveredAt !== undefined),
  ];
  const completed = usual.filter(([, state]) => state === "done");
  const isSettled = status === "SETTLED";
  if (status === "CANCELLED") return [...completed, ["Cancelled", "problem"]];
  if (dispute === undefined) return [...(isSettled ? completed : usual), step("Settled", isSettled)];
  const ruled = isSettled && ruling === undefined ? [] : [step("Ruled", ruling !== undefined)];
  return [...completed.slice(-2), ["Disputed", "problem"], ...ruled, step("Settled", isSettled)];
}

export function OrderSteps({ order }: { readonly order: Order }) {
  return (
    <ol class="order-steps" aria-label="Progress">
      {stepsOf(order).map(([label, state]) => (
        <li key={label} data-state={state}>
          <span class="order-step-mark">
            {state === "done" && <Check size={13} strokeWidth={3} />}
            {state === "problem" && <X size={13} strokeWidth={3} />}
          </span>
          {label}
          <span class="visually-hidden">: {STEP_STATES[state]}</span>
        </li>
      ))}
    </ol>
  );
}
