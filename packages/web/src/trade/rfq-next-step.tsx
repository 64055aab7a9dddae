/** What an RFQ waits for, and the viewer's actions. */

import { parseMoney } from "@touchmark/client/text";
import { idToText } from "@touchmark/core";
import { cancelRfq, placeBid, revealBid } from "@touchmark/tasks/trade";
import { ActionButton, ActionPrompt } from "../account/action-controls.tsx";
import { Money } from "../records/money.tsx";
import { ButtonLink } from "../ui/button.tsx";
import { Card } from "../ui/card.tsx";
import { DurationField, inDays, parseOptionalDuration } from "../ui/forms/duration-field.tsx";
import { TextField } from "../ui/forms/fields.tsx";
import { useForm } from "../ui/forms/use-form.ts";
import { Notice } from "../ui/notice.tsx";
import { Time } from "../ui/time.tsx";
import type { RfqView } from "./rfq-view.ts";

const DUE_LABEL = "Deliver within";

function BidPrompt({ view: { id, rfq, ownBid } }: { readonly view: RfqView }) {
  const [form, bind] = useForm({ price: "", due: inDays("") });
  const { currency } = rfq.agreement;
  const label = ownBid === undefined ? "Place a bid" : "Lower your bid";
  return (
    <ActionPrompt
      variant="primary"
      buttonLabel={label}
      title={label}
      success="Your bid is recorded."
      run={async (client) =>
        placeBid(client, {
          rfq: id,
          unitPrice: parseMoney(form.price.trim(), await client.currency(currency)),
          dueIn: parseOptionalDuration(DUE_LABEL, form.due),
        })
      }
    >
      <TextField
        label="Price per unit"
        hint={
          <>
            At most <Money amount={rfq.maxUnitPrice} currency={currency} />, including royalties and fees.
          </>
        }
        required
        inputMode="decimal"
        unit={currency}
        {...bind("price")}
      />
      <DurationField
        label={DUE_LABEL}
        hint={
          <>
            Optional. The default is by <Time value={rfq.dueAt} />.
          </>
        }
        {...bind("due")}
      />
    </ActionPrompt>
  );
}

function Action({ view }: { readonly view: RfqView }) {
  const { id, rfq, isBuyer, isBidder, ownBid, order } = view;
  if (order !== undefined)
    return (
      <ButtonLink variant="primary" href={`/orders/${idToText("ordr", order)}`}>
        View the order
      </ButtonLink>
    );
  if (rfq.status === "OPEN" && isBuyer)
    return (
      <ActionButton
        title="Cancel the request"
        success="You cancelled the request."
        run={(client) => cancelRfq(client, { rfq: id })}
      >
        Cancel the request
      </ActionButton>
    );
  if (rfq.status === "REVEALING" && ownBid?.status === "SEALED")
    return (
      <ActionButton
        variant="primary"
        title="Reveal your bid"
        success="You revealed your bid."
        run={(client) => revealBid(client, { rfq: id })}
      >
        Reveal your bid
      </ActionButton>
    );
  return isBidder && ownBid?.status !== "SEALED" ? <BidPrompt view={view} /> : null;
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
          deposit. Use the browser that you bid with, because only it knows your price.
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
