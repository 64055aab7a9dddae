import { getProposal, listProposals, Problem } from "@touchmark/api";
import { proposals } from "@touchmark/state";
import { listRoute } from "../../api/list-route.ts";
import { type Route, route } from "../../api/router.ts";
import { recordAt } from "../../api/state-queries.ts";

export const GOVERNANCE_ROUTES: readonly Route[] = [
  listRoute(listProposals, proposals),
  route(getProposal, async ({ chain }, { path: { id }, query }) => {
    const record = await recordAt(chain, proposals, id, query);
    if (record === undefined) throw new Problem("RECORD_NOT_FOUND");
    return { id, record };
  }),
];
