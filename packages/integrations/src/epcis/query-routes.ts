/** The routes that return events, and the collections that lead to them. */
import {
  EPC_FIELDS,
  EPCIS_CONTEXT,
  EPCIS_EVENT_TYPES,
  type EpcisParameters,
  type JsonObject,
  parseEpcisQuery,
  TOUCHMARK_EPCIS_CONTEXT,
} from "@touchmark/standards";
import { HttpError } from "../server/http-error.ts";
import type { Call, ServerContext } from "../server/integration.ts";
import { type Endpoint, READ_SCOPE } from "./http.ts";
import { invalidToken, Paging } from "./paging.ts";
import { type FoundEvent, listValues, type Position, searchEvents } from "./search.ts";

export type QueryContext = Pick<ServerContext, "db">;

/** Each collection lists the values of `fields`, and `parameter` selects the events with one of them. */
const COLLECTIONS = [
  { name: "eventTypes", fields: ["eventType"], parameter: "eventType", builtIn: EPCIS_EVENT_TYPES },
  { name: "epcs", fields: EPC_FIELDS, parameter: "MATCH_anyEPC" },
  { name: "bizSteps", fields: ["bizStep"], parameter: "EQ_bizStep" },
  { name: "bizLocations", fields: ["bizLocation"], parameter: "EQ_bizLocation" },
  { name: "readPoints", fields: ["readPoint"], parameter: "EQ_readPoint" },
  { name: "dispositions", fields: ["disposition"], parameter: "EQ_disposition" },
];

function collection(member: readonly string[]): JsonObject {
  return { "@context": EPCIS_CONTEXT, type: "Collection", member };
}

/** The sources are listed outside the events, so that captured events keep their hashes. */
function queryDocument(queryName: string, events: readonly FoundEvent[]): JsonObject {
  const captures = events.flatMap(({ event, capture }) =>
    capture === undefined
      ? []
      : {
          "touchmark:eventID": String(event["eventID"]),
          "touchmark:capturedBy": capture.partner,
          "touchmark:file": capture.file,
        },
  );
  return {
    "@context": [EPCIS_CONTEXT, TOUCHMARK_EPCIS_CONTEXT],
    type: "EPCISQueryDocument",
    schemaVersion: "2.0",
    creationDate: new Date().toISOString(),
    epcisBody: { queryResults: { queryName, resultsBody: { eventList: events.map((it) => it.event) } } },
    ...(captures.length > 0 && { "touchmark:captures": captures }),
  };
}

function positionOf(text: string): Position {
  if (!/^(-?\d{1,15} ){3}\d{1,15}$/.test(text)) throw invalidToken();
  const [snapshot = 0, sortKey = 0, seq = 0, returned = 0] = text.split(" ").map(Number);
  return { snapshot, sortKey, seq, returned };
}

/** Answers with one page of the events that match both `fixed` and the request's own parameters. */
export function answerQuery(
  { db }: QueryContext,
  call: Call,
  fixed: EpcisParameters,
  queryName = "SimpleEventQuery",
): JsonObject {
  const paging = new Paging(call);
  const query = parseEpcisQuery([...fixed, ...paging.parameters]);
  const after = paging.position === undefined ? undefined : positionOf(paging.position);
  const { events, next } = searchEvents(db, query, paging.perPage, after);
  if (next !== undefined) paging.linkNext([next.snapshot, next.sortKey, next.seq, next.returned].join(" "));
  return queryDocument(queryName, events);
}

function requireEvents({ db }: QueryContext, parameter: string, value: string): void {
  if (searchEvents(db, parseEpcisQuery([[parameter, [value]]]), 1).events.length === 0)
    throw new HttpError(404, "NOT_FOUND", `No event has ${value}. Check that it is percent-encoded once.`);
}

function get(path: string, handle: Endpoint["handle"]): Endpoint {
  return { method: "GET", path, scope: READ_SCOPE, handle };
}

function collectionEndpoints(
  context: QueryContext,
  { name, fields, parameter, builtIn = [] }: (typeof COLLECTIONS)[number],
): readonly Endpoint[] {
  const pagingOf = (call: Call) => new Paging(call).rejectParameters();
  return [
    get(`/${name}`, (call) => {
      const paging = pagingOf(call);
      const after = paging.position ?? "";
      const stored = listValues(context.db, fields, after, paging.perPage + 1);
      const values = [...new Set([...builtIn.filter((it) => it > after), ...stored])];
      return collection(
        paging.cut(
          values.sort((a, b) => (a < b ? -1 : 1)),
          (it) => it,
        ),
      );
    }),
    get(`/${name}/:value`, (call) => {
      pagingOf(call);
      if (!builtIn.includes(call.param("value"))) requireEvents(context, parameter, call.param("value"));
      return collection(["events"]);
    }),
    get(`/${name}/:value/events`, (call) => answerQuery(context, call, [[parameter, [call.param("value")]]])),
  ];
}

export function queryEndpoints(context: QueryContext): readonly Endpoint[] {
  return [
    get("", () => collection(["events", ...COLLECTIONS.map((it) => it.name), "capture", "queries"])),
    get("/events", (call) => answerQuery(context, call, [])),
    get("/events/:id", (call) => {
      requireEvents(context, "EQ_eventID", call.param("id"));
      return answerQuery(context, call, [["EQ_eventID", [call.param("id")]]]);
    }),
    ...COLLECTIONS.flatMap((it) => collectionEndpoints(context, it)),
  ];
}
