/** Saved queries. Each API key has its own. */
import type { Json } from "@touchmark/core";
import {
  type EpcisParameters,
  isJsonObject,
  itemsOf,
  type JsonObject,
  parseEpcisQuery,
} from "@touchmark/standards";
import type { ApiKey } from "../server/api-keys.ts";
import type { Database, Row } from "../server/database.ts";
import { HttpError } from "../server/http-error.ts";
import type { Call } from "../server/integration.ts";
import { type Endpoint, jsonBodyOf, READ_SCOPE } from "./http.ts";
import { Paging } from "./paging.ts";
import type { EpcisContext } from "./pool.ts";
import { answerQuery } from "./query-routes.ts";

const QUERIES_PER_KEY_MAX = 100;
const NAME = /^\w[\w.-]{0,63}$/;

interface Definition {
  readonly name: string;
  readonly query: JsonObject;
}

function invalidDefinition(): HttpError {
  const example = '{"name": "shipments", "query": {"EQ_bizStep": ["shipping"]}}';
  const rule = "The name has up to 64 letters, digits, dots, hyphens and underscores";
  return new HttpError(400, "QUERY_INVALID", `Send a definition such as ${example}. ${rule}.`);
}

function parametersOf(query: JsonObject): EpcisParameters {
  const textOf = (value: Json) => {
    if (typeof value === "object") throw invalidDefinition();
    return `${value}`;
  };
  return Object.entries(query).map(([name, value]) => [name, itemsOf(value).map(textOf)]);
}

function definitionOf({ name, query }: Row): Definition {
  return { name: String(name), query: JSON.parse(String(query)) };
}

function create({ db }: EpcisContext, call: Call, caller: ApiKey): Definition {
  const { json } = jsonBodyOf(call);
  const { name, query }: JsonObject = isJsonObject(json) ? json : {};
  if (typeof name !== "string" || !NAME.test(name) || !isJsonObject(query)) throw invalidDefinition();
  parseEpcisQuery(parametersOf(query));

  if (db.all("SELECT 1 FROM epcis_queries WHERE owner = ?", [caller.name]).length >= QUERIES_PER_KEY_MAX) {
    throw new HttpError(
      400,
      "TOO_MANY_QUERIES",
      `An API key can save ${QUERIES_PER_KEY_MAX} queries. Delete one.`,
    );
  }

  const row = [caller.name, name, JSON.stringify(query)];
  const inserted = db.run("INSERT OR IGNORE INTO epcis_queries VALUES (?, ?, ?)", row);
  if (inserted === 0) {
    throw new HttpError(409, "QUERY_EXISTS", `The query ${name} exists. Delete it, or choose another name.`);
  }

  call.reply.code(201).header("location", `${call.baseUrl}/epcis/queries/${name}`);
  return { name, query };
}

function find(db: Database, call: Call, caller: ApiKey): Definition {
  const row = db.get("SELECT * FROM epcis_queries WHERE owner = ? AND name = ?", [
    caller.name,
    call.param("name"),
  ]);
  if (row !== undefined) return definitionOf(row);
  const detail = "Your API key has no query with this name. See /epcis/queries.";
  throw new HttpError(404, "NOT_FOUND", detail, "epcisException:NoSuchNameException");
}

export function namedQueryEndpoints(context: EpcisContext): readonly Endpoint[] {
  const { db } = context;
  db.define(`CREATE TABLE IF NOT EXISTS epcis_queries (
    owner TEXT NOT NULL, name TEXT NOT NULL, query TEXT NOT NULL, PRIMARY KEY (owner, name))`);
  const endpoint = (method: Endpoint["method"], path: string, handle: Endpoint["handle"]): Endpoint => ({
    method,
    path: `/queries${path}`,
    scope: READ_SCOPE,
    handle,
  });
  return [
    endpoint("POST", "", (call, caller) => create(context, call, caller)),
    endpoint("GET", "", (call, caller) => {
      const paging = new Paging(call).rejectParameters();
      const statement = "SELECT * FROM epcis_queries WHERE owner = ? AND name > ? ORDER BY name";
      return paging.cut(
        db.all(statement, [caller.name, paging.position ?? ""]).map(definitionOf),
        (it) => it.name,
      );
    }),
    // GS1's OpenAPI description wraps the definition in a list.
    endpoint("GET", "/:name", (call, caller) => [find(db, call, caller)]),
    endpoint("DELETE", "/:name", (call, caller) => {
      db.run("DELETE FROM epcis_queries WHERE owner = ? AND name = ?", [
        caller.name,
        find(db, call, caller).name,
      ]);
      call.reply.code(204);
    }),
    endpoint("GET", "/:name/events", (call, caller) => {
      const { name, query } = find(db, call, caller);
      return answerQuery(context, call, caller, parametersOf(query), name);
    }),
  ];
}
