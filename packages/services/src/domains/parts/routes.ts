import { getPartUsage, listParts } from "@touchmark/api";
import { partMappings, partSources } from "@touchmark/state";
import { currentIndex, presentOf } from "../../api/index-access.ts";
import { type Route, route } from "../../api/router.ts";
import { eventRange } from "../../indexer/event-range.ts";
import { supplierParts } from "../../indexer/mapped-parts.ts";
import { findRevisions } from "../production/stock.ts";
import { findParts } from "./search.ts";
import { UsageReport } from "./usage.ts";

export const PART_ROUTES: readonly Route[] = [
  route(listParts, async (service, { path: { id }, query, viewer }) => {
    viewer.requireSelf(id, (it) => it.reads.includes(partSources.name));
    const sql = await currentIndex(service);
    const range = await eventRange(sql, service.chain, query);
    return await findParts(sql, service.chain.view, id, { ...query, range });
  }),
  route(getPartUsage, async (service, { path: { id: company }, query: { part }, viewer }) => {
    viewer.requireSelf(company, () => true);
    const sql = await currentIndex(service);
    // A supplier's part stands for the company's own part that is mapped to it.
    const key = { owner: company, version: part };
    const mapped = service.chain.view.get(partMappings, key);
    const own = mapped && viewer.canSeeEntry(partMappings, key, mapped) ? mapped : part;
    const revisions = await findRevisions(sql, service.chain.view, own);
    const parts = revisions.flatMap((it) => [it, ...supplierParts(service.chain.view, viewer, it)]);
    return await new UsageReport({ ...presentOf(service), sql, viewer, company, part, parts }).read();
  }),
];
