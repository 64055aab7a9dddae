import {
  getOpenApi,
  getProblem,
  listProblems,
  openApi,
  PROBLEMS,
  Problem,
  type ProblemEntry,
} from "@touchmark/api";
import { type Route, rawRoute, route } from "../router.ts";
import { BLOCK_ROUTES } from "./blocks.ts";
import { DASHBOARD_ROUTES } from "./dashboards.ts";
import { DESIGN_ROUTES } from "./designs.ts";
import { FILE_ROUTES } from "./files.ts";
import { GOVERNANCE_ROUTES } from "./governance.ts";
import { IDENTITY_ROUTES } from "./identity.ts";
import { MESSAGE_ROUTES } from "./messages.ts";
import { NODE_ROUTES } from "./node.ts";
import { PAYMENT_ROUTES } from "./payments.ts";
import { PIECE_ROUTES } from "./pieces.ts";
import { PRODUCTION_ROUTES } from "./production.ts";
import { PROOF_ROUTES } from "./proofs.ts";
import { RECALL_ROUTES } from "./recalls.ts";
import { RECORD_ROUTES } from "./records.ts";
import { SEARCH_ROUTES } from "./search.ts";
import { SERVICE_ROUTES } from "./service.ts";
import { TRADE_ROUTES } from "./trade.ts";
import { SUBMIT_ROUTES, TRANSACTION_ROUTES } from "./transactions.ts";
import { UNIT_ROUTES } from "./units.ts";

let document: unknown;

/** N-70: the route table. */
export const ROUTES: readonly Route[] = [
  ...IDENTITY_ROUTES,
  ...SUBMIT_ROUTES,
  ...TRANSACTION_ROUTES,
  ...BLOCK_ROUTES,
  ...PAYMENT_ROUTES,
  ...GOVERNANCE_ROUTES,
  ...RECORD_ROUTES,
  ...SEARCH_ROUTES,
  ...FILE_ROUTES,
  ...MESSAGE_ROUTES,
  ...DESIGN_ROUTES,
  ...TRADE_ROUTES,
  ...UNIT_ROUTES,
  ...PIECE_ROUTES,
  ...PRODUCTION_ROUTES,
  ...SERVICE_ROUTES,
  ...RECALL_ROUTES,
  ...DASHBOARD_ROUTES,
  ...NODE_ROUTES,
  ...PROOF_ROUTES,
  rawRoute(getOpenApi, () => {
    document ??= openApi(ROUTES);
    return { kind: "json", status: 200, json: document };
  }),
  route(listProblems, () => [...PROBLEMS.values()].map(entryOf)),
  route(getProblem, (_, { path: { code } }) => {
    const found = PROBLEMS.get(code);
    if (found === undefined) throw new Problem("PROBLEM_NOT_FOUND", code);
    return entryOf(found);
  }),
];

function entryOf({ code, title, advice }: ProblemEntry) {
  return { code, title, advice };
}
