/** The events of one record. */
import { Height, type Id, type IdKind, idToText, integer, tuple, type ValueOf } from "@touchmark/core";
import type { IndexedEvent } from "@touchmark/node/execution/block-history";
import type { ChainReader } from "@touchmark/node/execution/chain-reader";
import { REPORT_BYTES, ReadBudget } from "@touchmark/node/execution/read-budget";
import { derived, listAudienceOf, type Named, registry } from "@touchmark/state";
import type { Viewer } from "../access/viewer.ts";
import { type CompactRow, NUMBER_OF } from "./compact-rows.ts";
import { numberIn, type Sql, unionOf } from "./database.ts";
import { type IndexedEntity, indexedEntities } from "./ids.ts";

/** One page examines at most this many events, so it can be short and still have a `next`. */
const EXAMINED_MAX = 500;

export const eventPosition = tuple({ height: Height.schema, position: integer(0, Number.MAX_SAFE_INTEGER) });
type EventPosition = ValueOf<typeof eventPosition>;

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
  if (listAudienceOf(entity.visibility) !== undefined)
    return id === subject && (sharedEvents().has(kind) || kind === "part.registered");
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

interface HistoryQuery {
  readonly entity: IndexedEntity;
  readonly id: Id<IdKind>;
  readonly after: EventPosition | undefined;
  readonly limit: number;
}

const NEWEST_EVENTS = `ORDER BY height DESC, position DESC LIMIT ${EXAMINED_MAX + 1}`;

export async function readHistory(
  sql: Sql,
  chain: Pick<ChainReader, "view" | "events">,
  viewer: Viewer,
  { entity, id, after = { height: Height.max, position: 0 }, limit }: HistoryQuery,
) {
  // N-174: a former owner must not count the present owner's events from the number of pages.
  const groups = viewer.canList(entity, id, chain.view.get(entity, id)) ? [0, 1] : [1];
  const range = `SELECT height, position FROM history_rows
    WHERE record = ${NUMBER_OF} AND is_shared = ? AND (height, position) < (?, ?) ${NEWEST_EVENTS}`;
  const [union, ...parameters] = unionOf(
    groups.map((it) => [range, idToText(entity.idKind, id), it, after.height, after.position]),
  );
  const positions = (await sql.query(`${union} ${NEWEST_EVENTS}`, parameters)).map((it) => ({
    height: Height.of(numberIn(it, "height")),
    position: numberIn(it, "position"),
  }));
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
