/** What an RFQ waits for, and the viewer's actions. */

import { nextRfqStep, type RfqStep, rfqRevealStep } from "@touchmark/api";
import { idToText } from "@touchmark/core";
import { type Rfq, rfqs } from "@touchmark/state";
import { tasksIn } from "@touchmark/tasks/internal";
import * as trade from "@touchmark/tasks/trade";
import { RecordTasks, TaskButton } from "../../tasks/task-controls.tsx";
import { ButtonLink } from "../../ui/button.tsx";
import { Card } from "../../ui/card.tsx";
import { Notice } from "../../ui/notice.tsx";
import { Time } from "../../ui/time.tsx";
import type { RfqView } from "./rfq-view.ts";

/** A bid is chosen in the table of bids, and revealed without a form. */
const TASKS = tasksIn(trade).filter((it) => it !== trade.chooseBid && it !== trade.revealBid);

function Action({ view }: { readonly view: RfqView }) {
  const { id, rfq, ownBid, order } = view;
  if (order !== undefined) {
    return (
      <ButtonLink variant="primary" href={`/orders/${idToText("ordr", order)}`}>
        View the order
      </ButtonLink>
    );
  }
  if (nextRfqStep(rfq)?.action === "reveal" && ownBid?.status === "SEALED") {
    return (
      <TaskButton
        variant="primary"
        task={trade.revealBid}
        fixed={{ rfq: idToText("rfq", id), shouldWait: "" }}
      />
    );
  }
  return <RecordTasks tasks={TASKS} entity={rfqs} id={id} record={rfq} primary={[trade.createBid]} />;
}

const HEADINGS: Readonly<Record<RfqStep["action"], string>> = {
  bid: "Makers can bid",
  reveal: "Makers reveal their prices",
  choose: "The buyer is choosing a bid",
};

/** A heading, and what happened. */
function endingTexts({ status }: Rfq): readonly [string, string] {
  if (status === "AWARDED") return ["A bid has won", "It became an accepted order."];
  if (status === "CANCELLED")
    return ["The buyer cancelled this request", "The bidders' deposits were returned."];
  return ["This request ended without a winner", "The money for the order returned to the buyer."];
}

function Progress({ view: { rfq, isBuyer } }: { readonly view: RfqView }) {
  const step = nextRfqStep(rfq);
  if (step === undefined) {
    const [heading, text] = endingTexts(rfq);
    return (
      <div>
        <h2>{heading}</h2>
        <p class="muted small">{text}</p>
      </div>
    );
  }

  return (
    <div>
      <h2>{step.by === "buyer" && isBuyer ? "Your turn: choose a bid" : HEADINGS[step.action]}</h2>
      <p class="muted small">
        Until <Time value={step.until} />. After that: {step.otherwise}
      </p>
    </div>
  );
}

export function RfqNextStep({ view }: { readonly view: RfqView }) {
  const { rfq, ownBid, unmetCriteria } = view;
  const reveal = rfq.until !== undefined && ownBid?.status === "SEALED" ? rfqRevealStep(rfq) : undefined;
  return (
    <Card>
      <div class="row-between next-step">
        <Progress view={view} />
        <Action view={view} />
      </div>
      {reveal !== undefined && (
        <Notice tone="warning" title="You must reveal your bid">
          Reveal it after bidding closes and by <Time value={reveal.until} />, or you lose your deposit.
        </Notice>
      )}
      {unmetCriteria.length > 0 && (
        <Notice tone="warning" title="You do not seem to meet the buyer's criteria">
          The buyer requires: {unmetCriteria.join("; ")}.
        </Notice>
      )}
    </Card>
  );
}
