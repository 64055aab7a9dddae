import { getFleetMaintenance, getUnitMaintenance, Problem } from "@touchmark/api";
import { publicUnits } from "@touchmark/state";
import { type Route, route } from "../router.ts";
import { currentIndex } from "../search/index-access.ts";
import { findFleetMaintenance, findUnitMaintenance } from "../search/maintenance.ts";

export const SERVICE_ROUTES: readonly Route[] = [
  route(getUnitMaintenance, async (service, { path: { id } }) => {
    if (service.chain.view.get(publicUnits, id) === undefined) throw new Problem("RECORD_NOT_FOUND");
    return await findUnitMaintenance(await currentIndex(service), service.chain.view, id);
  }),
  route(getFleetMaintenance, async (service, { query: { owner }, viewer }) => {
    // Who owns a unit is private.
    viewer.requireSelf(owner);
    return await findFleetMaintenance(await currentIndex(service), service.chain.view, owner);
  }),
];
