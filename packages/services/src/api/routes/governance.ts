import { getProposal, listProposals, Problem } from "@touchmark/api";
import { proposals } from "@touchmark/state";
import { type Route, route } from "../router.ts";
import { recordAt } from "../state-queries.ts";
import { listRoute } from "./records.ts";

export const GOVERNANCE_ROUTES: readonly Route[] = [
  listRoute(listProposals, proposals),
  route(getProposal, async ({ chain }, { path: { id }, query }) => {
    const record = await recordAt(chain, proposals, id, query);
    if (record === undefined) throw new Problem("RECORD_NOT_FOUND");
    return { id, record };
  }),
];
