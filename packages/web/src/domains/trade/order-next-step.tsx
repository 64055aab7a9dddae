/** Who an order waits for, and until when. */

import type { NextSteps, Order, OrderOutcome } from "@touchmark/state";
import type { ComponentChildren } from "preact";
import { Notice } from "../../ui/notice.tsx";
import { Time } from "../../ui/time.tsx";
import { PendingOutcome, WhoCan } from "./order-outcome.tsx";
import type { OrderView } from "./order-view.ts";

/** An order also settles if its maker defaults or its buyer stays silent. Those orders are not complete. */
export function settledNotice(order: Order, { units }: Extract<OrderOutcome, { kind: "settled" }>) {
  const { terms, shippedAt, deliveredAt, dispute } = order;
  const closed = (title: string) => ({ title, tone: "neutral" }) as const;
  if (shippedAt === undefined) return closed("This order was not shipped, and is closed");
  if (dispute !== undefined) return closed("This order is closed after a dispute");
  if (deliveredAt === undefined) return closed("This order is closed, and its receipt was not confirmed");
  if (units < terms.quantity) {
    return closed(`This order is closed with ${units} of ${terms.quantity} paid for`);
  }
  return { title: "This order is complete", tone: "success" } as const;
}

function Ending({ view: { order, outcome, payoutNotes } }: { readonly view: OrderView }) {
  if (outcome?.kind === "settled") {
    return (
      <Notice {...settledNotice(order, outcome)}>
        {outcome.units === 0
          ? "The maker was not paid, and the buyer was refunded."
          : "The money in escrow has been paid out."}
      </Notice>
    );
  }
  return (
    <Notice tone="neutral" title="This order was cancelled">
      {payoutNotes.join(" ")} The buyer was refunded.
    </Notice>
  );
}

/** From making to receiving, the production panel names the next step, so these only describe the status. */
const STATUS_HEADINGS: Readonly<Partial<Record<Order["status"], string>>> = {
  ACCEPTED: "The maker has accepted the order",
  MAKING: "The units are being made",
  READY: "The units are made",
  SHIPPED: "The units are on their way",
  DELIVERED: "The units have been delivered",
  OVERDUE: "The order was not shipped in time",
  RULED: "The arbiter has ruled",
};

function Heading({ view: { order, can }, next }: { readonly view: OrderView; readonly next: NextSteps }) {
  const isUnconfirmed = order.status === "OVERDUE" && order.shippedAt !== undefined;
  const heading = isUnconfirmed ? "The buyer has not confirmed receipt" : STATUS_HEADINGS[order.status];
  if (heading !== undefined) return <h2>{heading}</h2>;
  const [action, task] =
    order.status === "PLACED"
      ? (["accept", "accept or reject the order"] as const)
      : (["rule", "rule on the dispute"] as const);
  return (
    <h2>
      {can(action) ? (
        `Your turn: ${task}`
      ) : (
        <>
          Waiting for <WhoCan next={next} action={action} /> to {task}
        </>
      )}
    </h2>
  );
}

export function LateNotice({ view: { lateNotes } }: { readonly view: Pick<OrderView, "lateNotes"> }) {
  if (lateNotes.length === 0) return null;
  return (
    <Notice tone="warning" title="This order is late">
      {lateNotes.join(" ")}
    </Notice>
  );
}

export function NextStep({
  view,
  children,
}: {
  readonly view: OrderView;
  readonly children: ComponentChildren;
}) {
  const { order, nextSteps: next, expected, lacksLicence } = view;
  if (next === undefined) return <Ending view={view} />;
  return (
    <>
      <Heading view={view} next={next} />
      <LateNotice view={view} />
      {expected === undefined && view.lateNotes.length === 0 && (
        <p class="muted small">
          The order is due <Time value={order.terms.dueAt} />. If nobody acts by <Time value={next.until} />:{" "}
          {next.otherwiseText}
        </p>
      )}
      {expected !== undefined && <PendingOutcome view={view} next={next} expected={expected} />}
      <div class="row next-step">{children}</div>
      {lacksLicence && (
        <Notice tone="warning" title="You have no licence for this design">
          The design is private. You cannot start until its owner grants you a licence.
        </Notice>
      )}
    </>
  );
}
