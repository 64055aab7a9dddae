import { getFleetMaintenance, getUnitMaintenance, Problem } from "@touchmark/api";
import { publicUnits } from "@touchmark/state";
import { findFleetMaintenance, findUnitMaintenance } from "../../indexer/service/maintenance.ts";
import { currentIndex } from "../index-access.ts";
import { type Route, route } from "../router.ts";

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
