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
import type { ApiKey } from "../server/api-keys.ts";
import { HttpError } from "../server/http-error.ts";
import type { Call } from "../server/integration.ts";
import { type Endpoint, READ_SCOPE } from "./http.ts";
import { invalidToken, Paging } from "./paging.ts";
import type { EpcisContext } from "./pool.ts";
import type { FoundEvent, Position } from "./search.ts";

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
export async function answerQuery(
  { db, pool }: EpcisContext,
  call: Call,
  caller: ApiKey,
  fixed: EpcisParameters,
  queryName = "SimpleEventQuery",
): Promise<JsonObject> {
  const paging = new Paging(call);
  const query = parseEpcisQuery([...fixed, ...paging.parameters]);
  const after = paging.position === undefined ? undefined : positionOf(paging.position);
  const { events, next } = await pool.run(caller.name, "searchEvents", db.path, query, paging.perPage, after);
  if (next !== undefined) paging.linkNext([next.snapshot, next.sortKey, next.seq, next.returned].join(" "));
  return queryDocument(queryName, events);
}

async function requireEvents({ db, pool }: EpcisContext, caller: ApiKey, parameter: string, value: string) {
  const query = parseEpcisQuery([[parameter, [value]]]);
  const { events } = await pool.run(caller.name, "searchEvents", db.path, query, 1);
  if (events.length === 0) {
    throw new HttpError(404, "NOT_FOUND", `No event has ${value}. Check that it is percent-encoded once.`);
  }
}

function get(path: string, handle: Endpoint["handle"]): Endpoint {
  return { method: "GET", path, scope: READ_SCOPE, handle };
}

function collectionEndpoints(
  context: EpcisContext,
  { name, fields, parameter, builtIn = [] }: (typeof COLLECTIONS)[number],
): readonly Endpoint[] {
  const { db, pool } = context;
  const pagingOf = (call: Call) => new Paging(call).rejectParameters();
  return [
    get(`/${name}`, async (call, caller) => {
      const paging = pagingOf(call);
      const after = paging.position ?? "";
      const stored = await pool.run(caller.name, "listValues", db.path, fields, after, paging.perPage + 1);
      const values = [...new Set([...builtIn.filter((it) => it > after), ...stored])];
      return collection(
        paging.cut(
          values.sort((a, b) => (a < b ? -1 : 1)),
          (it) => it,
        ),
      );
    }),
    get(`/${name}/:value`, async (call, caller) => {
      pagingOf(call);
      if (!builtIn.includes(call.param("value"))) {
        await requireEvents(context, caller, parameter, call.param("value"));
      }
      return collection(["events"]);
    }),
    get(`/${name}/:value/events`, (call, caller) =>
      answerQuery(context, call, caller, [[parameter, [call.param("value")]]]),
    ),
  ];
}

export function queryEndpoints(context: EpcisContext): readonly Endpoint[] {
  return [
    get("", () => collection(["events", ...COLLECTIONS.map((it) => it.name), "capture", "queries"])),
    get("/events", (call, caller) => answerQuery(context, call, caller, [])),
    get("/events/:id", async (call, caller) => {
      await requireEvents(context, caller, "EQ_eventID", call.param("id"));
      return await answerQuery(context, call, caller, [["EQ_eventID", [call.param("id")]]]);
    }),
    ...COLLECTIONS.flatMap((it) => collectionEndpoints(context, it)),
  ];
}
