import { idToText } from "@touchmark/core";
import { readOrderTimeline } from "@touchmark/tasks/internal/trade";
import { useRead } from "../../account/reads.tsx";
import { ParticipantName } from "../../records/links.tsx";
import { Card } from "../../ui/card.tsx";
import { Loading } from "../../ui/states.tsx";
import { Time } from "../../ui/time.tsx";
import type { OrderView } from "./order-view.ts";

/** The evidence of a dispute needs many requests, so it loads separately, and again only when the order changes. */
export function OrderTimeline({ view: { id, order, documents } }: { readonly view: OrderView }) {
  const changes = [idToText("ordr", id), order.status, order.until, order.received.length, documents.length];
  const load = useRead((client) => readOrderTimeline(client, id, order), changes);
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
