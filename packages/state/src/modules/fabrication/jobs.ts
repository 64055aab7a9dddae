/**
 * Opening and closing jobs (J-1, J-6). A job makes units for an order, for stock or as a test. Opening it
 * reserves its material, its licence quota and, for stock, its royalties, so that no other job can use them.
 *
 *   open → OPEN → start → RUNNING → close → COMPLETED, or abort → ABORTED
 */

import {
  Amount,
  addNanos,
  bytesToKey,
  type Digest,
  digestSchema,
  equalBytes,
  type Id,
  idSchema,
  integer,
  Nanos,
  optional,
  type ValueOf,
  variant,
} from "@touchmark/core";
import { EMPTY_THREAD } from "../../engine/digital-thread.ts";
import { type Context, operation, timer } from "../../engine/module.ts";
import { check } from "../../engine/refusal.ts";
import { designVersions, type Version, versionId } from "../../records/designs.ts";
import {
  JOB_UNITS_MAX,
  type Job,
  jobId,
  jobs,
  type LotQuantities,
  lotQuantities,
} from "../../records/fabrication.ts";
import type { Equipment } from "../../records/identity.ts";
import { type Kit, kits } from "../../records/kits.ts";
import { licences } from "../../records/licences.ts";
import { lots as lotSpace } from "../../records/materials.ts";
import { type Order, orders } from "../../records/orders.ts";
import { requireAvailableVersion } from "../designs/lifecycle.ts";
import { royaltyPerUnit } from "../designs/royalty-split.ts";
import { adjustJobCount, openObject, requireOwnMachine, requireRole } from "../identity/guards.ts";
import { END_EVENTS, opened } from "../job-lifecycle/events.ts";
import { emitJobEvent, endJob, isJobOpen, JOB_OVERDUE } from "../job-lifecycle/transitions.ts";
import { findLiveKit } from "../kits/fees.ts";
import {
  isLicenceFree,
  licenceCovers,
  type QuotaRequest,
  RESERVE_QUOTA_CODES,
  reserveQuota,
} from "../licences/quota.ts";
import { offerLapsed as lotOfferLapsed } from "../materials/lots.ts";
import { stockReserved as lotReserved, reserveLot, STOCK_CODES } from "../materials/stock.ts";
import { ORDER_HOOK_EVENTS } from "../orders/events.ts";
import { JOB_OPENED_CODES, jobEnded, jobOpened } from "../orders/hooks.ts";
import { addAmounts, HOLDING_CODES, multiplyAmount, takeHold } from "../payments/money.ts";

/** An order job takes its version, kit and licence from the order. */
const purposeSchema = variant({
  order: [1, { order: idSchema("ordr") }],
  stock: [2, { version: versionId, kit: optional(idSchema("kit")), licence: optional(idSchema("licn")) }],
  test: [3, { version: versionId, licence: optional(idSchema("licn")) }],
});
type Purpose = ValueOf<typeof purposeSchema>;

/** The version, prices and licence of a job, resolved before anything is reserved. */
type Plan = Pick<Job, "order" | "version" | "priceSeq" | "currency" | "table" | "kit" | "fee" | "licence">;

export const open = operation({
  name: "job.open",
  number: 700,
  fields: {
    purpose: purposeSchema,
    machine: idSchema("mach"),
    lots: lotQuantities,
    qty: integer(1, JOB_UNITS_MAX),
    settingsDigest: digestSchema,
    dueBy: Nanos.schema,
  },
  who: "A maker",
  guard:
    "Open a job for an order, for stock or as a test on one of the maker's active fabricators. Material and licence quota are reserved. A stock job also holds its royalties and kit fees.",
  codes: [
    ...STOCK_CODES,
    ...RESERVE_QUOTA_CODES,
    ...HOLDING_CODES,
    ...JOB_OPENED_CODES.filter((it) => !STOCK_CODES.includes(it)),
    "MACHINE_UNSUITABLE",
    "MATERIAL_MISMATCH",
    "KIT_MISMATCH",
  ],
  events: [opened, lotReserved, lotOfferLapsed, ...ORDER_HOOK_EVENTS],
  objects: ({ purpose, machine, lots }) => [subjectOf(purpose), machine, ...lots.map((it) => it.lot)],
  since: 1,
  run(ctx, { purpose, machine, lots, qty, settingsDigest, dueBy }) {
    const maker = ctx.acting;
    const equipment = requireOwnMachine(ctx, machine);
    check(equipment.status === "ACTIVE" && equipment.kind === "fabricator", "MACHINE_UNSUITABLE");
    check(dueBy <= addNanos(ctx.now, ctx.parameter("deadlineMax")), "DEADLINE_OUT_OF_BOUNDS");
    const job = ctx.newId("job");
    const plan = planOf(ctx, purpose, settingsDigest);
    if (plan.kit !== undefined) checkKitMatches(ctx.require(kits, plan.kit), equipment, settingsDigest);
    const request = {
      maker,
      version: plan.version,
      machine,
      order: plan.order,
      test: purpose.kind === "test",
    };
    reserveLicence(ctx, plan, request, job, qty);
    reserveLots(ctx, ctx.require(designVersions, plan.version), lots);
    openObject(ctx, maker);
    adjustJobCount(ctx, machine, 1);
    ctx.setTimer(JOB_OVERDUE, dueBy, { job });
    const royaltyHold = purpose.kind === "stock" ? holdRoyalties(ctx, job, plan, qty) : undefined;
    ctx.put(jobs, job, {
      maker,
      type: purpose.kind,
      ...plan,
      machine,
      lots: lots.map(({ lot, quantity }) => ({ lot, reserved: quantity })),
      qty,
      made: 0,
      scrapped: 0,
      royaltyHold,
      settingsDigest,
      ...EMPTY_THREAD,
      stepsDone: [],
      tested: [],
      passed: 0,
      failed: 0,
      dueBy,
      status: "OPEN",
    });
    const { order, version, kit } = plan;
    const type = purpose.kind;
    emitJobEvent(ctx, opened, { job, maker, type, order, version, kit, machine, qty, settingsDigest, dueBy });
  },
});

function subjectOf(purpose: Purpose): Uint8Array {
  return purpose.kind === "order" ? purpose.order : purpose.version;
}

function planOf(ctx: Context, purpose: Purpose, settings: Digest): Plan {
  if (purpose.kind === "order") return planOfOrder(ctx, purpose.order, settings);
  requireRole(ctx, ctx.acting, "maker");
  const { version: id, licence } = purpose;
  const version = requireAvailableVersion(ctx, id);
  check((licence === undefined) === isLicenceFree(version), "LICENCE_MISMATCH");
  const { priceSeq, currency, table } = version;
  const plan = { order: undefined, version: id, priceSeq, currency, table, licence };
  // Test units can never be sold, so they owe nothing.
  if (purpose.kind === "test") return { ...plan, kit: undefined, fee: Amount.of(0) };
  const kit = findLiveKit(ctx, id, settings);
  check(isSameOrBothAbsent(kit, purpose.kit), "KIT_MISMATCH");
  return { ...plan, kit, fee: kit === undefined ? Amount.of(0) : ctx.require(kits, kit).fee };
}

/** Uses the values pinned in the order, regardless of later changes to the version, kit or licence. */
function planOfOrder(ctx: Context, id: Id<"ordr">, settings: Digest): Plan {
  const order = ctx.require(orders, id);
  const { version, priceSeq, currency, table, kit, fee } = order.terms;
  if (kit === undefined) checkSettingsAreFree(ctx, order, settings);
  // J-1: the order may have been accepted without a licence.
  check(
    order.licence !== undefined || isLicenceFree(ctx.require(designVersions, version)),
    "LICENCE_MISMATCH",
  );
  return { order: id, version, priceSeq, currency, table, kit, fee, licence: order.licence };
}

/** An order without a kit cannot use the settings of a live kit that is older than the order. */
function checkSettingsAreFree(ctx: Context, { terms, placedAt }: Order, settings: Digest): void {
  const kit = findLiveKit(ctx, terms.version, settings);
  check(kit === undefined || ctx.require(kits, kit).publishedAt > placedAt, "KIT_MISMATCH");
}

function isSameOrBothAbsent(a: Uint8Array | undefined, b: Uint8Array | undefined): boolean {
  return a === undefined || b === undefined ? a === b : equalBytes(a, b);
}

function checkKitMatches(kit: Kit, { model }: Equipment, settings: Digest): void {
  check(equalBytes(kit.settingsDigest, settings), "KIT_MISMATCH");
  check(kit.machineModel === model, "MACHINE_UNSUITABLE");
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
  check(licenceCovers(ctx.require(licences, licence), request), "LICENCE_MISMATCH");
  if (qty > covered) reserveQuota(ctx, licence, request, qty - covered);
}

function reserveLots(ctx: Context, { materials }: Version, lots: LotQuantities): void {
  check(new Set(lots.map((it) => bytesToKey(it.lot))).size === lots.length, "DUPLICATE");
  for (const { lot, quantity } of lots) {
    const { class: name, unit } = ctx.require(lotSpace, lot);
    check(
      materials.some((it) => it.class === name && it.unit === unit),
      "MATERIAL_MISMATCH",
    );
    reserveLot(ctx, { lot, quantity, owner: ctx.acting });
  }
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
  check(equalBytes(job.maker, ctx.acting), "NOT_YOURS");
  check(isJobOpen(job), "WRONG_STATUS");
  return job;
}

export const overdue = timer({
  ...JOB_OVERDUE,
  number: 700,
  guard:
    "End a job at its deadline. It is completed if all units were made and aborted otherwise. Unused reservations are released and test units are scrapped.",
  events: END_EVENTS,
  run(ctx, { job: id }) {
    const job = ctx.require(jobs, id);
    finishJob(ctx, id, job, job.made === job.qty ? "COMPLETED" : "ABORTED");
  },
});

export const close = operation({
  name: "job.close",
  number: 705,
  fields: { job: jobId },
  who: "The job's maker",
  guard:
    "Complete a running job that has made at least one unit. Unused reservations are released and test units are scrapped.",
  events: END_EVENTS,
  objects: (fields) => [fields.job],
  since: 1,
  run(ctx, { job: id }) {
    const job = requireOwnJob(ctx, id);
    check(job.made > 0, "WRONG_STATUS");
    finishJob(ctx, id, job, "COMPLETED");
  },
});

export const abort = operation({
  name: "job.abort",
  number: 706,
  fields: { job: jobId },
  who: "The job's maker",
  guard:
    "Abort an open or running job. Units already made remain, except test units, which are scrapped. Unused reservations are released.",
  events: END_EVENTS,
  alwaysAllowed: true,
  objects: (fields) => [fields.job],
  since: 1,
  run(ctx, { job: id }) {
    finishJob(ctx, id, requireOwnJob(ctx, id), "ABORTED");
  },
});
