/** What an RFQ waits for, and the viewer's actions. */

import { idToText } from "@touchmark/core";
import { rfqs } from "@touchmark/state";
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
  if (rfq.status === "REVEALING" && ownBid?.status === "SEALED") {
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

/** A heading, and what follows the deadline or what happened. */
function statusTexts({ rfq, isBuyer }: RfqView): readonly [string, string] {
  const decision = rfq.chooseBy === undefined ? "the lowest price wins" : "the buyer chooses a winner";
  switch (rfq.status) {
    case "OPEN":
      return [
        "Makers can bid",
        `After that, ${rfq.bidding.kind === "sealed" ? "makers reveal their prices, and " : ""}${decision}.`,
      ];
    case "REVEALING":
      return ["Makers reveal their prices", `After that, ${decision}.`];
    case "CHOOSING":
      return [
        isBuyer ? "Your turn: choose a bid" : "The buyer is choosing a bid",
        "After that, the bidders share the buyer's deposit.",
      ];
    case "AWARDED":
      return ["A bid has won", "It became an accepted order."];
    case "CANCELLED":
      return ["The buyer cancelled this request", "The bidders' deposits were returned."];
    case "FAILED":
      return ["This request ended without a winner", "The money for the order returned to the buyer."];
  }
}

export function RfqNextStep({ view }: { readonly view: RfqView }) {
  const { rfq, ownBid, unmetCriteria } = view;
  const [heading, text] = statusTexts(view);
  return (
    <Card>
      <div class="row-between next-step">
        <div>
          <h2>{heading}</h2>
          <p class="muted small">
            {rfq.until !== undefined && (
              <>
                Until <Time value={rfq.until} />.{" "}
              </>
            )}
            {text}
          </p>
        </div>
        <Action view={view} />
      </div>
      {rfq.until !== undefined && rfq.bidding.kind === "sealed" && ownBid?.status === "SEALED" && (
        <Notice tone="warning" title="You must reveal your bid">
          Reveal it after bidding closes and by <Time value={rfq.bidding.revealsBy} />, or you lose your
          deposit.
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
