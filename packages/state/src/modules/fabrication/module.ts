/**
 * The life cycle of a job (J-1, J-6). A job makes units for an order, for stock or as a test. Opening it
 * reserves its material, its licence quota and, for stock, its royalties, so that no other job can use them.
 *
 *   open → OPEN → start → RUNNING → close → COMPLETED, or abort → ABORTED
 *   declare → COMPLETED
 */

import {
  Amount,
  addNanos,
  bytesToKey,
  DAY,
  type Digest,
  digestSchema,
  equalBytes,
  type Id,
  idSchema,
  integer,
  list,
  Nanos,
  optional,
  Quantity,
  text,
  trailing,
  tuple,
  type ValueOf,
  variant,
  ZERO_DIGEST,
} from "@touchmark/core";
import {
  fromNow,
  includesId,
  isSameId,
  requireActing,
  requireDistinct,
  requireWithin,
} from "../../engine/checks.ts";
import { EMPTY_THREAD } from "../../engine/digital-thread.ts";
import { type Context, type Module, operation, timer } from "../../engine/module.ts";
import { check, refuse } from "../../engine/refusal.ts";
import { type Characteristic, designVersions, perCharacteristic, versionId } from "../../records/designs.ts";
import {
  JOB_UNITS_MAX,
  type Job,
  jobId,
  jobs,
  type LotQuantities,
  lotQuantities,
  passportOf,
} from "../../records/fabrication.ts";
import { choice, countSchema, measureSchema } from "../../records/fields.ts";
import { machines } from "../../records/identity.ts";
import { kits } from "../../records/kits.ts";
import { licences } from "../../records/licences.ts";
import { type Order, orders } from "../../records/orders.ts";
import { acknowledgedRecalls } from "../../records/recalls.ts";
import {
  defectText,
  FINGERPRINTS_MAX,
  passportKind,
  serialText,
  type Unit,
  unitId,
  unitSerials,
  units,
} from "../../records/units.ts";
import { royaltiesPaid, royaltiesWithheld, royaltyPerUnit } from "../designs/royalty-split.ts";
import { requireAvailableVersion } from "../designs/versions.ts";
import {
  adjustJobCount,
  openObject,
  requireAccredited,
  requireIndependent,
  requireOwnMachine,
  requireRole,
} from "../identity/guards.ts";
import { recordJobOutput, recordJobStart } from "../job-lifecycle/periods.ts";
import {
  changeJob,
  declared,
  END_EVENTS,
  emitJobEvent,
  endJob,
  extendJobThread,
  isJobOpen,
  JOB_OVERDUE,
  opened,
  payDues,
  produced,
  recallsAcknowledged,
  started,
  stepRecorded,
} from "../job-lifecycle/transitions.ts";
import { feePaid, findLiveKit, recordSettingsUse } from "../kits/module.ts";
import {
  isLicenceFree,
  licenceCovers,
  type QuotaRequest,
  RESERVE_QUOTA_CODES,
  reserveQuota,
  USE_QUOTA_CODES,
  useQuota,
} from "../licences/module.ts";
import {
  consumeLot,
  lotConsumed,
  offerLapsed as lotOfferLapsed,
  lotReserved,
  reserveLot,
  STOCK_CODES,
} from "../materials/module.ts";
import { recordMaterialShares } from "../materials/shares.ts";
import { isInDelivery, jobEnded, jobOpened, unitsInspected, unitsMade } from "../orders/hooks.ts";
import { ORDER_HOOK_EVENTS } from "../orders/lifecycle.ts";
import { addAmounts, HOLDING_CODES, multiplyAmount, takeHold } from "../payments/money.ts";
import { recordVerdict } from "../reputation/counters.ts";
import { addUnit, changeUnit, emitUnitEvent } from "../unit-lifecycle/digital-thread.ts";
import { inspected, made as unitMade } from "../unit-lifecycle/events.ts";
import { markAdded } from "../unit-lifecycle/recall-events.ts";
import {
  acknowledgeMarks,
  linkJob,
  linkNewUnit,
  MARKED_LOT_CODES,
  requireUsableLot,
} from "../unit-lifecycle/recalls.ts";
import { jobRequirement } from "./job-requirement.ts";
import { checkDeclaredMass, checkMass, requireLotsInBill } from "./mass-balance.ts";

/** An order job takes its version, kit and licence from the order. */
const purposeSchema = variant({
  order: [1, { order: idSchema("ordr") }],
  stock: [
    2,
    {
      version: versionId,
      kit: optional(idSchema("kit")),
      licence: optional(idSchema("licn")),
      maxPerUnit: optional(Amount.schema),
    },
  ],
  test: [3, { version: versionId, licence: optional(idSchema("licn")) }],
});
type Purpose = ValueOf<typeof purposeSchema>;

/** The version, prices and licence of a job, resolved before anything is reserved. */
type Plan = Pick<Job, "order" | "version" | "priceSeq" | "currency" | "table" | "kit" | "fee" | "licence">;

const NEW_JOB = {
  ...EMPTY_THREAD,
  scrapped: 0,
  stepsDone: [],
  tested: [],
  passed: 0,
  failed: 0,
  region: undefined,
} as const satisfies Partial<Job>;

const open = operation({
  name: "job.open",
  number: 700,
  fields: {
    purpose: purposeSchema,
    machine: idSchema("mach"),
    lots: lotQuantities,
    qty: integer(1, JOB_UNITS_MAX),
    settingsDigest: digestSchema,
    dueBy: Nanos.schema,
    acknowledged: acknowledgedRecalls,
    passport: trailing(passportKind),
  },
  who: "A maker",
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
  events: [opened, markAdded, lotReserved, lotOfferLapsed, ...ORDER_HOOK_EVENTS],
  objects: ({ purpose, machine, lots }) => [subjectOf(purpose), machine, ...lots.map((it) => it.lot)],
  run(ctx, { purpose, machine, lots, qty, settingsDigest, dueBy, acknowledged, passport }) {
    const maker = ctx.acting;
    const equipment = requireOwnMachine(ctx, machine);
    check(equipment.status === "ACTIVE" && equipment.kind === "fabricator", "MACHINE_UNSUITABLE");
    requireWithin(ctx, dueBy, "deadlineMax");
    const job = ctx.newId("job");
    const plan = planOf(ctx, purpose, settingsDigest);
    if (plan.kit !== undefined) {
      const tested = ctx.require(kits, plan.kit);
      check(equalBytes(tested.settingsDigest, settingsDigest), "KIT_MISMATCH");
      check(tested.machineModel === equipment.model, "MACHINE_UNSUITABLE");
    }
    const { order, version, kit } = plan;
    const type = purpose.kind;
    const request = { maker, version, machine, order, test: type === "test" };
    reserveLicence(ctx, plan, request, job, qty);
    reserveLots(ctx, version, lots);
    openObject(ctx, maker);
    adjustJobCount(ctx, machine, 1);
    recordSettingsUse(ctx, settingsDigest);
    ctx.setTimer(JOB_OVERDUE, dueBy, { job });
    const royaltyHold = purpose.kind === "stock" ? holdRoyalties(ctx, job, plan, qty) : undefined;
    ctx.put(jobs, job, {
      ...NEW_JOB,
      maker,
      type,
      ...plan,
      machine,
      lots: lots.map(({ lot, quantity }) => ({ lot, reserved: quantity })),
      qty,
      made: 0,
      royaltyHold,
      settingsDigest,
      passport,
      openedAt: ctx.now,
      dueBy,
      status: "OPEN",
    });
    emitJobEvent(ctx, opened, { job, maker, type, order, version, kit, machine, qty, settingsDigest, dueBy });
    linkJob(ctx, job, acknowledged);
  },
});

function subjectOf(purpose: Purpose): Uint8Array {
  return purpose.kind === "order" ? purpose.order : purpose.version;
}

function planOf(ctx: Context, purpose: Purpose, settings: Digest): Plan {
  if (purpose.kind === "order") {
    const order = ctx.require(orders, purpose.order);
    requireActing(ctx, order.terms.maker);
    if (order.terms.kit === undefined) requireNoKitFeeOwed(ctx, order, settings);
    return orderPlan(ctx, purpose.order);
  }
  requireRole(ctx, ctx.acting, "maker");
  const { version: id, licence } = purpose;
  const version = requireAvailableVersion(ctx, id);
  check((licence === undefined) === isLicenceFree(version), "LICENCE_MISMATCH");
  const { priceSeq, currency, table } = version;
  const plan = { order: undefined, version: id, priceSeq, currency, table, licence };
  // Test units can never be sold, so they owe nothing.
  if (purpose.kind === "test") return { ...plan, kit: undefined, fee: Amount.of(0) };
  const kit = findLiveKit(ctx, id, settings);
  check(kit === purpose.kit || isSameId(kit, purpose.kit), "KIT_MISMATCH");
  const fee = kit === undefined ? Amount.of(0) : ctx.require(kits, kit).fee;
  // J-1: the designer or the kit's author could otherwise raise the price after the maker has read it.
  const amount = addAmounts(royaltyPerUnit(table), fee);
  check(amount <= (purpose.maxPerUnit ?? amount), "TERMS_CHANGED", { amount, currency });
  return { ...plan, kit, fee };
}

/** Uses the prices fixed in the order, regardless of later changes to the version, kit or licence. */
function orderPlan(ctx: Context, id: Id<"ordr">): Plan {
  const order = ctx.require(orders, id);
  const { version, priceSeq, currency, table, kit, fee } = order.terms;
  // J-1: an order can be accepted without a licence, but its jobs need one unless the design is licence-free.
  if (order.licence === undefined)
    check(isLicenceFree(ctx.require(designVersions, version)), "LICENCE_MISMATCH");
  return { order: id, version, priceSeq, currency, table, kit, fee, licence: order.licence };
}

/** Omitting a kit from the order does not avoid its fee, unless the price was fixed before the kit existed. */
function requireNoKitFeeOwed(ctx: Context, { terms, placedAt, committedAt }: Order, settings: Digest): void {
  const kit = findLiveKit(ctx, terms.version, settings);
  // A bid or a firm offer fixes the price before the order is placed.
  const pricedAt = committedAt !== undefined && committedAt < placedAt ? committedAt : placedAt;
  check(kit === undefined || ctx.require(kits, kit).publishedAt >= pricedAt, "KIT_MISMATCH");
}

function reserveLicence(
  ctx: Context,
  { licence, order }: Plan,
  request: QuotaRequest,
  job: Id<"job">,
  qty: number,
): void {
  const covered = order === undefined ? 0 : jobOpened(ctx, order, job, qty);
  if (licence === undefined) return;
  const record = ctx.require(licences, licence);
  requireActing(ctx, record.grantee);
  check(licenceCovers(record, request), "LICENCE_MISMATCH");
  if (qty > covered) reserveQuota(ctx, licence, request, qty - covered);
}

function reserveLots(ctx: Context, version: Id<"vers">, lots: LotQuantities): void {
  requireDistinct(lots.map((it) => bytesToKey(it.lot)));
  requireLotsInBill(ctx, version, lots);
  for (const it of lots) reserveLot(ctx, { ...it, owner: ctx.acting });
}

/** Holds the royalties and kit fees of a stock job. They are paid as the units are made. */
function holdRoyalties(ctx: Context, job: Id<"job">, plan: Plan, qty: number): Id<"hold"> | undefined {
  const { currency, table, fee } = plan;
  const amount = multiplyAmount(addAmounts(royaltyPerUnit(table), fee), qty);
  if (amount === 0) return undefined;
  return takeHold(ctx, { payer: ctx.acting, currency, amount, owner: { kind: "object", id: job } });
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
    finishJob(ctx, id, job, job.made === job.qty ? "COMPLETED" : "ABORTED");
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

// Running a job. Only the machine's own key can report the start and the process steps (J-3). `job.produce`
// creates the units (J-4). It consumes the job's reserved material and licence quota.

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
  description:
    "Start an open job before its deadline. `content` is the digest of the machine's input file, which must be the version's content or one of its other registered formats.",
  codes: ["CONTENT_MISMATCH"],
  events: [started],
  by: ["machine"],
  objects: (fields) => [fields.job],
  run(ctx, { job: id, content }) {
    const { version, machine } = requireMachineJob(ctx, id, "OPEN");
    const { contentDigest, representations } = ctx.require(designVersions, version);
    const matchesVersion = includesId([contentDigest, ...representations], content);
    check(matchesVersion, "CONTENT_MISMATCH");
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
  description:
    "Create units in a running job whose required steps are done. The maker must not have used the serial numbers before. The material consumed per piece, counting `scrap`, must be within the design's bounds.",
  codes: [
    ...new Set([...STOCK_CODES, ...USE_QUOTA_CODES]),
    "LOT_RECALLED",
    "LOT_BLOCKED",
    "STEPS_MISSING",
    "MASS_OUT_OF_BOUNDS",
  ],
  events: [
    produced,
    unitMade,
    markAdded,
    lotConsumed,
    royaltiesPaid,
    royaltiesWithheld,
    feePaid,
    ...ORDER_HOOK_EVENTS,
  ],
  by: ["key", "session", "delegation", "machine"],
  objects: ({ job, consumed }) => [job, ...consumed.map((it) => it.lot)],
  run(ctx, { job: id, units: newUnits, scrap, consumed }) {
    const job = requireActiveJob(ctx, id);
    const { licence, type } = job;
    const count = newUnits.length;
    if (count + scrap === 0) refuse("QUANTITY_ZERO");
    if (job.made + count > job.qty) refuse("QUANTITY_EXCEEDED", { open: job.qty - job.made, count });
    const version = ctx.require(designVersions, job.version);
    for (const name of version.requiredSteps) check(job.stepsDone.includes(name), "STEPS_MISSING");
    checkMass(ctx, job.version, consumed, count + scrap);
    if (licence !== undefined)
      useQuota(ctx, licence, { made: count, scrapped: scrap, test: type === "test" });
    changeJob(ctx, id, {
      lots: consume(ctx, job, consumed),
      made: job.made + count,
      scrapped: job.scrapped + scrap,
    });
    for (const { lot } of consumed) requireUsableLot(ctx, id, lot);
    emitJobEvent(ctx, produced, { job: id, units: count, scrap, consumed });
    if (type === "stock") payDues(ctx, job, job.royaltyHold, count);
    const ids = newUnits.map((unit) => createUnit(ctx, id, job, unit));
    recordMaterialShares(ctx, version, { units: ids, scrap, consumed });
    if (type === "test") changeJob(ctx, id, { tested: [...job.tested, ...ids] });
    if (count > 0) recordJobOutput(ctx, id);
    if (count > 0) unitsMade(ctx, job.order, ids);
  },
});

function requireActiveJob(ctx: Context, id: Id<"job">): Job {
  const job = ctx.require(jobs, id);
  requireActing(ctx, job.maker);
  check(ctx.machine === undefined || isSameId(job.machine, ctx.machine), "NOT_YOURS");
  check(job.status === "RUNNING", "WRONG_STATUS", { expected: "RUNNING" });
  check(ctx.now <= job.dueBy, "DEADLINE_PASSED");
  return job;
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
  const design = ctx.require(designVersions, version);
  addUnit(ctx, unit, {
    passport: passportOf(ctx, job),
    madeOn: Nanos.of(ctx.now - (ctx.now % DAY)),
    isTest: job.type === "test",
    matchesBill: design.hasBill ? false : undefined,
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
    isVerdictStated: false,
    concession: undefined,
    parent: undefined,
    slot: undefined,
    children: [],
    height: 0,
    market: order === undefined ? "" : ctx.require(orders, order).terms.market,
    flag: "none",
    findings: [],
    partProblems: [],
    flagHandle: undefined,
    counterHandle: undefined,
    lastChallenge: undefined,
    compromisedSeal: undefined,
    unsealedSlots: [],
    lien: undefined,
    offer: undefined,
    ...EMPTY_THREAD,
    ...INITIAL_UNIT_STATE[job.type],
  });
  emitUnitEvent(ctx, unitMade, { unit, job: id, order, version, maker, serial });
  linkNewUnit(ctx, unit, id, version);
  return unit;
}

function consumeDeclared(ctx: Context, version: Id<"vers">, consumed: LotQuantities, pieces: number): void {
  reserveLots(ctx, version, consumed);
  checkDeclaredMass(ctx, version, consumed, pieces);
  for (const it of consumed) consumeLot(ctx, it);
}

const declare = operation({
  name: "job.declare",
  number: 2400,
  fields: {
    order: idSchema("ordr"),
    serials: list(serialText, 1, JOB_UNITS_MAX),
    passport: trailing(passportKind),
    consumed: trailing(lotQuantities),
    acknowledged: acknowledgedRecalls,
  },
  who: "The maker of a rate-card order",
  description:
    "Create units for a rate-card order on your own word, without a machine. `consumed` names the lots that you used, so that their recalls reach the units. The units use licence quota and owe royalties like any other unit, and their job is completed at once. Refused if the design, the licence or the order requires the records of a machine or of lots.",
  codes: [
    ...new Set([...RESERVE_QUOTA_CODES, ...USE_QUOTA_CODES, ...STOCK_CODES]),
    ...MARKED_LOT_CODES,
    "JOB_REQUIRED",
    "MATERIAL_MISMATCH",
    "MASS_OUT_OF_BOUNDS",
  ],
  events: [declared, unitMade, markAdded, lotReserved, lotOfferLapsed, lotConsumed, ...ORDER_HOOK_EVENTS],
  objects: ({ order, consumed = [] }) => [order, ...consumed.map((it) => it.lot)],
  run(ctx, { order, serials, passport, consumed = [], acknowledged }) {
    const [maker, qty, id] = [ctx.acting, serials.length, ctx.newId("job")];
    const ordered = ctx.require(orders, order);
    // L-38: this comes first, so that only the maker learns anything about the order.
    requireActing(ctx, ordered.terms.maker);
    const reason = jobRequirement(ctx, ordered);
    check(reason === undefined, "JOB_REQUIRED", { reason: reason ?? "" });
    const plan = orderPlan(ctx, order);
    const { version, licence } = plan;
    reserveLicence(ctx, plan, { maker, version, order, test: false }, id, qty);
    if (licence !== undefined) useQuota(ctx, licence, { made: qty, scrapped: 0, test: false });
    consumeDeclared(ctx, version, consumed, qty);
    const job: Job = {
      ...NEW_JOB,
      ...plan,
      maker,
      type: "order",
      machine: undefined,
      lots: consumed.map(({ lot }) => ({ lot, reserved: Quantity.of(0) })),
      qty,
      made: qty,
      royaltyHold: undefined,
      settingsDigest: ZERO_DIGEST,
      passport,
      openedAt: ctx.now,
      dueBy: ctx.now,
      status: "COMPLETED",
    };
    ctx.put(jobs, id, job);
    recordJobStart(ctx, id);
    emitJobEvent(ctx, declared, { job: id, maker, order, version, units: qty });
    linkJob(ctx, id, acknowledged);
    const ids = serials.map((serial) =>
      createUnit(ctx, id, job, { serial, fingerprints: [], bestBefore: undefined }),
    );
    jobEnded(ctx, order, id);
    unitsMade(ctx, order, ids);
  },
});

// J-5: the inspector submits measurements and the ledger computes the verdict from the design's tolerances. A
// reported defect fails the unit regardless. A failed unit stays FAIL until it is reworked or its deviation is
// accepted (U-4).

export const measurements = perCharacteristic(tuple({ code: text(1, 32), value: measureSchema }));

const inspect = operation({
  name: "job.inspect",
  number: 704,
  fields: {
    unit: unitId,
    instrument: idSchema("mach"),
    values: measurements,
    /** Digest of the full inspection report. */
    digest: digestSchema,
    /** The standard for which an independent laboratory is accredited. */
    standard: optional(idSchema("stnd")),
    defect: trailing(defectText),
    /** F-15: replaces `values` and `defect` with a verdict, and the salted digest of a document that has them. */
    stated: trailing(tuple({ verdict: choice(["PASS", "FAIL"]), digest: digestSchema })),
  },
  who: "The order's named inspector. If there is none, the maker or an independent accredited laboratory",
  description:
    "Record one measurement per characteristic of a unit, taken with the inspector's own calibrated instrument. The unit passes if all are within tolerance and you report no `defect`, which is a public description. To keep both off the ledger, give the verdict in `stated` instead. The maker must still own the unit and must not have shipped it.",
  codes: ["NOT_ACCREDITED", "NOT_CALIBRATED", "MEASUREMENTS_MISMATCH"],
  events: [inspected, ...ORDER_HOOK_EVENTS],
  objects: (fields) => [fields.unit],
  run(ctx, { unit: id, instrument, values, digest, standard, defect, stated }) {
    const unit = ctx.require(units, id);
    const inspector = ctx.acting;
    requireInspector(ctx, unit, standard);
    requireInspectable(ctx, unit);
    requireCalibrated(ctx, instrument);
    const { characteristics } = ctx.require(designVersions, unit.version);
    const { verdict: byTolerances, measured } = compareMeasurements(stated ? [] : characteristics, values);
    check(stated === undefined || defect === undefined, "MEASUREMENTS_MISMATCH");
    const verdict = stated?.verdict ?? (defect === undefined ? byTolerances : "FAIL");
    changeUnit(ctx, id, { quality: verdict, isVerdictStated: stated !== undefined });
    const job = ctx.require(jobs, unit.job);
    changeJob(ctx, unit.job, verdict === "PASS" ? { passed: job.passed + 1 } : { failed: job.failed + 1 });
    const eventFields = {
      job: unit.job,
      unit: id,
      inspector,
      instrument,
      verdict,
      digest,
      values: measured,
      defect,
      confidential: stated?.digest,
    };
    emitUnitEvent(ctx, inspected, eventFields);
    extendJobThread(ctx, inspected, eventFields);
    if (!equalBytes(inspector, unit.maker)) recordVerdict(ctx, unit.maker, inspector, verdict);
    unitsInspected(ctx, unit.order, inspector);
  },
});

function requireInspectable(ctx: Context, { status, owner, maker, quality, order }: Unit): void {
  check(isSameId(owner, maker) && (status === "MADE" || status === "LIVE"), "WRONG_STATUS", {
    reason: "the unit has left its maker or is out of service",
  });
  check(quality === "NONE" || quality === "PASS", "WRONG_STATUS", {
    reason: "the unit failed or has a concession",
  });
  // The verdict cannot change while the unit is being delivered.
  check(!isInDelivery(ctx, order), "WRONG_STATUS", { reason: "the unit is being delivered" });
}

/** Checks who may inspect. An inspector named in the order was checked for independence at placement. */
function requireInspector(ctx: Context, { order, maker }: Unit, standard: Id<"stnd"> | undefined): void {
  const named = order === undefined ? undefined : ctx.require(orders, order).terms.inspector;
  if (equalBytes(named ?? maker, ctx.acting)) return;
  // L-95: only the maker and laboratories learn whether the order names an inspector.
  if (!equalBytes(maker, ctx.acting)) requireAccredited(ctx, standard ?? refuse("NOT_ACCREDITED"), "lab");
  check(named === undefined, "NOT_YOURS");
  requireIndependent(ctx, maker, ctx.acting);
}

export function requireCalibrated(ctx: Context, id: Id<"mach">): void {
  const { owner, kind, status, calibratedUntil } = ctx.require(machines, id);
  requireActing(ctx, owner);
  const isUsable = kind === "instrument" && status === "ACTIVE";
  check(isUsable && calibratedUntil !== undefined && ctx.now <= calibratedUntil, "NOT_CALIBRATED");
}

/** Returns the verdict, and the values in the order of the characteristics. */
export function compareMeasurements(
  characteristics: readonly Characteristic[],
  values: ValueOf<typeof measurements>,
): { readonly verdict: "PASS" | "FAIL"; readonly measured: readonly number[] } {
  const byCode = new Map(values.map((it) => [it.code, it.value]));
  check(byCode.size === values.length && byCode.size === characteristics.length, "MEASUREMENTS_MISMATCH");
  const results = characteristics.map(({ code, lower, upper }) => {
    const value = byCode.get(code) ?? refuse("MEASUREMENTS_MISMATCH", { missing: code });
    return { value, isWithin: lower <= value && value <= upper };
  });
  return {
    verdict: results.every((it) => it.isWithin) ? "PASS" : "FAIL",
    measured: results.map((it) => it.value),
  };
}

export const fabricationModule = {
  name: "fabrication",
  operations: {
    "job.open": open,
    "job.start": start,
    "job.step": step,
    "job.produce": produce,
    "job.declare": declare,
    "job.inspect": inspect,
    "job.acknowledgeRecalls": acknowledgeRecalls,
    "job.close": close,
    "job.abort": abort,
  },
  timers: [overdue],
} as const satisfies Module;
