import type { Order } from "@touchmark/state";
import { type Step, Steps } from "../ui/steps.tsx";
import "../records/trade.css";

/** An order that left the usual path shows only the usual steps that it completed. */
function stepsOf(order: Order): readonly Step[] {
  const { status, committedAt, units, terms, shippedAt, deliveredAt, dispute, ruling } = order;
  const step = (label: string, isDone: boolean): Step => [label, isDone ? "done" : "ahead"];
  const usual = [
    step("Placed", true),
    step("Accepted", committedAt !== undefined),
    step("Made", units.length === terms.quantity),
    step("Shipped", shippedAt !== undefined),
    step("Delivered", deliveredAt !== undefined),
  ];
  const completed = usual.filter(([, state]) => state === "done");
  const isSettled = status === "SETTLED";
  if (status === "CANCELLED") return [...completed, ["Cancelled", "problem"]];
  if (dispute === undefined) return [...(isSettled ? completed : usual), step("Completed", isSettled)];
  const ruled = isSettled && ruling === undefined ? [] : [step("Ruled", ruling !== undefined)];
  return [...completed.slice(-2), ["Disputed", "problem"], ...ruled, step("Completed", isSettled)];
}

export function OrderSteps({ order }: { readonly order: Order }) {
  return <Steps label="Progress" steps={stepsOf(order)} />;
}
