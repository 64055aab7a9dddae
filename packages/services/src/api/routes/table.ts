import {
  getOpenApi,
  getProblem,
  listProblems,
  openApi,
  PROBLEMS,
  Problem,
  type ProblemEntry,
} from "@touchmark/api";
import { ENTITIES, type Entity, isLinked } from "@touchmark/state";
import { DOMAINS } from "../../domains.ts";
import { type Route, rawRoute, route } from "../router.ts";
import { BLOCK_ROUTES } from "./blocks.ts";
import { DASHBOARD_ROUTES } from "./dashboards.ts";
import { NODE_ROUTES } from "./node.ts";
import { PROOF_ROUTES } from "./proofs.ts";
import { entityRoutes, RECORD_ROUTES } from "./records.ts";
import { SEARCH_ROUTES } from "./search.ts";
import { STATEMENT_ROUTES } from "./statements.ts";
import { SUBMIT_ROUTES, TRANSACTION_ROUTES } from "./transactions.ts";

/** N-70: the route table for these domains and kinds of record. Its OpenAPI document lists no other route. */
export async function loadRoutes(
  domains = DOMAINS,
  entities: readonly Entity[] = ENTITIES,
): Promise<readonly Route[]> {
  const declared = await Promise.all(domains.map((it) => it.routes?.() ?? []));
  let document: unknown;
  const routes: readonly Route[] = [
    ...SUBMIT_ROUTES,
    ...TRANSACTION_ROUTES,
    ...BLOCK_ROUTES,
    ...entities.filter(isLinked).flatMap(entityRoutes),
    ...RECORD_ROUTES,
    ...SEARCH_ROUTES,
    ...declared.flat(),
    ...STATEMENT_ROUTES,
    ...DASHBOARD_ROUTES,
    ...NODE_ROUTES,
    ...PROOF_ROUTES,
    rawRoute(getOpenApi, () => {
      document ??= openApi(routes);
      return { kind: "json", status: 200, json: document };
    }),
    route(listProblems, () => [...PROBLEMS.values()].map(entryOf)),
    route(getProblem, (_, { path: { code } }) => {
      const found = PROBLEMS.get(code);
      if (found === undefined) throw new Problem("PROBLEM_NOT_FOUND", code);
      return entryOf(found);
    }),
  ];
  return routes;
}

function entryOf({ code, title, advice }: ProblemEntry) {
  return { code, title, advice };
}
