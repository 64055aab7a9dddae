/** Calls route handlers for a given caller, without HTTP or sign-in. */

import { Problem } from "@touchmark/api";
import { type Id, must } from "@touchmark/core";
import { linkWrites } from "@touchmark/node/execution/block-records";
import { attachLevel } from "@touchmark/node/storage/level-handle";
import { pack, unpack } from "@touchmark/node/storage/level-protocol";
import type { Receipt, Write } from "@touchmark/state";
import type { Caller } from "../../src/access/caller.ts";
import { loadRoutes } from "../../src/api/routes/table.ts";
import { nodeLedger } from "../../src/ledger/node-ledger.ts";
import type { TestNode } from "./node.ts";

export { ANONYMOUS, type Caller } from "../../src/access/caller.ts";
export { mayUpgradeBy } from "../../src/api/rejections.ts";

const ROUTES = await loadRoutes();

export type Query = Readonly<Record<string, string>>;
type Json = Readonly<Record<string, unknown>>;

/** The method and path template of every route. */
export const ROUTE_NAMES = ROUTES.map(({ method, path }) => `${method} ${path}`);

/** The path templates of the routes that also return CSV. */
export const CSV_ROUTES = ROUTES.filter((it) => it.hasCsv).map((it) => it.path);

/** The path templates of the GET routes whose response is a list, or has one as a field. */
export const ROUTES_WITH_LISTS = ROUTES.filter(({ method, response }) => {
  const shape = response.schema?.shape;
  const shapes = shape?.kind === "tuple" ? Object.values(shape.fields) : [shape];
  return method === "GET" && shapes.some((it) => it?.kind === "list");
}).map((it) => it.path);

export const OPERATOR: Caller = { kind: "operator" };

export function member(participant: Id<"acct">): Caller {
  return { kind: "member", participant };
}

export function clientOf(caller: Caller) {
  return {
    address: "",
    host: "",
    caller,
    authorization: undefined,
    payer: { group: "local", id: "" } as const,
    lastEventId: undefined,
    range: undefined,
  };
}

/** The JSON of a response, or the problem's code and detail. `value` fills the route's path parameter. */
export async function get(
  { server }: TestNode,
  caller: Caller,
  template: string,
  value = "",
  query: Query = {},
) {
  const route = must(
    ROUTES.find((it) => it.method === "GET" && it.path === template),
    template,
  );
  const path = new Map(Object.keys(route.parameters).map((name) => [name, value]));
  const client = clientOf(caller);
  try {
    const call = { path, query: new Map(Object.entries(query)), body: undefined, client };
    const reply = await route.run(server.service, call);
    return (reply.kind === "json" ? reply.json : {}) as Json;
  } catch (error) {
    if (error instanceof Problem) return { code: error.code, detail: error.detail };
    throw error;
  }
}

/** Writes state entries, and the links of the receipts' events, straight into the node's database. */
export async function plant(
  { path, loop }: TestNode,
  entries: readonly Write[],
  receipts: readonly Receipt[] = [],
): Promise<void> {
  // An unflushed write to the same key would hide the planted one.
  loop.executor.store.flush();
  const db = await attachLevel(path);
  const writes = [...unpack(pack([...entries, ...linkWrites(nodeLedger, receipts)], true))];
  await db.batch(writes.map(({ key, value }) => ({ type: "put", key, value: must(value, "a value") })));
  await db.close();
}
