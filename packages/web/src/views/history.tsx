/** A record's events and related records. The node chooses them, so they only inform. */
import { type FeedEvent, listHistory } from "@touchmark/api";
import { ignoreDenial } from "@touchmark/client";
import { type Id, type IdKind, toJson } from "@touchmark/core";
import type { ListedEntity } from "@touchmark/state";
import type { TaskClient } from "@touchmark/tasks";
import type { ShownState } from "@touchmark/tasks/internal/reads";
import { describeEvent, readRecordState } from "@touchmark/tasks/internal/views";
import { useState } from "preact/hooks";
import { useMe } from "../account/account.ts";
import { useLiveRead } from "../account/reads.tsx";
import { valueOfLoad } from "../network/use-load.ts";
import { cached } from "../records/cache.ts";
import { NamedLink } from "../records/record-link.tsx";
import { WarningBadges } from "../records/warnings.tsx";
import { StateBadge } from "../ui/badge.tsx";
import { Button } from "../ui/button.tsx";
import { Card } from "../ui/card.tsx";
import { Loading } from "../ui/states.tsx";
import { ShowMore } from "../ui/tables/paged.tsx";
import { Time } from "../ui/time.tsx";
import { Corrections } from "./record-actions.tsx";

const PAGE_EVENTS = 10;
const RELATED_MAX = 50;
const RELATED_SHOWN = 5;

interface PageQuery {
  readonly after: string | undefined;
  readonly limit: number;
}

/** The events of several records that people see as one. */
export interface MergedHistory {
  /** `note` says what the events cover. */
  readonly read: (client: TaskClient, query: PageQuery) => Promise<HistoryPage & { readonly note: string }>;
  /** The record to which a correction of the event applies. */
  readonly recordOf: (event: FeedEvent["event"]) => string | undefined;
}

interface HistoryPage {
  readonly items: readonly FeedEvent[];
  readonly next: string | undefined;
  readonly isComplete: boolean;
  /** Replaces the usual title of an event, if the node knows more than the event says. */
  readonly titleOf?: (event: FeedEvent["event"]) => string | undefined;
}

export function History({ id, merged }: { readonly id: string; readonly merged?: MergedHistory }) {
  const me = useMe();
  const [after, setAfter] = useState<string>();
  const read = async (client: TaskClient) => {
    const query = { after, limit: PAGE_EVENTS };
    const page: HistoryPage & { readonly note: string } = merged
      ? await merged.read(client, query)
      : { ...(await client.api.call(listHistory, { id, ...query })), note: "" };

    // One record shows some events in place of those of another record. A merged history has both.
    const subject = merged ? undefined : id;
    const entries = page.items.map(async ({ cursor, event, time }) => {
      const text = await cached(client, `event ${cursor} of ${subject}`, () =>
        describeEvent(client, event, subject),
      );
      const record = merged?.recordOf(event) ?? id;
      if (text === undefined) return [];
      const title = page.titleOf?.(event) ?? text.title;
      return [{ time, cursor, record, kind: event.kind, title, details: text.details }];
    });
    return { ...page, entries: (await Promise.all(entries)).flat() };
  };
  const load = useLiveRead(read, [after]);
  // A node need not have an index, and the rest of the page works without one.
  if (load.status === "failed") return <Card title="History" description="It is not available here now." />;
  if (load.status === "loading") return <Loading />;
  const { entries, next, isComplete, note } = load.value;
  return (
    <Card title="History" description={`As the server reports it. ${note}`.trim()}>
      <ol class="trail small">
        {entries.map(({ title, details, time, cursor, record, kind }, at) => (
          <li key={cursor} class="tone-neutral">
            <p>
              <strong>{title}</strong> <bdi>{details}</bdi>
            </p>
            <p class="muted">
              <Time value={time} />
            </p>
            {/* A correction applies to the record, so only the newest event of a kind offers it. */}
            {me && entries.findIndex((it) => it.kind === kind) === at && (
              <Corrections id={record} kind={kind} />
            )}
          </li>
        ))}
      </ol>
      {!isComplete && <p class="muted small">The server does not keep the oldest events.</p>}
      {(next ?? after) && (
        <Button small onClick={() => setAfter(next)}>
          {next ? "Older events" : "Newest events"}
        </Button>
      )}
    </Card>
  );
}

/** Goods with a warning must not look usable. */
function RelatedStatus({ id, state }: { readonly id: string; readonly state: ShownState }) {
  const badge = <StateBadge state={state} />;
  const isUsable = !state.isException && (state.status === "OPEN" || state.status === "LIVE");
  return (
    <span>
      {!isUsable && badge}
      <WarningBadges of={id}>{isUsable && badge}</WarningBadges>
    </span>
  );
}

async function readRelated(client: TaskClient, of: string, entity: ListedEntity<Id<IdKind>>) {
  const { items = [], next } =
    (await client.api.list(entity, { of, limit: RELATED_MAX }).catch(ignoreDenial)) ?? {};
  const rows = items.map(async ({ id: key, record }) => {
    const id = `${toJson(entity.key, key)}`;
    return { id, state: await readRecordState(client, id, record) };
  });
  return { rows: (await Promise.all(rows)).filter((it) => it.id !== of), next };
}

export function Related({ of, entity }: { readonly of: string; readonly entity: ListedEntity<Id<IdKind>> }) {
  const { rows = [], next } = valueOfLoad(useLiveRead((client) => readRelated(client, of, entity))) ?? {};
  if (rows.length === 0) return null;
  return (
    <Card title={`Related ${entity.path}`} description={next && "There are more than this page shows."}>
      <ShowMore items={rows} step={RELATED_SHOWN}>
        {({ id, state }) => (
          <p key={id} class="row-between small">
            <NamedLink id={id} />
            {state && <RelatedStatus id={id} state={state} />}
          </p>
        )}
      </ShowMore>
    </Card>
  );
}
