/**
 * The two operations that record a job's output, which is units or a batch. Both kinds go through `recordProduction`,
 * which checks quota and mass (J-4).
 */
import { type Id, idSchema, integer, list, Quantity, trailing, tuple, variant } from "@touchmark/core";
import { type Context, check, operation, requireActing } from "@touchmark/engine";
import { designVersions, unitOfVersion } from "../../../records/designs.ts";
import { deviationReason } from "../../../records/deviations.ts";
import {
  JOB_UNITS_MAX,
  type Job,
  jobId,
  jobPassport,
  type LotQuantities,
  lotQuantities,
} from "../../../records/fabrication.ts";
import { orders } from "../../../records/orders.ts";
import { acknowledgedRecalls } from "../../../records/recalls.ts";
import { serialText } from "../../../records/units.ts";
import { made as unitMade } from "../../../shared/digital-thread/events.ts";
import { changeJob, declared, emitJobEvent } from "../../../shared/jobs/transitions.ts";
import { recordMaterialShares } from "../../../shared/stock/shares.ts";
import { PIECE_CODES } from "../../../shared/stock/stock.ts";
import { MARKED_LOT_CODES } from "../../../shared/warnings/usable-lots.ts";
import { CAPACITY_CODES } from "../../certification/programmes.ts";
import { jobEnded, unitsMade } from "../../trade/orders/hooks.ts";
import { ORDER_HOOK_EVENTS } from "../../trade/orders/lifecycle.ts";
import {
  addDeclaredJob,
  batchMade,
  IMPORT_CODES,
  makeBatch,
  planWithoutMachine,
  producedBatchFields,
  termsFields,
} from "./batches.ts";
import { recordCertifiedInputs } from "./certified-inputs.ts";
import { hasDeviatingUnits } from "./deviations.ts";
import { readReturnable, recordUnitInputs } from "./job-inputs.ts";
import { jobRequirement } from "./job-requirement.ts";
import { createUnit, type NewUnit, newUnit } from "./new-units.ts";
import {
  OUTPUT_CODES,
  type Output,
  PRODUCTION_CODES,
  PRODUCTION_EVENTS,
  recordProduction,
  recordStatedDeviation,
  requireActiveJob,
} from "./output.ts";
import { orderPlan, type Plan, reserveLots } from "./plans.ts";

const EVENTS = [...PRODUCTION_EVENTS, unitMade, batchMade, ...ORDER_HOOK_EVENTS] as const;

function makeUnits(
  ctx: Context,
  id: Id<"job">,
  job: Job,
  units: readonly NewUnit[],
  usage: Omit<Output, "quantity">,
): void {
  const { scrap, consumed } = usage;
  const version = ctx.require(designVersions, job.version);
  check(unitOfVersion(version) === "pcs", "WRONG_STATUS", { reason: "the part is not counted in pieces" });
  check(scrap <= JOB_UNITS_MAX, "QUANTITY_EXCEEDED", { max: JOB_UNITS_MAX });

  const inputs = readReturnable(ctx, consumed);
  const output = { ...usage, quantity: units.length };
  recordProduction(ctx, id, job, output);
  recordStatedDeviation(ctx, id, output);
  recordCertifiedInputs(ctx, job, { kind: "units", id }, output);
  recordUnitInputs(ctx, id, inputs, units.length, scrap);

  const hasDeviation = (version.part !== undefined && hasDeviatingUnits(ctx, id)) || undefined;
  const ids = units.map((unit) => createUnit(ctx, id, job, { ...unit, hasDeviation }));
  // J-7: a declaration need not name all its materials, so it states no shares.
  if (job.machine !== undefined) recordMaterialShares(ctx, job.version, { units: ids, scrap, consumed });

  if (job.type === "test") changeJob(ctx, id, { tested: [...job.tested, ...ids] });
  if (ids.length > 0) unitsMade(ctx, job.order, ids);
}

function inputsOf(consumed: LotQuantities, programme?: Id<"prog">): readonly Uint8Array[] {
  return [...consumed.map((it) => it.lot), ...(programme === undefined ? [] : [programme])];
}

export const produce = operation({
  name: "job.produce",
  number: 703,
  fields: {
    job: jobId,
    units: list(newUnit, 0, JOB_UNITS_MAX),
    scrap: integer(0, Quantity.max),
    consumed: lotQuantities,
    deviation: trailing(deviationReason),
    batch: trailing(tuple(producedBatchFields)),
  },
  who: "The job's maker or its machine",
  rights: { staff: ["production", "integration"], session: "daily", essential: false },
  staffCost: { counted: "Royalties and fees, deviations, and consumption beyond an approved bill" },
  description:
    "Create units in a running job whose required steps are done. A stock job can create a `batch` instead, which uses the capacity of its `programme`, if any. The maker must not have used the serial numbers or the batch number before. The material consumed, counting `scrap`, must be within the bill's bounds, unless a part has the reason for a `deviation`.",
  codes: [...OUTPUT_CODES, ...PRODUCTION_CODES, ...CAPACITY_CODES],
  events: EVENTS,
  by: ["key", "session", "delegation", "machine"],
  objects: ({ job, consumed, batch }) => [job, ...inputsOf(consumed, batch?.programme)],
  run(ctx, { job: id, units, batch, ...usage }) {
    const job = requireActiveJob(ctx, id);
    check(batch === undefined || units.length === 0, "WRONG_STATUS", {
      reason: "the output must be either units or a batch",
    });
    if (batch === undefined) makeUnits(ctx, id, job, units, usage);
    else makeBatch(ctx, id, job, { ...batch, ...usage });
  },
});

/** J-7: the terms of an order whose units need no machine's records. */
function declaredOrderPlan(ctx: Context, id: Id<"ordr">): Plan {
  const order = ctx.require(orders, id);
  // L-38: this comes first, so that only the maker learns anything about the order.
  requireActing(ctx, order.terms.maker);
  const reason = jobRequirement(ctx, order);
  check(reason === undefined, "JOB_REQUIRED", { reason: reason ?? "" });
  return orderPlan(ctx, id);
}

export const declare = operation({
  name: "job.declare",
  number: 2400,
  fields: {
    output: variant({
      units: [1, { order: idSchema("ordr"), serials: list(serialText, 1, JOB_UNITS_MAX) }],
      batch: [
        2,
        {
          ...termsFields,
          ...producedBatchFields,
          scrap: Quantity.schema,
          deviation: trailing(deviationReason),
        },
      ],
    }),
    consumed: lotQuantities,
    passport: jobPassport,
    acknowledged: acknowledgedRecalls,
  },
  who: "A maker, or a company that may make the part",
  rights: { staff: ["production", "integration"], session: "scoped", essential: false },
  staffCost: { counted: "Royalties and fees, deviations, and consumption beyond an approved bill" },
  description:
    "Create the units of a rate-card order, or a batch for stock, on your own word. The job is completed at once, and counts material, licence quota and royalties as `job.produce` does. Refused if the version, the licence or the order requires a machine's records.",
  codes: [
    ...IMPORT_CODES,
    ...PIECE_CODES,
    ...MARKED_LOT_CODES,
    ...CAPACITY_CODES,
    "MATERIAL_MISMATCH",
    "MASS_OUT_OF_BOUNDS",
    "DEVIATION_REFUSED",
  ],
  events: [declared, ...EVENTS],
  objects: ({ output, consumed }) =>
    output.kind === "units"
      ? [output.order, ...inputsOf(consumed)]
      : [output.version, ...inputsOf(consumed, output.programme)],
  run(ctx, { output, consumed, passport, acknowledged }) {
    const isBatch = output.kind === "batch";
    const quantity = isBatch ? output.quantity : Quantity.of(output.serials.length);
    const plan = isBatch ? planWithoutMachine(ctx, output, quantity) : declaredOrderPlan(ctx, output.order);
    reserveLots(ctx, plan, consumed, isBatch ? output.deviation : undefined);
    const { id, job } = addDeclaredJob(ctx, plan, { quantity, consumed, passport, acknowledged });

    if (isBatch) {
      makeBatch(ctx, id, job, { ...output, consumed });
      return;
    }

    const { order, serials } = output;
    emitJobEvent(ctx, declared, { job: id, maker: job.maker, order, version: job.version, units: quantity });
    const units = serials.map((serial) => ({ serial, fingerprints: [], bestBefore: undefined }));
    makeUnits(ctx, id, job, units, { scrap: 0, consumed });
    jobEnded(ctx, order, id);
  },
});
