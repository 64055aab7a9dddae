import { openApi } from "../openapi.ts";
import { requiredText } from "../parameters.ts";
import { PROBLEMS, Problem, type ProblemEntry, problemEntry, problemList } from "../problems.ts";
import { json, type Route, reply, route } from "../router.ts";
import { AUTH_ROUTES } from "./auth.ts";
import { BILL_ROUTES } from "./bills.ts";
import { BLOCK_PROOF_ROUTES } from "./block-proofs.ts";
import { BLOCK_ROUTES } from "./blocks.ts";
import { ENTITY_ROUTES } from "./entities.ts";
import { EVENT_ROUTES } from "./events.ts";
import { FILE_ROUTES } from "./files.ts";
import { LEDGER_ROUTES } from "./ledger.ts";
import { MAINTENANCE_ROUTES } from "./maintenance.ts";
import { NODE_ROUTES } from "./node.ts";
import { RECALL_ROUTES } from "./recalls.ts";
import { SEARCH_ROUTES } from "./search.ts";
import { SHARE_ROUTES } from "./shares.ts";
import { STATEMENT_ROUTES } from "./statement.ts";
import { TRADE_ROUTES } from "./trade.ts";
import { SUBMIT_ROUTES, TRANSACTION_ROUTES } from "./transactions.ts";

/** N-70: The route table. */
export const ROUTES: readonly Route[] = [
  ...AUTH_ROUTES,
  ...SUBMIT_ROUTES,
  ...TRANSACTION_ROUTES,
  ...BLOCK_ROUTES,
  ...LEDGER_ROUTES,
  ...ENTITY_ROUTES,
  ...FILE_ROUTES,
  ...MAINTENANCE_ROUTES,
  ...TRADE_ROUTES,
  ...BILL_ROUTES,
  ...SHARE_ROUTES,
  ...SEARCH_ROUTES,
  ...RECALL_ROUTES,
  ...STATEMENT_ROUTES,
  ...NODE_ROUTES,
  ...BLOCK_PROOF_ROUTES,
  ...EVENT_ROUTES,
  ...metaRoutes(() => ROUTES),
];

/** Routes that describe the API. The route table is passed lazily because it includes these routes. */
function metaRoutes(all: () => readonly Route[]): readonly Route[] {
  let document: unknown;
  return [
    route({
      method: "GET",
      path: "/v1/openapi.json",
      visibility: "public",
      description: "Returns this OpenAPI document.",
      responses: {
        200: { description: "An OpenAPI 3.1 document.", type: "application/json", schema: undefined },
      },
      handle() {
        document ??= openApi(all());
        return { kind: "json", status: 200, json: document };
      },
    }),
    route({
      method: "GET",
      path: "/v1/problems",
      visibility: "public",
      description: "Lists every error code with its title and advice.",
      responses: { 200: json("All error codes.", problemList) },
      handle() {
        return reply(problemList, [...PROBLEMS.values()].map(entryOf));
      },
    }),
    route({
      method: "GET",
      path: "/v1/problems/{code}",
      visibility: "public",
      description: "Describes one error code. The `type` of a problem document links here.",
      parameters: { code: requiredText("An error code in upper case.", /^[A-Z][A-Z0-9_]{0,63}$/) },
      responses: { 200: json("The error code.", problemEntry) },
      problems: ["PROBLEM_NOT_FOUND"],
      handle(_, { path: { code } }) {
        const found = PROBLEMS.get(code);
        if (found === undefined) throw new Problem("PROBLEM_NOT_FOUND", code);
        return reply(problemEntry, entryOf(found));
      },
    }),
  ];
}

function entryOf({ code, title, advice }: ProblemEntry) {
  return { code, title, advice };
}
