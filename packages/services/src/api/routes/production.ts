import { listStock, traceLot } from "@touchmark/api";
import { batches, jobs, lots, units } from "@touchmark/state";
import { relatedLots, unitsOfLot } from "../../indexer/production/lot-trace.ts";
import { findStock } from "../../indexer/production/stock.ts";
import { describeLots, scopeOf, withCustomers } from "../../indexer/production/trading-partners.ts";
import { currentIndex } from "../index-access.ts";
import { type Route, route } from "../router.ts";

export const PRODUCTION_ROUTES: readonly Route[] = [
  route(listStock, async (service, { query: { owner, ...query }, viewer }) => {
    viewer.requireSelf(owner, (it) => it.reads.includes(lots.name));
    const page = await findStock(await currentIndex(service), owner, query);
    const state = service.chain.view;
    const items = page.items.flatMap((id) => {
      const record = state.get(lots, id);
      // The lot may have been sold since it was indexed.
      if (record === undefined || !viewer.canSeeEntry(lots, id, record)) return [];
      return [{ id, record, number: record.batch && state.get(batches, record.batch)?.number }];
    });
    return { items, next: page.next };
  }),
  route(traceLot, async (service, { path: { id }, query, viewer }) => {
    const sql = await currentIndex(service);
    const state = service.chain.view;
    const [reader, trace] = [
      { sql, state, viewer },
      { lot: id, scope: scopeOf(viewer, lots) },
    ];
    const page = await unitsOfLot(sql, trace, query, (unit) => {
      const record = state.get(units, unit);
      // A maker loses access to a unit with the sale, but must still be able to recall it.
      const isVisible = record && viewer.canSeeEntry(jobs, record.job, state.get(jobs, record.job));
      return isVisible ? { id: unit, record } : undefined;
    });
    const items = (await withCustomers(reader, page.items)).map(({ record, ...unit }) => {
      const { serial, maker, job, status, quality, isVerdictStated } = record;
      return { ...unit, serial, maker, job, status, quality, isVerdictStated };
    });
    const related = query.after === undefined ? await relatedLots(sql, trace) : [];
    return { lots: await describeLots(reader, related), items, next: page.next };
  }),
];
