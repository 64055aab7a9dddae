/** The events of one record. */
import { Height, type Id, type IdKind, idToText, integer, tuple, type ValueOf } from "@touchmark/core";
import type { IndexedEvent } from "@touchmark/node/execution/block-history";
import type { ChainReader } from "@touchmark/node/execution/chain-reader";
import { REPORT_BYTES, ReadBudget } from "@touchmark/node/execution/read-budget";
import { derived, listAudienceOf, type Named, registry } from "@touchmark/state";
import type { Viewer } from "../access/viewer.ts";
import { type CompactRow, numberOf } from "./compact-rows.ts";
import { bindNamed, numberIn, type Sql, unionOf } from "./database.ts";
import { type IndexedEntity, indexedEntities } from "./ids.ts";

/** One page examines at most this many events, so it can be short and still have a `next`. */
const EXAMINED_MAX = 500;

export const eventPosition = tuple({ height: Height.schema, position: integer(0, Number.MAX_SAFE_INTEGER) });
export type EventPosition = ValueOf<typeof eventPosition>;

/** The kinds of event that an audience can read for at least some records. */
const sharedEvents = derived(
  () => new Set(registry.events.filter((it) => listAudienceOf(it.visibility)).map((it) => it.name)),
);

export interface NamedId {
  readonly kind: IdKind;
  readonly text: string;
}

/** `subject` is the first id in the event. */
function isInHistory(id: NamedId, subject: NamedId | undefined, kind: string): boolean {
  const entity = indexedEntities().get(id.kind);
  if (entity === undefined) return false;
  // The pages of a design or a machine must not count the private orders and jobs that name it.
  // Every part has exactly one registration, so counting it reveals nothing.
  if (listAudienceOf(entity.visibility) !== undefined) {
    return id === subject && (sharedEvents().has(kind) || kind === "part.registered");
  }
  // Units are most of the index, and their events would fill the history of a job or an order.
  return subject?.kind !== "unit" || (id.kind !== "job" && id.kind !== "ordr");
}

export function historyRows(event: Named, ids: readonly NamedId[], at: EventPosition): readonly CompactRow[] {
  const isShared = sharedEvents().has(event.kind);
  return ids
    .filter((it) => isInHistory(it, ids[0], event.kind))
    .map((it) => ({
      height: at.height,
      position: at.position,
      record: it.text,
      is_shared: Number(isShared),
    }));
}

interface HistoryRange {
  readonly after: EventPosition | undefined;
  readonly limit: number;
}

interface HistoryQuery extends HistoryRange {
  readonly entity: IndexedEntity;
  readonly id: Id<IdKind>;
}

/** The events of one record that a page draws from. */
export interface HistorySource {
  readonly record: string;
  readonly isSharedOnly: boolean;
  /** This event and all later ones are left out. */
  readonly end?: EventPosition | undefined;
}

type EventReader = Pick<ChainReader, "events">;

/** SQLite limits the terms of a union. */
const SOURCES_PER_QUERY = 64;
const END_OF_CHAIN = { height: Height.max, position: 0 };

const NEWEST_EVENTS = `ORDER BY height DESC, position DESC LIMIT ${EXAMINED_MAX + 1}`;
const EVENTS_BEFORE = `SELECT height, position FROM history_rows
  WHERE record = ${numberOf(":record")} AND is_shared = :isShared AND (height, position) < (:height, :position)
  ${NEWEST_EVENTS}`;

function newestFirst(a: EventPosition, b: EventPosition): number {
  return b.height - a.height || b.position - a.position;
}

function selectsOf({ record, isSharedOnly, end = END_OF_CHAIN }: HistorySource, after: EventPosition) {
  const { height, position } = newestFirst(end, after) > 0 ? end : after;
  const groups = isSharedOnly ? [1] : [0, 1];
  return groups.map((isShared) => bindNamed(EVENTS_BEFORE, { record, isShared, height, position }));
}

/** Newest first. An event that names several of the records appears once. */
async function findPositions(sql: Sql, sources: readonly HistorySource[], after: EventPosition) {
  const found = new Map<string, EventPosition>();
  for (let at = 0; at < sources.length; at += SOURCES_PER_QUERY) {
    const selects = sources.slice(at, at + SOURCES_PER_QUERY).flatMap((it) => selectsOf(it, after));
    const [union, ...parameters] = unionOf(selects);

    for (const row of await sql.query(`${union} ${NEWEST_EVENTS}`, parameters)) {
      const height = Height.of(numberIn(row, "height"));
      const position = numberIn(row, "position");
      found.set(`${height}.${position}`, { height, position });
    }
  }
  return [...found.values()].sort(newestFirst);
}

export function readHistory(
  sql: Sql,
  chain: EventReader & Pick<ChainReader, "view">,
  viewer: Viewer,
  { entity, id, ...range }: HistoryQuery,
) {
  // N-174: a former owner must not count the present owner's events from the number of pages.
  const isSharedOnly = !viewer.canList(entity, id, chain.view.get(entity, id));
  const source = { record: idToText(entity.idKind, id), isSharedOnly };
  return readMergedHistory(sql, chain, viewer, [source], range);
}

export async function readMergedHistory(
  sql: Sql,
  chain: EventReader,
  viewer: Viewer,
  sources: readonly HistorySource[],
  { after = END_OF_CHAIN, limit }: HistoryRange,
) {
  const positions = await findPositions(sql, sources, after);

  const items: IndexedEvent[] = [];
  let examined = 0;
  for (const { height, position } of new ReadBudget(REPORT_BYTES).take(positions.slice(0, EXAMINED_MAX))) {
    const [stored] = chain.events(height, position, position + 1);
    if (stored !== undefined && viewer.canSeeEvent(stored.event)) {
      // A full page ends only before a visible event, so its cursor does not show that hidden ones follow.
      if (items.length === limit) break;
      items.push(stored);
    }
    examined++;
  }
  return { items, next: examined < positions.length ? positions[examined - 1] : undefined };
}
