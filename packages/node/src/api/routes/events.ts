import { feedEvent, threadResponse } from "@touchmark/client";
import { units } from "@touchmark/state";
import { CURSOR_PATTERN, cursorFromText } from "../event-feed.ts";
import { idParameter, textParameter } from "../parameters.ts";
import { Problem } from "../problems.ts";
import { json, type Route, reply, route } from "../router.ts";
import { pageLimit } from "../state-queries.ts";
import { toThreadItem } from "../thread-items.ts";

export const EVENT_ROUTES: readonly Route[] = [
  route({
    method: "GET",
    path: "/v1/events",
    visibility: "filtered",
    description:
      "Streams the events of all final heights in order, as server-sent events. The id of each event is a cursor. Reconnect with the last cursor in `from` or Last-Event-ID to resume without gaps or duplicates. `0.0` starts at genesis. Without a cursor, the stream starts at the current height. In members mode, a `withheld` message with an id and no data replaces events that the caller may not read.",
    query: { from: textParameter("A cursor in the form height.index.", CURSOR_PATTERN) },
    responses: {
      200: {
        description: "An event stream. This schema describes the `data` of each event.",
        type: "text/event-stream",
        schema: feedEvent,
      },
    },
    problems: ["CURSOR_AHEAD", "CURSOR_PRUNED", "TOO_MANY_SUBSCRIBERS"],
    handle({ feed, authenticator }, { query, viewer, client: { address, authorization, lastEventId } }) {
      const text = lastEventId === undefined || lastEventId === "" ? query.from : lastEventId;
      const cursor = text === undefined ? feed.latest : cursorFromText(text);
      if (cursor === undefined)
        throw new Problem("PARAMETER_INVALID", "A cursor must have the form height.index.");
      feed.check(cursor, address);
      const isAllowed = () => authenticator.accepts(authorization);
      return {
        kind: "stream",
        head: { status: 200, headers: { "content-type": "text/event-stream" } },
        start: (response) => feed.open(response, cursor, { address, viewer, isAllowed }),
      };
    },
  }),
  route({
    method: "GET",
    path: "/v1/units/{id}/thread",
    visibility: "filtered",
    description:
      "Returns the digital thread of a unit: all of its events, in order. The `head` field of the unit is the running hash of these events, so a client can verify that none is missing or altered (U-1). An event that the caller may not see has no `disclosed` field.",
    parameters: { id: idParameter("unit") },
    query: {
      after: textParameter("The `next` value of the previous page.", CURSOR_PATTERN),
      limit: pageLimit,
    },
    responses: { 200: json("A page of events.", threadResponse) },
    problems: ["RECORD_NOT_FOUND"],
    async handle({ chain, salts }, { path: { id: unit }, query, viewer }) {
      if (chain.view.get(units, unit) === undefined) throw new Problem("RECORD_NOT_FOUND");
      const cursor = query.after === undefined ? undefined : cursorFromText(query.after);
      // A cursor counts the events already returned, so the last one has index `index - 1`.
      const after = cursor && { height: cursor.height, index: Math.max(0, cursor.index - 1) };
      const found = await chain.thread(unit, after, query.limit + 1);
      const items = found.slice(0, query.limit).map((it) => toThreadItem(salts, viewer, it));
      const next = found.length > query.limit ? items.at(-1)?.cursor : undefined;
      return reply(threadResponse, { unit, items, next });
    },
  }),
];
