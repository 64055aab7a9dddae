import { getFleetMaintenance, getUnitMaintenance, Problem } from "@touchmark/api";
import { type InstalledPart, unitDetails, units } from "@touchmark/state";
import { currentIndex } from "../../api/index-access.ts";
import { type Route, route } from "../../api/router.ts";
import { findFleetMaintenance, findUnitMaintenance } from "./maintenance.ts";

export const SERVICE_ROUTES: readonly Route[] = [
  route(getUnitMaintenance, async (service, { path: { id }, viewer }) => {
    const { view } = service.chain;
    const unit = view.get(units, id);
    if (unit === undefined) throw new Problem("RECORD_NOT_FOUND");
    if (!viewer.canSeeEntry(unitDetails, id, undefined)) throw viewer.denial();
    const isHolder = viewer.canSeeEntry(units, id, unit);
    // U-24: a label leads neither to a hidden part nor to the assembly.
    const canSee = (part: InstalledPart) =>
      viewer.canSeeEntry(units, part.unit, view.get(units, part.unit)) ||
      (part.isShown && viewer.canSeeEntry(unitDetails, part.unit, undefined));
    const sql = await currentIndex(service);
    const found = await findUnitMaintenance(sql, view, id, canSee);
    if (isHolder || unit.parent === undefined) return found;
    return { ...found, items: found.items.map((it) => ({ ...it, assembly: undefined })) };
  }),
  route(getFleetMaintenance, async (service, { query: { owner }, viewer }) => {
    // Who owns a unit is private.
    viewer.requireSelf(owner, (it) => it.reads.includes(units.name));
    const sql = await currentIndex(service);
    return await findFleetMaintenance(sql, service.chain.view, owner);
  }),
];
