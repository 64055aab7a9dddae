import { proposals } from "@touchmark/state";
import { get, jsonResponse } from "../declaration/endpoint.ts";
import {
  AS_OF_PROBLEMS,
  AS_OF_QUERY,
  PAGE_QUERY,
  pageOf,
  pageResponse,
  recordOf,
} from "../declaration/pages.ts";
import { idParameter } from "../declaration/parameters.ts";

export const listProposals = get("/v1/proposals", {
  visibility: "members",
  description: "Lists open and closed proposals, ordered by id.",
  query: PAGE_QUERY,
  response: pageResponse(pageOf(recordOf(proposals))),
});

export const getProposal = get("/v1/proposals/{id}", {
  visibility: "members",
  description: "Returns a proposal with its votes.",
  parameters: { id: idParameter("prop") },
  query: AS_OF_QUERY,
  response: jsonResponse("The proposal.", recordOf(proposals)),
  problems: ["RECORD_NOT_FOUND", ...AS_OF_PROBLEMS],
});
