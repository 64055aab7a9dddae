/** Holds, movements and earnings, to which every domain can add. */
import { getEarnings, listHolds, listMovements } from "@touchmark/api";
import type { Id } from "@touchmark/core";
import { balances } from "@touchmark/state";
import type { RoleTest, Viewer } from "../../access/viewer.ts";
import type { Sql } from "../../indexer/database.ts";
import { findEarnings, findHolds, findMovements } from "../../indexer/statements/statement.ts";
import { currentIndex } from "../index-access.ts";
import { type Route, route } from "../router.ts";
import type { Service } from "../service.ts";

const readsBalances: RoleTest = (it) => it.reads.includes(balances.name);
const readsPayments: RoleTest = (it) => it.events.includes("pay");

/** These routes are as private as the balance itself. */
function indexFor(service: Service, viewer: Viewer, account: Id<"acct">, isInRole: RoleTest): Promise<Sql> {
  viewer.requireSelf(account, isInRole);
  return currentIndex(service);
}

export const STATEMENT_ROUTES: readonly Route[] = [
  route(listHolds, async (service, { path: { id }, viewer }) =>
    findHolds(await indexFor(service, viewer, id, readsBalances), id),
  ),
  route(listMovements, async (service, { path: { id }, query, viewer }) => {
    const sql = await indexFor(service, viewer, id, readsPayments);
    return await findMovements(sql, service.chain, id, query);
  }),
  route(getEarnings, async (service, { path: { id }, viewer }) =>
    findEarnings(await indexFor(service, viewer, id, readsPayments), service.chain, id),
  ),
];
