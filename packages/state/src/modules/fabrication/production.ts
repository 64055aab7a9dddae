/**
 * Running a job. Only the machine's own key can report the start and the process steps (J-3). `job.produce`
 * is the only operation that creates units (J-4). It consumes the job's reserved material and licence quota.
 */

import {
  addNanos,
  bytesToKey,
  digestSchema,
  equalBytes,
  type Id,
  integer,
  list,
  Nanos,
  optional,
  Quantity,
  text,
  tuple,
  type ValueOf,
} from "@touchmark/core";
import { EMPTY_THREAD } from "../../engine/digital-thread.ts";
import { type Context, operation } from "../../engine/module.ts";
import { check, refuse } from "../../engine/refusal.ts";
import { designVersions, type Version } from "../../records/designs.ts";
import {
  JOB_UNITS_MAX,
  type Job,
  jobId,
  jobs,
  type LotQuantities,
  lotQuantities,
} from "../../records/fabrication.ts";
import { lots as lotSpace } from "../../records/materials.ts";
import { orders } from "../../records/orders.ts";
import { FINGERPRINTS_MAX, serialText, type Unit, unitSerials } from "../../records/units.ts";
import { royaltiesPaid, royaltiesWithheld } from "../designs/events.ts";
import { produced, started, stepRecorded } from "../job-lifecycle/events.ts";
import { changeJob, emitJobEvent, payDues } from "../job-lifecycle/transitions.ts";
import { feePaid } from "../kits/fees.ts";
import { USE_QUOTA_CODES, useQuota } from "../licences/quota.ts";
import { consumeLot, stockConsumed as lotConsumed, STOCK_CODES } from "../materials/stock.ts";
import { ORDER_HOOK_EVENTS } from "../orders/events.ts";
import { unitsMade } from "../orders/hooks.ts";
import { addUnit, emitUnitEvent } from "../unit-lifecycle/digital-thread.ts";
import { made as unitMade } from "../unit-lifecycle/unit-events.ts";

/** Requires a job in the given status that runs on the machine whose key signed the transaction. */
function requireMachineJob(ctx: Context, id: Id<"job">, status: Job["status"]): Job {
  const job = ctx.require(jobs, id);
  check(ctx.machine !== undefined && equalBytes(job.machine, ctx.machine), "NOT_YOURS");
  check(job.status === status, "WRONG_STATUS");
  check(ctx.now <= job.dueBy, "DEADLINE_PASSED");
  return job;
}

export const start = operation({
  name: "job.start",
  number: 701,
  fields: { job: jobId, content: digestSchema },
  who: "The job's machine",
  guard:
    "Start an open job before its deadline. The reported content must be the version's content or one of its representations.",
  codes: ["CONTENT_MISMATCH"],
  events: [started],
  by: ["machine"],
  objects: (fields) => [fields.job],
  since: 1,
  run(ctx, { job: id, content }) {
    const { version, machine } = requireMachineJob(ctx, id, "OPEN");
    const { contentDigest, representations } = ctx.require(designVersions, version);
    const matchesVersion = [contentDigest, ...representations].some((it) => equalBytes(it, content));
    check(matchesVersion, "CONTENT_MISMATCH");
    changeJob(ctx, id, { status: "RUNNING" });
    emitJobEvent(ctx, started, { job: id, machine, content });
  },
});

export const step = operation({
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
  guard:
    "Record a process step of a running job with digests of its parameters and telemetry. The end time must not be in the future, allowing for clock skew.",
  events: [stepRecorded],
  by: ["machine"],
  objects: (fields) => [fields.job],
  since: 1,
  run(ctx, { job: id, step: name, paramsDigest, telemetryRoot, from, to }) {
    const { version, machine, stepsDone } = requireMachineJob(ctx, id, "RUNNING");
    const isValidPeriod = from <= to && to <= addNanos(ctx.now, ctx.parameter("skew"));
    check(isValidPeriod, "DEADLINE_OUT_OF_BOUNDS");
    const { requiredSteps } = ctx.require(designVersions, version);
    if (requiredSteps.includes(name) && !stepsDone.includes(name))
      changeJob(ctx, id, { stepsDone: [...stepsDone, name] });
    emitJobEvent(ctx, stepRecorded, { job: id, machine, step: name, paramsDigest, telemetryRoot, from, to });
  },
});

const newUnit = tuple({
  serial: serialText,
  fingerprints: list(digestSchema, 0, FINGERPRINTS_MAX),
  bestBefore: optional(Nanos.schema),
});
type NewUnit = ValueOf<typeof newUnit>;

export const produce = operation({
  name: "job.produce",
  number: 703,
  fields: {
    job: jobId,
    units: list(newUnit, 0, JOB_UNITS_MAX),
    scrap: integer(0, JOB_UNITS_MAX),
    consumed: lotQuantities,
  },
  who: "The job's maker or its machine",
  guard:
    "Create units in a running job whose required steps are done. Serials must be new for the maker. Material consumed per unit and scrap piece must be within the design's bounds.",
  codes: [...new Set([...STOCK_CODES, ...USE_QUOTA_CODES]), "STEPS_MISSING", "MASS_OUT_OF_BOUNDS"],
  events: [produced, unitMade, lotConsumed, royaltiesPaid, royaltiesWithheld, feePaid, ...ORDER_HOOK_EVENTS],
  by: ["key", "session", "delegation", "machine"],
  objects: ({ job, consumed }) => [job, ...consumed.map((it) => it.lot)],
  since: 1,
  run(ctx, { job: id, units, scrap, consumed }) {
    const job = requireActiveJob(ctx, id);
    const { licence, type } = job;
    const count = units.length;
    if (count + scrap === 0) refuse("QUANTITY_ZERO");
    if (job.made + count > job.qty) refuse("QUANTITY_EXCEEDED", { open: job.qty - job.made, count });
    const version = ctx.require(designVersions, job.version);
    check(
      version.requiredSteps.every((it) => job.stepsDone.includes(it)),
      "STEPS_MISSING",
    );
    checkMass(ctx, version, consumed, count + scrap);
    if (licence !== undefined)
      useQuota(ctx, licence, { made: count, scrapped: scrap, test: type === "test" });
    changeJob(ctx, id, {
      lots: consume(ctx, job, consumed),
      made: job.made + count,
      scrapped: job.scrapped + scrap,
    });
    emitJobEvent(ctx, produced, { job: id, units: count, scrap, consumed });
    if (type === "stock") payDues(ctx, job, job.royaltyHold, count);
    const ids = units.map((unit) => createUnit(ctx, id, job, unit));
    if (type === "test") changeJob(ctx, id, { tested: [...job.tested, ...ids] });
    if (count > 0) unitsMade(ctx, job.order, ids);
  },
});

function requireActiveJob(ctx: Context, id: Id<"job">): Job {
  const job = ctx.require(jobs, id);
  check(equalBytes(job.maker, ctx.acting), "NOT_YOURS");
  check(ctx.machine === undefined || equalBytes(job.machine, ctx.machine), "NOT_YOURS");
  check(job.status === "RUNNING", "WRONG_STATUS");
  check(ctx.now <= job.dueBy, "DEADLINE_PASSED");
  return job;
}

/** Requires the consumption of each material class to be within the design's per-piece bounds. */
function checkMass(ctx: Context, { materials }: Version, consumed: LotQuantities, pieces: number): void {
  const consumedLots = consumed.map(({ lot, quantity }) => ({ ...ctx.require(lotSpace, lot), quantity }));
  for (const { class: name, unit, min, max } of materials) {
    const matching = consumedLots.filter((it) => it.class === name && it.unit === unit);
    const sum = matching.reduce((total, it) => total + BigInt(it.quantity), 0n);
    const isWithin = sum >= BigInt(min) * BigInt(pieces) && sum <= BigInt(max) * BigInt(pieces);
    check(isWithin, "MASS_OUT_OF_BOUNDS", { class: name, sum });
  }
}

/** Consumes only this job's reservations. Returns what remains reserved. */
function consume(ctx: Context, { lots }: Job, consumed: LotQuantities): Job["lots"] {
  const left = new Map(lots.map(({ lot, reserved }) => [bytesToKey(lot), reserved]));
  for (const { lot, quantity } of consumed) {
    const reserved = left.get(bytesToKey(lot)) ?? 0;
    if (quantity > reserved) refuse("QUANTITY_EXCEEDED", { reserved, quantity });
    consumeLot(ctx, { lot, quantity });
    left.set(bytesToKey(lot), Quantity.of(reserved - quantity));
  }
  return lots.map(({ lot, reserved }) => ({ lot, reserved: left.get(bytesToKey(lot)) ?? reserved }));
}

const INITIAL_UNIT_STATE: Readonly<Record<Job["type"], Pick<Unit, "royalty" | "status">>> = {
  order: { royalty: "DUE", status: "MADE" },
  stock: { royalty: "PAID", status: "LIVE" },
  test: { royalty: "VOID", status: "MADE" },
};

function createUnit(ctx: Context, id: Id<"job">, job: Job, { serial, ...submitted }: NewUnit): Id<"unit"> {
  const { maker, order, version, kit } = job;
  check(ctx.get(unitSerials, { maker, serial }) === undefined, "DUPLICATE", { serial });
  const unit = ctx.newId("unit");
  ctx.put(unitSerials, { maker, serial }, unit);
  addUnit(ctx, unit, {
    job: id,
    order,
    version,
    kit,
    maker,
    serial,
    ...submitted,
    owner: maker,
    custodian: maker,
    quality: "NONE",
    concession: undefined,
    parent: undefined,
    slot: undefined,
    children: [],
    height: 0,
    market: order === undefined ? "" : ctx.require(orders, order).terms.market,
    flag: "none",
    lien: undefined,
    offer: undefined,
    ...EMPTY_THREAD,
    ...INITIAL_UNIT_STATE[job.type],
  });
  emitUnitEvent(ctx, unitMade, { unit, job: id, order, version, maker, serial });
  return unit;
}
