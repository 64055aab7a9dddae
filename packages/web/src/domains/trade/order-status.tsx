import { type Step, Steps } from "../../ui/steps.tsx";
import type { OrderView } from "./order-view.ts";
import "../../records/trade.css";

const WORDS = {
  workspace: {
    placed: "Placed",
    delivered: "Delivered",
    disputed: "Disputed",
    ruled: "Ruled",
    end: "Settled",
  },
  shop: { placed: "Ordered", delivered: "Received", disputed: "Problem", ruled: "Decided", end: "Closed" },
} as const;
/** More steps do not fit on a phone. */
const STEPS_MAX = 6;

interface OrderStepsProps {
  readonly view: OrderView;
  readonly isShop?: boolean;
}

/**
 * The steps of an order's progress. An order that left the usual path shows only the usual steps that it
 * completed.
 */
function progressOf({ view, isShop }: OrderStepsProps): readonly Step[] {
  const { status, committedAt, units, terms, shippedAt, deliveredAt, dispute, ruling } = view.order;
  const words = WORDS[isShop ? "shop" : "workspace"];
  const step = (label: string, isDone: boolean): Step => [label, isDone ? "done" : "ahead"];
  const usual = [
    step(words.placed, true),
    step("Accepted", committedAt !== undefined),
    step("Made", units.length === terms.quantity),
    step("Shipped", shippedAt !== undefined),
    step(words.delivered, deliveredAt !== undefined),
  ];

  const completed = usual.filter(([, state]) => state === "done");
  const isSettled = status === "SETTLED";
  const end = step(words.end, isSettled);

  if (status === "CANCELLED") return [...completed, ["Cancelled", "problem"]];
  if (dispute !== undefined) {
    const ruled = isSettled && ruling === undefined ? [] : [step(words.ruled, ruling !== undefined)];
    return [...completed, [words.disputed, "problem"] as const, ...ruled, end].slice(-STEPS_MAX);
  }
  if (shippedAt === undefined && (isSettled || status === "OVERDUE")) {
    return [...completed, ["Not shipped", "problem"], end];
  }
  return [...(isSettled ? completed : usual), end];
}

export function OrderSteps(props: OrderStepsProps) {
  return <Steps label="Progress" steps={progressOf(props)} />;
}
