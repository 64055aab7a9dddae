import { sharesResponse } from "@touchmark/client";
import { fileRequests } from "@touchmark/state";
import { idParameter } from "../parameters.ts";
import { Problem } from "../problems.ts";
import { json, type Route, reply, route, visibilityOf } from "../router.ts";

/** N-195: a client knows only one node, so every node relays to the custodians. */
export const SHARE_ROUTES: readonly Route[] = [
  route({
    method: "GET",
    path: "/v1/requests/{id}/shares/{custodian}",
    visibility: visibilityOf(fileRequests),
    description:
      "Asks a custodian for its share of a file's key, encrypted to the request's recipient. The list is empty if the request has expired, or the custodian is offline, busy or behind.",
    parameters: { id: idParameter("freq"), custodian: idParameter("acct") },
    responses: { 200: json("The custodian's responses.", sharesResponse) },
    problems: ["RECORD_NOT_FOUND"],
    async handle({ chain: { view }, shares }, { path: { id, custodian }, viewer }) {
      const request = view.get(fileRequests, id);
      if (request === undefined || !viewer.canSeeEntry(fileRequests, id, request))
        throw new Problem("RECORD_NOT_FOUND");
      return reply(sharesResponse, { items: await shares.collect(id, custodian) });
    },
  }),
];
