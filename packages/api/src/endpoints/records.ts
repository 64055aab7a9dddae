/** N-48: the endpoints that every kind of record has. */

import { list, text, tuple, type ValueOf } from "@touchmark/core";
import { catalog, type Entity, type LinkedEntity, routeOf } from "@touchmark/state";
import { get, jsonResponse, listVisibilityOf, visibilityOf } from "../declaration/endpoint.ts";
import {
  AS_OF_PROBLEMS,
  AS_OF_QUERY,
  INDEX_PROBLEMS,
  PAGE_QUERY,
  PERIOD_PROBLEMS,
  pageOf,
  pageResponse,
  recordOf,
  SEARCH_TEXT,
} from "../declaration/pages.ts";
import { idParameter, optionalId, requiredText, textParameter } from "../declaration/parameters.ts";
import { PERIOD_QUERY } from "../declaration/period.ts";

const LIST_QUERY = {
  of: textParameter(
    "Only return entities that appear in an event together with this id, which can be of any kind. For units, a lot gives the units made from it. In members mode, pass your own id to list your records quickly.",
    /^[a-z]{3,5}1[02-9ac-hj-np-z]{6,80}$/,
  ),
  status: textParameter("Only return entities with this status, in upper case.", /^[A-Z_]{1,16}$/),
  ...PERIOD_QUERY,
  ...PAGE_QUERY,
};

export function listRecords<K, V>(entity: Entity<K, V>, item = recordOf(entity)) {
  return get(routeOf(entity), {
    visibility: listVisibilityOf(entity),
    description: `List ${entity.path}, ordered by id, optionally filtered by a linked id, a status or dates. More pages may follow a short one.`,
    query: LIST_QUERY,
    response: pageResponse(pageOf(item)),
    problems: PERIOD_PROBLEMS,
  });
}

export function recordPathOf(entity: Entity): string {
  return `${routeOf(entity)}/{id}`;
}

/** The two endpoints share one item schema, which OpenAPI then defines once. */
export function recordEndpoints(entity: LinkedEntity) {
  const item = recordOf(entity);
  const getRecord = get(recordPathOf(entity), {
    visibility: visibilityOf(entity),
    description: `Get one ${entity.noun}, in the latest state or at a given height.`,
    parameters: { id: idParameter(entity.idKind) },
    query: AS_OF_QUERY,
    response: jsonResponse("The record.", item),
    problems: ["RECORD_NOT_FOUND", ...AS_OF_PROBLEMS],
  });
  return { listRecords: listRecords(entity, item), getRecord };
}

export const NAMES_MAX = 50;

const namesResponse = tuple({ items: list(tuple({ id: text(1, 90), name: text(1, 256) }), 0, NAMES_MAX) });
export type NamesResponse = ValueOf<typeof namesResponse>;

function kindParameter() {
  const kinds = catalog.entities.flatMap((it) => it.idKind ?? []);
  const description = `The prefix of the ids: ${kinds.join(", ")}.`;
  return requiredText(description, new RegExp(`^(?:${kinds.join("|")})$`));
}

export const searchNames = get("/v1/names", {
  visibility: "filtered",
  description:
    "Finds up to 50 records by id prefix or by exact name, ignoring case, newest first. A name is a participant's name, a serial number, a standard's code, a material, or the title of a record's design.",
  query: {
    // A getter, because custom modules add kinds after this file has been loaded.
    get kind() {
      return kindParameter();
    },
    q: requiredText("A name or an id prefix, of at most 256 characters.", SEARCH_TEXT),
    party: optionalId(
      "acct",
      "If more than 50 records match, prefer this participant's. Defaults to the caller.",
    ),
  },
  response: jsonResponse("The matching records.", namesResponse),
  problems: INDEX_PROBLEMS,
});
