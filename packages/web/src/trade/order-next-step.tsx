/** Who an order waits for, and until when. */

import { finalDeadline, type Order } from "@touchmark/state";
import type { OrderParty } from "@touchmark/tasks/internal/trade";
import type { ComponentChildren } from "preact";
import { ParticipantName } from "../records/links.tsx";
import { Notice } from "../ui/notice.tsx";
import { Time } from "../ui/time.tsx";
import type { OrderView } from "./order-view.ts";

function Ending({ view: { outcome, payoutNotes } }: { readonly view: OrderView }) {
  if (outcome?.kind === "cancelled")
    return (
      <Notice tone="neutral" title="This order was cancelled">
        {payoutNotes.join(" ")} The buyer was refunded.
      </Notice>
    );
  return (
    <Notice tone="success" title="This order is complete">
      The money in escrow has been paid out.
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
  RULED: "The arbiter has ruled",
};

function Heading({ view: { order, party }, by }: { readonly view: OrderView; readonly by: OrderParty }) {
  const awaited = order.terms[by];
  const heading = STATUS_HEADINGS[order.status];
  if (heading !== undefined || awaited === undefined) return <h2>{heading}</h2>;
  const task = order.status === "PLACED" ? "accept or reject the order" : "rule on the dispute";
  return (
    <h2>
      {party === by ? (
        `Your turn: ${task}`
      ) : (
        <>
          Waiting for <ParticipantName id={awaited} /> to {task}
        </>
      )}
    </h2>
  );
}

export function NextStep({
  view,
  children,
}: {
  readonly view: OrderView;
  readonly children: ComponentChildren;
}) {
  const { order, next, lacksLicence } = view;
  if (next === undefined || order.until === undefined) return <Ending view={view} />;
  return (
    <>
      <div class="row-between next-step">
        <div>
          <Heading view={view} by={next.by} />
          <p class="muted small">
            {order.until === finalDeadline(order.terms) ? (
              <>
                Due <Time value={order.terms.dueAt} />. The final deadline
              </>
            ) : (
              "The deadline"
            )}{" "}
            is <Time value={order.until} />. After that, {next.otherwise}.
          </p>
        </div>
        <div class="row">{children}</div>
      </div>
      {lacksLicence && (
        <Notice tone="warning" title="You have no licence for this design">
          The design is private. You cannot start until its owner grants you a licence.
        </Notice>
      )}
    </>
  );
}
