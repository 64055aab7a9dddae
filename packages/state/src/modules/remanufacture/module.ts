/**
 * Remanufacture, core deposits and recycling (RM-8). See docs/spec/manufacturing/modules/remanufacture.md.
 */
import { digestSchema } from "@touchmark/core";
import { check, type Module, operation, requireDistinct, requireRole } from "@touchmark/engine";
import { materialQuantities, unitMaterials } from "../../records/remanufacture.ts";
import { unitId } from "../../records/units.ts";
import { recycled } from "../../shared/digital-thread/later-life-events.ts";
import { emitUnitEvent } from "../../shared/digital-thread/unit-writer.ts";
import { MARK_EVENTS } from "../../shared/warnings/events.ts";
import { addRecycledLot, lotRegistered } from "../production/materials/module.ts";
import { retire } from "../units/module.ts";
import { depositEnds, dispute, refund, returnCore, rule } from "./cores.ts";
import {
  grant,
  IN_HAND_CODES,
  recordCondition,
  refurbish,
  remanufacture,
  requireUnitInHand,
} from "./work.ts";

export const recycle = operation({
  name: "unit.recycle",
  number: 1403,
  fields: { unit: unitId, yields: materialQuantities, digest: digestSchema },
  who: "A supplier that owns and holds the unit",
  rights: { staff: ["integration"], session: "scoped", essential: false },
  staffCost: { counted: "The unit, as a write-off" },
  description:
    "Retire a LIVE unit that has no parts and is not flagged, pledged or offered, and register one lot of recycled material per yield. A yield cannot exceed the unit's own share of the material that its batch consumed. The lots name the unit and have no programme or certificates.",
  codes: [...IN_HAND_CODES, "UNIT_HAS_PARTS", "QUANTITY_ZERO", "YIELD_EXCEEDS_SHARE"],
  events: [recycled, lotRegistered, ...MARK_EVENTS, ...retire.events],
  objects: (fields) => [fields.unit],
  run(ctx, { unit: id, yields, digest }) {
    const unit = requireUnitInHand(ctx, id);
    requireRole(ctx, ctx.acting, "supplier");
    check(unit.children.length === 0, "UNIT_HAS_PARTS");
    requireDistinct(yields.map((it) => it.class));
    const shares = ctx.get(unitMaterials, id) ?? [];
    const lots = yields.map((it) => {
      const share = shares.find((own) => own.class === it.class && own.in === it.in)?.quantity ?? 0;
      check(it.quantity <= share, "YIELD_EXCEEDS_SHARE", { class: it.class, share });
      return addRecycledLot(ctx, id, it, digest);
    });
    recordCondition(ctx, id, "recycled");
    emitUnitEvent(ctx, recycled, { unit: id, by: ctx.acting, lots, digest });
    retire.run(ctx, { unit: id, how: "recycled" });
  },
});

export const remanufactureModule = {
  name: "remanufacture",
  operations: {
    "licence.grantRemanufacture": grant,
    "unit.remanufacture": remanufacture,
    "unit.refurbish": refurbish,
    "unit.recycle": recycle,
    "core.return": returnCore,
    "core.refund": refund,
    "core.dispute": dispute,
    "core.rule": rule,
  },
  timers: [depositEnds],
} as const satisfies Module;
