import { Quantity } from "@touchmark/core";
import { recycle } from "../../../src/modules/remanufacture/module.ts";
import { coreDeposits, unitMaterials } from "../../../src/records/remanufacture.ts";
import { timerName, type WalkDomain } from "../../walk/domain.ts";
import { disputeCheck } from "../../walk/hostile/disputes.ts";
import { withAlteredReads, withOperation } from "../../walk/planted-faults/planting.ts";
import { remanufactureViolations } from "./invariants.ts";
import { remanufactureActions } from "./walk-actions.ts";

export const remanufactureWalk: WalkDomain = {
  name: "remanufacture",
  violations: remanufactureViolations,
  *openEntities(store) {
    for (const [, { buyer, until }] of store.all(coreDeposits)) if (until !== undefined) yield buyer;
  },
  *dependents(store) {
    for (const [, { seller, until }] of store.all(coreDeposits)) if (until !== undefined) yield seller;
  },
  *timers(store) {
    for (const [id, { until }] of store.all(coreDeposits))
      if (until !== undefined) yield timerName("core.depositEnds", until, id);
  },
  productActions: [remanufactureActions],
  disputes: disputeCheck(coreDeposits, (it) => it.dispute?.arbiter),
  directTests: {
    "remanufacture-share": { story: "core-remanufactured.story" },
  },
  plantedFaults: [
    // RM-7: a unit can be recycled into more material than its share.
    [
      "remanufacture-share",
      withOperation(recycle, (ctx, fields) => {
        recycle.run(
          withAlteredReads(ctx, unitMaterials, (shares) =>
            shares.map((it) => ({ ...it, quantity: Quantity.of(Number.MAX_SAFE_INTEGER) })),
          ),
          fields,
        );
      }),
    ],
  ],
};
