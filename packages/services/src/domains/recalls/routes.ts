import {
  getRecallProgress,
  listDiversions,
  listRecalledLots,
  listRecalledSales,
  listRecalledUnits,
  listRefundRequests,
  listWarnings,
  Problem,
} from "@touchmark/api";
import type { Id } from "@touchmark/core";
import { lots, recalls, units } from "@touchmark/state";
import type { Viewer } from "../../access/viewer.ts";
import { currentIndex, presentOf } from "../../api/index-access.ts";
import { type Route, route } from "../../api/router.ts";
import type { Service } from "../../api/service.ts";
import type { Reader } from "../../indexer/trading-partners.ts";
import {
  findDiversions,
  findProgress,
  findRecalledLots,
  findRecalledSales,
  findRecalledUnits,
  findRefundRequests,
} from "./reports.ts";
import { findWarnings } from "./warnings.ts";

async function requireReader(service: Service, viewer: Viewer, recall: Id<"rcll">): Promise<Reader> {
  const sql = await currentIndex(service);
  const state = service.chain.view;
  if (state.get(recalls, recall) === undefined) throw new Problem("RECORD_NOT_FOUND");
  return { sql, state, viewer };
}

export const RECALL_ROUTES: readonly Route[] = [
  route(listWarnings, ({ chain }, { query }) => ({
    items: findWarnings(chain.view, query.records.split(",")),
  })),
  route(listRecalledLots, async (service, { path: { id }, query, viewer }) =>
    findRecalledLots(await requireReader(service, viewer, id), id, query),
  ),
  route(listRecalledSales, async (service, { path: { id }, query: { seller, ...range }, viewer }) => {
    viewer.requireSelf(seller, (it) => it.reads.includes(lots.name));
    const reader = await requireReader(service, viewer, id);
    return await findRecalledSales(reader, id, seller, range);
  }),
  route(listRecalledUnits, async (service, { path: { id }, query, viewer }) =>
    findRecalledUnits(await requireReader(service, viewer, id), id, query),
  ),
  route(listRefundRequests, async (service, { path: { id }, query, viewer }) =>
    findRefundRequests(await requireReader(service, viewer, id), id, query, presentOf(service).now),
  ),
  route(getRecallProgress, async (service, { path: { id }, query, viewer }) =>
    findProgress(await requireReader(service, viewer, id), id, query.after),
  ),
  route(listDiversions, async (service, { query: { participant, ...page }, viewer }) => {
    viewer.requireSelf(participant, (it) => it.reads.includes(units.name));
    const sql = await currentIndex(service);
    return await findDiversions(sql, service.chain.view, participant, page);
  }),
];
