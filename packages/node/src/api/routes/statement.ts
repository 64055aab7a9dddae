/** The routes that explain a participant's balances. */
import { earningsResponse, holdsResponse, MOVEMENTS_PAGE_MAX, movementsResponse } from "@touchmark/client";
import type { Id } from "@touchmark/core";
import { balances } from "@touchmark/state";
import type { Sql } from "../../indexer/database.ts";
import { idParameter, integerParameter, textParameter } from "../parameters.ts";
import { json, type Route, reply, route, visibilityOf } from "../router.ts";
import { currentIndex, INDEX_PROBLEMS } from "../search/index-access.ts";
import { findEarnings, findHolds, findMovements, MOVEMENT_CURSOR } from "../search/statement.ts";
import type { Service } from "../service.ts";
import type { Viewer } from "../viewer.ts";

const COMMON = {
  method: "GET",
  visibility: visibilityOf(balances),
  parameters: { id: idParameter("acct") },
  problems: INDEX_PROBLEMS,
} as const;

/** These routes are as private as the balance itself. */
function indexFor(service: Service, viewer: Viewer, account: Id<"acct">): Promise<Sql> {
  if (!viewer.seesEverything && !viewer.is(account)) throw viewer.denial();
  return currentIndex(service);
}

export const STATEMENT_ROUTES: readonly Route[] = [
  route({
    ...COMMON,
    path: "/v1/balances/{id}/holds",
    description:
      "Lists up to 200 holds of a participant's money, each with its purpose and the record that manages it.",
    responses: { 200: json("The holds.", holdsResponse) },
    handle: async (service, { path: { id }, viewer }) =>
      reply(holdsResponse, await findHolds(await indexFor(service, viewer, id), id)),
  }),
  route({
    ...COMMON,
    path: "/v1/balances/{id}/movements",
    description:
      "Lists the payments that a participant has made and received, newest first. Money on hold counts as paid when it reaches its payee. More pages may follow a short one.",
    query: {
      after: textParameter("The `next` value of the previous page.", MOVEMENT_CURSOR),
      limit: integerParameter(`Maximum number of items to return, from 1 to ${MOVEMENTS_PAGE_MAX}.`, {
        min: 1,
        max: MOVEMENTS_PAGE_MAX,
        defaultValue: 20,
      }),
    },
    responses: { 200: json("A page of results.", movementsResponse) },
    async handle(service, { path: { id }, query, viewer }) {
      const sql = await indexFor(service, viewer, id);
      return reply(movementsResponse, await findMovements(sql, service.chain, id, query));
    },
  }),
  route({
    ...COMMON,
    path: "/v1/balances/{id}/earnings",
    description:
      "Sums the royalties, kit fees and access fees that a participant has received, by day (UTC), design version and currency.",
    responses: { 200: json("The sums, newest day first.", earningsResponse) },
    handle: async (service, { path: { id }, viewer }) =>
      reply(earningsResponse, await findEarnings(await indexFor(service, viewer, id), service.chain, id)),
  }),
];
