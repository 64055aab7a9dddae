/**
 * Units come into the world here, and nowhere else (J-4): each with a serial that its maker never used, out of material
 * that was reserved for the job and is gone with it, and of a licence that has one unit less.
 */
import {
  bytesToKey,
  digestSchema,
  equalBytes,
  type Id,
  integer,
  list,
  Nanos,
  optional,
  Quantity,
  tuple,
  type ValueOf,
} from "@touchmark/core";
import { type Context, operation } from "../../engine/module.ts";
import { check, refuse } from "../../engine/refusal.ts";
import { EMPTY_THREAD } from "../../engine/thread.ts";
import { royaltiesPaid, royaltiesWithheld } from "../designs/events.ts";
import { designVersions, type Version } from "../designs/records.ts";
import { feePaid } from "../kits/events.ts";
import { USE_QUOTA_CODES, useQuota } from "../licences/quota.ts";
import { consumed as lotConsumed } from "../materials/events.ts";
import { lotId, lots as lotSpace } from "../materials/records.ts";
import { consumeLot, STOCK_CODES } from "../materials/stock.ts";
import { PROGRESS_EVENTS } from "../orders/events.ts";
import { unitsMade } from "../orders/progress.ts";
import { orders } from "../orders/records.ts";
import { made as unitMade } from "../units/events.ts";
import { FINGERPRINTS_MAX, serialText, type Unit, unitSerials } from "../units/records.ts";
import { addUnit, extendThread } from "../units/thread.ts";
import { payDues } from "./dues.ts";
import { produced } from "./events.ts";
import { JOB_LOTS_MAX, JOB_UNITS_MAX, type Job, jobId, jobs } from "./records.ts";
import { changeJob, tellJob } from "./thread.ts";

const newUnit = tuple({
  serial: serialText,
  fingerprints: list(digestSchema, 0, FINGERPRINTS_MAX),
  bestBefore: optional(Nanos.schema),
});
type NewUnit = ValueOf<typeof newUnit>;
const consumption = list(tuple({ lot: lotId, quantity: Quantity.schema }), 0, JOB_LOTS_MAX);
type Consumption = ValueOf<typeof consumption>;

export const produce = operation({
  name: "job.produce",
  number: 703,
  fields: {
    job: jobId,
    units: list(newUnit, 0, JOB_UNITS_MAX),
    scrap: integer(0, JOB_UNITS_MAX),
    consumed: consumption,
  },
  who: "its maker or its machine",
  guard:
    "RUNNING, now ≤ dueBy; the required steps done; units or scrap, together with what was made ≤ qty; serials the maker's first; of each class of material between min and max for each unit and each piece of scrap, out of what the job has reserved; scrap beyond scrapLeft uses quota → units MADE, DUE; for stock LIVE, PAID; of a test MADE, VOID",
  codes: [...new Set([...STOCK_CODES, ...USE_QUOTA_CODES]), "STEPS_MISSING", "MASS_OUT_OF_BOUNDS"],
  events: [produced, unitMade, lotConsumed, royaltiesPaid, royaltiesWithheld, feePaid, ...PROGRESS_EVENTS],
  by: ["key", "session", "delegation", "machine"],
  objects: ({ job, consumed }) => [job, ...consumed.map((it) => it.lot)],
  since: 1,
  run(ctx, { job: id, units, scrap, consumed }) {
    const job = needRunning(ctx, id);
    const { licence, type } = job;
    const count = units.length;
    if (count + scrap === 0) refuse("QUANTITY_ZERO");
    if (job.made + count > job.qty) refuse("QUANTITY_EXCEEDED", { open: job.qty - job.made, count });
    const version = ctx.need(designVersions, job.version);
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
    tellJob(ctx, produced, { job: id, units: count, scrap, consumed });
    if (type === "stock") payDues(ctx, job, job.royaltyHold, count);
    const ids = units.map((unit) => addMade(ctx, id, job, unit));
    if (type === "test") changeJob(ctx, id, { tested: [...job.tested, ...ids] });
    if (count > 0) unitsMade(ctx, job.order, ids);
  },
});

function needRunning(ctx: Context, id: Id<"job">): Job {
  const job = ctx.need(jobs, id);
  check(equalBytes(job.maker, ctx.acting), "NOT_YOURS");
  check(ctx.machine === undefined || equalBytes(job.machine, ctx.machine), "NOT_YOURS");
  check(job.status === "RUNNING", "WRONG_STATUS");
  check(ctx.now <= job.dueBy, "DEADLINE_PASSED");
  return job;
}

/** Of each class, no less than so many pieces must have taken, and no more than they can have. */
function checkMass(ctx: Context, { materials }: Version, consumed: Consumption, pieces: number): void {
  const taken = consumed.map(({ lot, quantity }) => ({ ...ctx.need(lotSpace, lot), quantity }));
  for (const { class: name, unit, min, max } of materials) {
    const those = taken.filter((it) => it.class === name && it.unit === unit);
    const sum = those.reduce((total, it) => total + BigInt(it.quantity), 0n);
    const isWithin = sum >= BigInt(min) * BigInt(pieces) && sum <= BigInt(max) * BigInt(pieces);
    check(isWithin, "MASS_OUT_OF_BOUNDS", { class: name, sum });
  }
}

/** Only of what this job has reserved: another job's is not its own to take. */
function consume(ctx: Context, { lots }: Job, consumed: Consumption): Job["lots"] {
  const left = new Map(lots.map(({ lot, reserved }) => [bytesToKey(lot), reserved]));
  for (const { lot, quantity } of consumed) {
    const reserved = left.get(bytesToKey(lot)) ?? 0;
    if (quantity > reserved) refuse("QUANTITY_EXCEEDED", { reserved, quantity });
    consumeLot(ctx, { lot, quantity });
    left.set(bytesToKey(lot), Quantity.of(reserved - quantity));
  }
  return lots.map(({ lot, reserved }) => ({ lot, reserved: left.get(bytesToKey(lot)) ?? reserved }));
}

const BORN: Readonly<Record<Job["type"], Pick<Unit, "royalty" | "status">>> = {
  order: { royalty: "DUE", status: "MADE" },
  stock: { royalty: "PAID", status: "LIVE" },
  test: { royalty: "VOID", status: "MADE" },
};

function addMade(ctx: Context, id: Id<"job">, job: Job, { serial, ...given }: NewUnit): Id<"unit"> {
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
    ...given,
    owner: maker,
    custodian: maker,
    quality: "NONE",
    concession: undefined,
    parent: undefined,
    slot: undefined,
    children: [],
    height: 0,
    market: order === undefined ? "" : ctx.need(orders, order).terms.market,
    flag: "none",
    lien: undefined,
    offer: undefined,
    ...EMPTY_THREAD,
    ...BORN[job.type],
  });
  extendThread(ctx, unitMade, { unit, job: id, order, version, maker, serial });
  return unit;
}
