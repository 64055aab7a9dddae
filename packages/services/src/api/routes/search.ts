import { listHistory, Problem, searchRecords } from "@touchmark/api";
import { idFromText, isRejection } from "@touchmark/core";
import { isCustomNumber } from "@touchmark/state";
import { eventRange } from "../../indexer/event-range.ts";
import { eventPosition, readHistory } from "../../indexer/history.ts";
import { indexedEntities, kindPrefixOf } from "../../indexer/ids.ts";
import { searchCursor, searchLists } from "../../indexer/lists/search.ts";
import { isCustom } from "../custom-kinds.ts";
import { encryptedCursors } from "../encrypted-cursors.ts";
import { toFeedEvent } from "../event-feed.ts";
import { currentIndex, presentOf } from "../index-access.ts";
import { type Route, route } from "../router.ts";

export const SEARCH_ROUTES: readonly Route[] = [
  route(searchRecords, async (service, { query, viewer }) => {
    const cursors = encryptedCursors(service, searchCursor);
    const context = { sql: await currentIndex(service), ...presentOf(service), viewer };
    const range = await eventRange(context.sql, service.chain, query);
    const { items, next } = await searchLists(context, { ...query, range, after: cursors.read(query.after) });
    return { items, next: cursors.write(next) };
  }),
  route(listHistory, async (service, { path, query: { after, limit }, viewer }) => {
    const entity = indexedEntities().get(kindPrefixOf(path.id));
    const id = entity && idFromText(entity.idKind, path.id);
    if (entity === undefined || id === undefined || isRejection(id)) {
      throw new Problem("PARAMETER_INVALID", "`id` must be the full id of a record.");
    }
    const cursors = encryptedCursors(service, eventPosition);
    const query = { entity, id, after: cursors.read(after), limit };
    const sql = await currentIndex(service);
    const { items, next } = await readHistory(sql, service.chain, viewer, query);
    return {
      // N-475: a client without the chain's custom modules can read the history of a built-in record.
      items: items.filter((it) => isCustomNumber(entity.number) || !isCustom(it.event)).map(toFeedEvent),
      next: cursors.write(next),
      isComplete: service.chain.first <= 1,
    };
  }),
];
