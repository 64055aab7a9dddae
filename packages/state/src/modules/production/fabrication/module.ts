/**
 * The life cycle of a job (J-1, J-6), which records which machine made which goods, and from which material. The
 * package's README has the diagram. Output is recorded in output.ts, and a job ends in shared/jobs/transitions.ts.
 *
 * A job has one of three purposes, which decides how its royalties are paid:
 *
 * - For an order, the buyer's escrow pays them at settlement. Until then, the units cannot be sold.
 * - For stock, the maker funds a hold when the job opens. It pays them as the goods are made.
 * - A test pays none, and its units are scrapped when the job ends.
 *
 * The maker opens the job. Only the machine's own key can report the start and the process steps, so they are
 * the machine's statement. A job that the maker declares without a machine is complete at once, and has neither.
 *
 * These must stay true:
 *
 * - Opening a job reserves its material, its licence quota and, for stock, its royalties, so that no other job can use
 *   them. It also fixes the royalties and the kit fee, so a later price change does not affect it.
 * - An open job has one timer, at `dueBy`, and every way of ending it goes through `endJob`. That releases the unused
 *   reservations, which an abandoned job would otherwise keep for ever.
 * - A job is linked to its lots, its version and its machine when it opens. Without those links, a recall of a lot
 *   or a machine would not reach the job's output.
 */

import { addNanos, digestSchema, equalBytes, type Id, idSchema, Nanos, text } from "@touchmark/core";
import {
  type Context,
  check,
  countSchema,
  fromNow,
  HOLDING_CODES,
  includesId,
  isSameId,
  type Module,
  machines,
  openObject,
  operation,
  refuse,
  requireActing,
  requireWithin,
  timer,
} from "@touchmark/engine";
import { designVersions } from "../../../records/designs.ts";
import {
  type Job,
  jobId,
  jobPassport,
  jobQuantity,
  jobs,
  lotQuantities,
} from "../../../records/fabrication.ts";
import { kits } from "../../../records/kits.ts";
import { acknowledgedRecalls } from "../../../records/recalls.ts";
import { adjustJobCount, requireOwnMachine } from "../../../shared/jobs/machines.ts";
import {
  changeJob,
  END_EVENTS,
  emitJobEvent,
  endJob,
  isJobOpen,
  JOB_OVERDUE,
  opened,
  recallsAcknowledged,
  started,
  stepRecorded,
} from "../../../shared/jobs/transitions.ts";
import { RESERVE_QUOTA_CODES } from "../../../shared/licensing/quota.ts";
import { lotReserved, STOCK_CODES } from "../../../shared/stock/stock.ts";
import { markAdded } from "../../../shared/warnings/events.ts";
import { linkJob } from "../../../shared/warnings/links.ts";
import { acknowledgeMarks, MARKED_LOT_CODES } from "../../../shared/warnings/usable-lots.ts";
import { recordSettingsUse } from "../../designs/kits/module.ts";
import { jobEnded } from "../../trade/orders/hooks.ts";
import { ORDER_HOOK_EVENTS } from "../../trade/orders/lifecycle.ts";
import { amendJob } from "./amendment.ts";
import { importStock } from "./batches.ts";
import { convertPiece } from "./conversion.ts";
import { approveDeviation } from "./deviations.ts";
import { inspect, inspectBatch } from "./inspection.ts";
import { reportReservations } from "./job-inputs.ts";
import { decide, inspectLot, resolve } from "./lot-quality.ts";
import { recordJobStart } from "./periods.ts";
import {
  holdRoyalties,
  NEW_JOB,
  type Purpose,
  planOf,
  purposeSchema,
  requireJobSize,
  reserveLicence,
  reserveLots,
} from "./plans.ts";
import { declare, produce } from "./production.ts";
import { reverseBatch } from "./reversal.ts";
import { countLot, restoreLot } from "./stock-count.ts";

const open = operation({
  name: "job.open",
  number: 700,
  fields: {
    purpose: purposeSchema,
    machine: idSchema("mach"),
    lots: lotQuantities,
    quantity: jobQuantity,
    settingsDigest: digestSchema,
    dueBy: Nanos.schema,
    acknowledged: acknowledgedRecalls,
    passport: jobPassport,
  },
  who: "A maker",
  rights: { staff: ["production", "integration"], session: "daily", essential: false },
  staffCost: { counted: "A stock job's royalties and fees, and reservations beyond an approved bill" },
  description:
    "Open a job for an order, for stock or as a test on one of the maker's active fabricators. Material and licence quota are reserved. The lots must be of the design's materials, if it lists any, and `acknowledged` must list their open recalls. A stock job also holds its royalties and kit fees, and is refused if they exceed `maxPerUnit`.",
  codes: [
    ...STOCK_CODES,
    ...RESERVE_QUOTA_CODES,
    ...HOLDING_CODES,
    ...MARKED_LOT_CODES,
    "MACHINE_UNSUITABLE",
    "MATERIAL_MISMATCH",
    "KIT_MISMATCH",
    "TERMS_CHANGED",
  ],
  events: [opened, markAdded, lotReserved, ...ORDER_HOOK_EVENTS],
  objects: ({ purpose, machine, lots }) => [subjectOf(purpose), machine, ...lots.map((it) => it.lot)],
  run(ctx, { purpose, machine, lots, quantity, settingsDigest, dueBy, acknowledged, passport }) {
    const maker = ctx.acting;
    const equipment = requireOwnMachine(ctx, machine);
    check(equipment.status === "ACTIVE" && equipment.kind === "fabricator", "MACHINE_UNSUITABLE");
    requireWithin(ctx, dueBy, "deadlineMax");

    const job = ctx.newTrackedId("job");
    const plan = planOf(ctx, purpose, settingsDigest);
    if (plan.kit !== undefined) {
      const tested = ctx.require(kits, plan.kit);
      check(equalBytes(tested.settingsDigest, settingsDigest), "KIT_MISMATCH");
      check(tested.machineModel === equipment.model, "MACHINE_UNSUITABLE");
    }

    const { order, version, kit } = plan;
    const type = purpose.kind;
    const request = { maker, version, machine, order, test: type === "test" };
    requireJobSize(ctx, version, type, quantity);
    reserveLicence(ctx, plan, request, job, quantity);
    reserveLots(ctx, plan, lots);

    openObject(ctx, maker);
    adjustJobCount(ctx, machine, 1);
    recordSettingsUse(ctx, settingsDigest);
    ctx.setTimer(JOB_OVERDUE, dueBy, { job });

    const royaltyHold = purpose.kind === "stock" ? holdRoyalties(ctx, job, plan, quantity) : undefined;
    ctx.put(jobs, job, {
      ...NEW_JOB,
      maker,
      type,
      ...plan,
      machine,
      lots: lots.map((it) => ({ lot: it.lot, reserved: it.quantity })),
      quantity,
      made: 0,
      royaltyHold,
      settingsDigest,
      passport,
      openedAt: ctx.now,
      dueBy,
      status: "OPEN",
    });

    emitJobEvent(ctx, opened, {
      job,
      maker,
      type,
      order,
      version,
      kit,
      machine,
      quantity,
      settingsDigest,
      dueBy,
    });
    linkJob(ctx, job, acknowledged);
    reportReservations(ctx, job, lots);
  },
});

function subjectOf(purpose: Purpose): Uint8Array {
  return purpose.kind === "order" ? purpose.order : purpose.version;
}

function finishJob(ctx: Context, id: Id<"job">, { order }: Job, status: "COMPLETED" | "ABORTED"): void {
  endJob(ctx, id, status, jobEnded(ctx, order, id));
}

function requireOwnJob(ctx: Context, id: Id<"job">): Job {
  const job = ctx.require(jobs, id);
  requireActing(ctx, job.maker);
  check(isJobOpen(job), "WRONG_STATUS", { reason: "the job has ended" });
  return job;
}

const overdue = timer({
  ...JOB_OVERDUE,
  number: 700,
  description:
    "End a job at its deadline. It is completed if all units were made and aborted otherwise. Unused reservations are released and test units are scrapped.",
  events: END_EVENTS,
  run(ctx, { job: id }) {
    const job = ctx.require(jobs, id);
    finishJob(ctx, id, job, job.made === job.quantity ? "COMPLETED" : "ABORTED");
  },
  postpone(ctx, { job: id }, by) {
    const job = ctx.require(jobs, id);
    const dueBy = addNanos(job.dueBy, by);
    ctx.put(jobs, id, { ...job, dueBy });
    return dueBy;
  },
  refund: (ctx, { job }) => finishJob(ctx, job, ctx.require(jobs, job), "ABORTED"),
});

const close = operation({
  name: "job.close",
  number: 705,
  fields: { job: jobId },
  who: "The job's maker",
  rights: { staff: ["production", "integration"], session: "daily", essential: false },
  staffCost: { counted: "The effects on parts that are installed in its test units" },
  description:
    "Complete a running job that has made at least one unit. Unused reservations are released and test units are scrapped.",
  events: END_EVENTS,
  objects: (fields) => [fields.job],
  run(ctx, { job: id }) {
    const job = requireOwnJob(ctx, id);
    check(job.made > 0, "WRONG_STATUS", { reason: "the job has made no units, so finish or cancel it" });
    finishJob(ctx, id, job, "COMPLETED");
  },
});

const abort = operation({
  name: "job.abort",
  number: 706,
  fields: { job: jobId },
  who: "The job's maker",
  rights: { staff: ["production", "integration"], session: "scoped", essential: true },
  staffCost: { counted: "The effects on parts that are installed in its test units" },
  description:
    "Abort an open or running job. Units already made remain, except test units, which are scrapped. Unused reservations are released.",
  events: END_EVENTS,
  alwaysAllowed: true,
  objects: (fields) => [fields.job],
  run(ctx, { job: id }) {
    finishJob(ctx, id, requireOwnJob(ctx, id), "ABORTED");
  },
});

const acknowledgeRecalls = operation({
  name: "job.acknowledgeRecalls",
  number: 710,
  fields: { job: jobId, marks: countSchema },
  who: "The job's maker",
  rights: { staff: ["production", "quality", "integration"], session: "scoped", essential: false },
  staffCost: { none: "The goods count when the job consumes them" },
  description:
    "Let an open or running job consume its lots despite their recalls. `marks` is the number of marks that the lots have ever had. The job's units are recalled all the same. A block cannot be acknowledged.",
  codes: ["LOT_RECALLED"],
  events: [recallsAcknowledged],
  objects: (fields) => [fields.job],
  run(ctx, { job, marks }) {
    requireOwnJob(ctx, job);
    acknowledgeMarks(ctx, job, marks);
    emitJobEvent(ctx, recallsAcknowledged, { job, marks });
  },
});

// Running a job. Only the machine's own key can report the start and the process steps (J-3).

type MachineJob = Job & { readonly machine: Id<"mach"> };

/** Requires a job in the given status that runs on the machine whose key signed the transaction. */
function requireMachineJob(ctx: Context, id: Id<"job">, status: Job["status"]): MachineJob {
  const job = ctx.require(jobs, id);
  const { machine } = job;
  if (machine === undefined || !isSameId(machine, ctx.machine)) return refuse("NOT_YOURS");
  check(job.status === status, "WRONG_STATUS", { expected: status });
  check(ctx.now <= job.dueBy, "DEADLINE_PASSED");
  return { ...job, machine };
}

const start = operation({
  name: "job.start",
  number: 701,
  fields: { job: jobId, content: digestSchema },
  who: "The job's machine",
  rights: { staff: [], session: "never", essential: false },
  description:
    "Start an open job before its deadline. `content` is the digest of the machine's input file, which must be the version's content or one of its other registered formats.",
  codes: ["CONTENT_MISMATCH"],
  events: [started],
  by: ["machine"],
  objects: (fields) => [fields.job],
  run(ctx, { job: id, content }) {
    const { version, machine } = requireMachineJob(ctx, id, "OPEN");
    const { contentDigest, representations, part } = ctx.require(designVersions, version);
    const matchesVersion = includesId([contentDigest, ...representations], content);
    // A part has no file.
    check(matchesVersion || part !== undefined, "CONTENT_MISMATCH");
    changeJob(ctx, id, { status: "RUNNING", region: ctx.require(machines, machine).region });
    recordJobStart(ctx, id);
    emitJobEvent(ctx, started, { job: id, machine, content });
  },
});

const step = operation({
  name: "job.step",
  number: 702,
  fields: {
    job: jobId,
    step: text(1, 32),
    paramsDigest: digestSchema,
    telemetryRoot: digestSchema,
    from: Nanos.schema,
    to: Nanos.schema,
  },
  who: "The job's machine",
  rights: { staff: [], session: "never", essential: false },
  description:
    "Record a process step of a running job, with digests of its parameters and telemetry. The end time `to` must not be in the future, allowing for clock skew.",
  events: [stepRecorded],
  by: ["machine"],
  objects: (fields) => [fields.job],
  run(ctx, { job: id, step: name, paramsDigest, telemetryRoot, from, to }) {
    const { version, machine, stepsDone } = requireMachineJob(ctx, id, "RUNNING");
    const isValidPeriod = from <= to && to <= fromNow(ctx, "skew");
    check(isValidPeriod, "DEADLINE_OUT_OF_BOUNDS", {
      reason: "the period is reversed or outside its limits",
    });
    const { requiredSteps } = ctx.require(designVersions, version);
    if (requiredSteps.includes(name) && !stepsDone.includes(name)) {
      changeJob(ctx, id, { stepsDone: [...stepsDone, name] });
    }
    emitJobEvent(ctx, stepRecorded, { job: id, machine, step: name, paramsDigest, telemetryRoot, from, to });
  },
});

export const fabricationModule = {
  name: "fabrication",
  operations: {
    "job.open": open,
    "job.start": start,
    "job.step": step,
    "job.produce": produce,
    "job.declare": declare,
    "piece.convert": convertPiece,
    "batch.reverse": reverseBatch,
    "lot.import": importStock,
    "lot.restore": restoreLot,
    "lot.count": countLot,
    "batch.inspect": inspectBatch,
    "lot.inspect": inspectLot,
    "lot.decide": decide,
    "lot.resolve": resolve,
    "job.inspect": inspect,
    "job.acknowledgeRecalls": acknowledgeRecalls,
    "job.amend": amendJob,
    "part.approveDeviation": approveDeviation,
    "job.close": close,
    "job.abort": abort,
  },
  timers: [overdue],
} as const satisfies Module;
