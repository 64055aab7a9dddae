import {
  getOpenApi,
  getProblem,
  listProblems,
  openApi,
  PROBLEMS,
  Problem,
  type ProblemEntry,
} from "@touchmark/api";
import {
  catalog,
  disabledDomains,
  enabledDomains,
  isDomainEnabled,
  isLinked,
  optionalDomainOf,
  SINGLETON_KEY,
} from "@touchmark/state";
import { DOMAINS } from "../../domains.ts";
import { type Route, rawRoute, route } from "../router.ts";
import type { Service } from "../service.ts";
import { BLOCK_ROUTES } from "./blocks.ts";
import { DASHBOARD_ROUTES } from "./dashboards.ts";
import { NODE_ROUTES } from "./node.ts";
import { PROOF_ROUTES } from "./proofs.ts";
import { entityRoutes, RECORD_ROUTES } from "./records.ts";
import { SEARCH_ROUTES } from "./search.ts";
import { STATEMENT_ROUTES } from "./statements.ts";
import { SUBMIT_ROUTES, TRANSACTION_ROUTES } from "./transactions.ts";

function disabledOn({ chain }: Service): readonly string[] {
  return disabledDomains(chain.view.get(enabledDomains, SINGLETON_KEY));
}

/** Each request checks the state, so that a vote takes effect without a restart. */
function inDomain(domain: string | undefined, routes: readonly Route[] = []): readonly Route[] {
  if (domain === undefined || isDomainEnabled([], domain)) return routes;
  return routes.map((it) => ({
    ...it,
    domain,
    run(service, call) {
      if (disabledOn(service).includes(domain)) {
        throw new Problem("ROUTE_DISABLED", `The domain ${domain} is not enabled on this network.`);
      }
      return it.run(service, call);
    },
  }));
}

/** N-70: the route table. Its OpenAPI document lists no other route. */
export async function loadRoutes(): Promise<readonly Route[]> {
  const declared = await Promise.all(DOMAINS.map(async (it) => inDomain(it.name, await it.routes?.())));
  let document: { readonly key: string; readonly json: unknown } | undefined;
  const routes: readonly Route[] = [
    ...SUBMIT_ROUTES,
    ...TRANSACTION_ROUTES,
    ...BLOCK_ROUTES,
    ...catalog.entities
      .filter(isLinked)
      .flatMap((it) => inDomain(optionalDomainOf("keyspace", it.name), entityRoutes(it))),
    ...RECORD_ROUTES,
    ...SEARCH_ROUTES,
    ...declared.flat(),
    ...STATEMENT_ROUTES,
    ...DASHBOARD_ROUTES,
    ...NODE_ROUTES,
    ...PROOF_ROUTES,
    rawRoute(getOpenApi, (service) => {
      const disabled = disabledOn(service);
      const key = disabled.join();
      if (document?.key !== key) document = { key, json: openApi(routes, disabled) };
      return { kind: "json", status: 200, json: document.json };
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
