import { traceLot } from "@touchmark/api";
import type { Id } from "@touchmark/core";
import { jobs, lots, publicUnits, units } from "@touchmark/state";
import { derivedLots, unitsOfLot } from "../../indexer/production/lot-trace.ts";
import { currentIndex } from "../index-access.ts";
import { type Route, route } from "../router.ts";

export const PRODUCTION_ROUTES: readonly Route[] = [
  route(traceLot, async (service, { path: { id }, query, viewer }) => {
    const sql = await currentIndex(service);
    const { view } = service.chain;
    const isVisibleLot = (lot: Id<"lot">) => viewer.canSeeEntry(lots, lot, view.get(lots, lot));
    const { items, next } = await unitsOfLot(sql, id, query, (unit) => {
      const record = view.get(publicUnits, unit);
      if (record === undefined) return undefined;
      // A maker loses access to a unit with the sale, but must still be able to recall it.
      const isVisible =
        viewer.seesEverything ||
        viewer.canSeeEntry(jobs, record.job, view.get(jobs, record.job)) ||
        viewer.canSeeEntry(units, unit, view.get(units, unit));
      return isVisible ? { id: unit, record } : undefined;
    });
    const derived = query.after === undefined ? await derivedLots(sql, id, isVisibleLot) : [];
    return { lots: derived, items, next };
  }),
];
