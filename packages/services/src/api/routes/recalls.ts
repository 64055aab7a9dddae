import {
  getRecallProgress,
  getRecallSteps,
  listDiversions,
  listRecalledUnits,
  Problem,
} from "@touchmark/api";
import type { Id } from "@touchmark/core";
import { recalls } from "@touchmark/state";
import type { IndexedRecall } from "../../indexer/recalls/links.ts";
import { findDiversions, findProgress, findRecalledUnits } from "../../indexer/recalls/reports.ts";
import { findSteps } from "../../indexer/recalls/steps.ts";
import { currentIndex } from "../index-access.ts";
import { type Route, route } from "../router.ts";
import type { Service } from "../service.ts";

function requireRecall({ chain }: Service, id: Id<"rcll">): IndexedRecall {
  const record = chain.view.get(recalls, id);
  if (record === undefined) throw new Problem("RECORD_NOT_FOUND");
  return { id, record };
}

export const RECALL_ROUTES: readonly Route[] = [
  route(getRecallSteps, async (service, { path: { id }, query: { after } }) => {
    const sql = await currentIndex(service);
    return await findSteps(sql, service.chain.view, requireRecall(service, id), after);
  }),
  route(listRecalledUnits, async (service, { path: { id }, query, viewer }) => {
    const sql = await currentIndex(service);
    const recall = requireRecall(service, id);
    return await findRecalledUnits(sql, service.chain.view, viewer, recall, query);
  }),
  route(getRecallProgress, async (service, { path: { id }, query: { after } }) => {
    const sql = await currentIndex(service);
    return await findProgress(sql, service.chain.view, requireRecall(service, id), after);
  }),
  route(listDiversions, async (service, { query: { participant, ...page }, viewer }) => {
    viewer.requireSelf(participant);
    const sql = await currentIndex(service);
    return await findDiversions(sql, service.chain.view, participant, page);
  }),
];
