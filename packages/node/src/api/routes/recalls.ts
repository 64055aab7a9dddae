/** The routes that report on recalls and diversion from the index. */
import {
  diversionReport,
  recalledUnits,
  recallProgress,
  recallSteps,
  SEARCH_PAGE_MAX,
} from "@touchmark/client";
import type { Id } from "@touchmark/core";
import { recalls, units } from "@touchmark/state";
import { idParameter, integerParameter, optionalId, textParameter } from "../parameters.ts";
import { Problem } from "../problems.ts";
import { json, type Route, reply, route, visibilityOf } from "../router.ts";
import { currentIndex, INDEX_PROBLEMS } from "../search/index-access.ts";
import {
  findDiversions,
  findProgress,
  findRecalledUnits,
  LOCATION_CURSOR,
} from "../search/recall-reports.ts";
import { findSteps, type IndexedRecall } from "../search/recall-steps.ts";
import type { Service } from "../service.ts";

const AFTER = "The `next` value of the previous page.";

const limit = integerParameter(`Maximum number of items to return, from 1 to ${SEARCH_PAGE_MAX}.`, {
  min: 1,
  max: SEARCH_PAGE_MAX,
  defaultValue: 20,
});

const ABOUT_RECALL = {
  method: "GET",
  parameters: { id: idParameter("rcll") },
  problems: ["RECORD_NOT_FOUND", ...INDEX_PROBLEMS],
} as const;

function requireRecall({ chain }: Service, id: Id<"rcll">): IndexedRecall {
  const record = chain.view.get(recalls, id);
  if (record === undefined) throw new Problem("RECORD_NOT_FOUND");
  return { id, record };
}

export const RECALL_ROUTES: readonly Route[] = [
  route({
    ...ABOUT_RECALL,
    path: "/v1/recalls/{id}/steps",
    visibility: "members",
    description:
      "Lists up to 1,024 links that `recall.extend` would add, in order. Once there are none, it lists the parts that need `recall.updateAssemblies`. More pages may follow a short one.",
    query: { after: optionalId("unit", AFTER) },
    responses: { 200: json("The next steps.", recallSteps) },
    async handle(service, { path: { id }, query: { after } }) {
      const sql = await currentIndex(service);
      return reply(recallSteps, await findSteps(sql, service.chain.view, requireRecall(service, id), after));
    },
  }),
  route({
    ...ABOUT_RECALL,
    path: "/v1/recalls/{id}/units",
    visibility: visibilityOf(units),
    description:
      "Lists the units that a recall has reached, with their assemblies, holders and remedies. In members mode, the issuer sees every unit, others see those that they may read, and holders are shown only to a unit's readers.",
    query: { after: optionalId("unit", AFTER), limit },
    responses: { 200: json("A page of results.", recalledUnits) },
    async handle(service, { path: { id }, query, viewer }) {
      const sql = await currentIndex(service);
      const recall = requireRecall(service, id);
      return reply(recalledUnits, await findRecalledUnits(sql, service.chain.view, viewer, recall, query));
    },
  }),
  route({
    ...ABOUT_RECALL,
    path: "/v1/recalls/{id}/progress",
    visibility: "members",
    description:
      "Counts the units that a recall has reached, by remedy, and the links that are still missing.",
    responses: { 200: json("The counts.", recallProgress) },
    async handle(service, { path: { id } }) {
      const sql = await currentIndex(service);
      return reply(recallProgress, await findProgress(sql, service.chain.view, requireRecall(service, id)));
    },
  }),
  route({
    method: "GET",
    path: "/v1/diversions",
    visibility: visibilityOf(units),
    description:
      "Lists sales and scans outside the intended market of the units that a participant made or designed, newest first. It is advice only, because locations can be faked. In members mode, a participant can read only its own report. More pages may follow a short one.",
    query: { participant: idParameter("acct"), after: textParameter(AFTER, LOCATION_CURSOR), limit },
    responses: { 200: json("A page of results.", diversionReport) },
    problems: INDEX_PROBLEMS,
    async handle(service, { query: { participant, ...page }, viewer }) {
      if (!viewer.seesEverything && !viewer.is(participant)) throw viewer.denial();
      const sql = await currentIndex(service);
      return reply(diversionReport, await findDiversions(sql, service.chain.view, participant, page));
    },
  }),
];
