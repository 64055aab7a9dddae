import type { Id, Nanos } from "@touchmark/core";
import { ParticipantName } from "../records/links.tsx";
import { Card } from "../ui/card.tsx";
import { Time } from "../ui/time.tsx";
import type { OrderView } from "./order-view.ts";

type Entry = readonly [at: Nanos | undefined, label: string, by?: Id<"acct"> | undefined];

/** The times come from the order's proven records, so a node cannot add or hide an entry. */
function entriesOf({ order, outcome }: OrderView): readonly Entry[] {
  const { terms, placedAt, committedAt, dispute, ruling } = order;
  // A firm offer or a bid commits the maker before the order exists.
  const acceptedAt = committedAt !== undefined && committedAt < placedAt ? placedAt : committedAt;
  return [
    [placedAt, "Placed", terms.buyer],
    [acceptedAt, "Accepted", terms.maker],
    [order.shippedAt, "Shipped", terms.maker],
    [order.deliveredAt, "Delivered"],
    [dispute?.at, dispute?.by ? "Disputed" : "Disputed because of a seal or a deadline", dispute?.by],
    [ruling?.at, "Ruled on", ruling?.by],
    [outcome?.at, outcome?.kind === "settled" ? "Completed" : "Cancelled"],
  ];
}

export function OrderTimeline({ view }: { readonly view: OrderView }) {
  const newestFirst = entriesOf(view)
    .flatMap(([at, label, by]) => (at === undefined ? [] : [{ at, label, by }]))
    .toSorted((a, b) => Number(a.at - b.at))
    .toReversed();
  return (
    <Card title="Timeline">
      <ol class="trail small">
        {newestFirst.map(({ at, label, by }, index) => (
          <li key={label} class={index === 0 ? "tone-info" : "tone-neutral"}>
            <p>
              {label}{" "}
              {by && (
                <>
                  by <ParticipantName id={by} />
                </>
              )}
            </p>
            <p class="muted">
              <Time value={at} />
            </p>
          </li>
        ))}
      </ol>
    </Card>
  );
}
