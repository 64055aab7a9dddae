import { readOrderTimeline } from "@touchmark/tasks/internal/trade";
import { useLiveRead } from "../account/reads.tsx";
import { ParticipantName } from "../records/links.tsx";
import { Card } from "../ui/card.tsx";
import { Loading } from "../ui/states.tsx";
import { Time } from "../ui/time.tsx";
import type { OrderView } from "./order-view.ts";

/** The evidence of a dispute needs many requests, so the rest of the page does not wait for it. */
export function OrderTimeline({ view: { id, order } }: { readonly view: OrderView }) {
  const load = useLiveRead((client) => readOrderTimeline(client, id, order), [order.status]);
  if (load.status === "failed") return <Card title="Timeline" description="It is not available here now." />;
  if (load.status === "loading") return <Loading />;
  const { entries, notes } = load.value;
  return (
    <Card title="Timeline">
      <ol class="trail small">
        {entries.toReversed().map(({ at, who, text }, index) => (
          <li key={index} class={index === 0 ? "tone-info" : "tone-neutral"}>
            <p>
              {who && <ParticipantName id={who} />} <bdi>{text}</bdi>
            </p>
            <p class="muted">
              <Time value={at} />
            </p>
          </li>
        ))}
      </ol>
      {notes.length > 0 && <p class="muted small">{notes.join(" ")}</p>}
    </Card>
  );
}
