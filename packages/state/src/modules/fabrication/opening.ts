/**
 * A job is opened for an order, for stock, or to test how a version is made (J-1). From then on its lots, its licensed
 * units, its machine and, for stock, its money are its own, whatever else their owner opens at the same time.
 *
 *   open → OPEN → start → RUNNING → close → COMPLETED* · abort, ⏱dueBy → ABORTED*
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
  list,
  Nanos,
  optional,
  Quantity,
  tuple,
  type ValueOf,
  variant,
} from "@touchmark/core";
import { type Context, operation } from "../../engine/module.ts";
import { check } from "../../engine/refusal.ts";
import { EMPTY_THREAD } from "../../engine/thread.ts";
import { designVersions, type Version, versionId } from "../designs/records.ts";
import { tableCost } from "../designs/royalties.ts";
import { needWorkable } from "../designs/versions.ts";
import { countJob, needOwnMachine } from "../identity/equipment.ts";
import { needRole, openObject } from "../identity/guards.ts";
import type { Equipment } from "../identity/records.ts";
import { kitFor } from "../kits/fees.ts";
import { type Kit, kits } from "../kits/records.ts";
import { isCovered, isOpenToAll, type Maker, RESERVE_QUOTA_CODES, reserveQuota } from "../licences/quota.ts";
import { licences } from "../licences/records.ts";
import { offerLapsed as lotOfferLapsed, reserved as lotReserved } from "../materials/events.ts";
import { lotId, lots as lotSpace } from "../materials/records.ts";
import { reserveLot, STOCK_CODES } from "../materials/stock.ts";
import { JOB_OPENED_CODES } from "../orders/codes.ts";
import { PROGRESS_EVENTS } from "../orders/events.ts";
import { jobOpened } from "../orders/progress.ts";
import { type Order, orders } from "../orders/records.ts";
import { addAmounts, DEBIT_CODES, takeHold, timesAmount } from "../payments/money.ts";
import { JOB_OVERDUE } from "./abort.ts";
import { opened } from "./events.ts";
import { JOB_LOTS_MAX, JOB_UNITS_MAX, type Job, jobs } from "./records.ts";
import { tellJob } from "./thread.ts";

/** What for. An order says itself what is made, by which kit and licence. */
const purposeSchema = variant({
  order: [1, { order: idSchema("ordr") }],
  stock: [2, { version: versionId, kit: optional(idSchema("kit")), licence: optional(idSchema("licn")) }],
  test: [3, { version: versionId, licence: optional(idSchema("licn")) }],
});
type Purpose = ValueOf<typeof purposeSchema>;

const taken = list(tuple({ lot: lotId, quantity: Quantity.schema }), 0, JOB_LOTS_MAX);

/** What a job is of, before anything is reserved for it. */
type Plan = Pick<Job, "order" | "version" | "priceSeq" | "currency" | "table" | "kit" | "fee" | "licence">;

export const open = operation({
  name: "job.open",
  number: 700,
  fields: {
    purpose: purposeSchema,
    machine: idSchema("mach"),
    lots: taken,
    qty: integer(1, JOB_UNITS_MAX),
    settingsDigest: digestSchema,
    dueBy: Nanos.schema,
  },
  who: "maker",
  guard:
    "an own fabricator, ACTIVE, of the kit's model; lots one's own, OPEN, of the version's classes; for an order: its maker, ACCEPTED or MAKING, qty ≤ what no unit and no job is there for; else role maker, the version LIVE or CONTESTED; licensed unless anybody may make it; settings of a live kit name it → OPEN: lots and licence reserved, for stock qty · (price + fee) held; ⏱dueBy",
  codes: [
    ...STOCK_CODES,
    ...RESERVE_QUOTA_CODES,
    ...DEBIT_CODES.filter((it) => it !== "AMOUNT_ZERO"),
    ...JOB_OPENED_CODES.filter((it) => !STOCK_CODES.includes(it)),
    "MACHINE_UNFIT",
    "MATERIAL_DIFFERS",
    "KIT_DIFFERS",
  ],
  events: [opened, lotReserved, lotOfferLapsed, ...PROGRESS_EVENTS],
  objects: ({ purpose, machine, lots }) => [subjectOf(purpose), machine, ...lots.map((it) => it.lot)],
  since: 1,
  run(ctx, { purpose, machine, lots, qty, settingsDigest, dueBy }) {
    const maker = ctx.acting;
    const equipment = needOwnMachine(ctx, machine);
    check(equipment.status === "ACTIVE" && equipment.kind === "fabricator", "MACHINE_UNFIT");
    check(dueBy <= addNanos(ctx.now, ctx.parameter("deadlineMax")), "DEADLINE_OUT_OF_BOUNDS");
    const job = ctx.newId("job");
    const plan = planOf(ctx, purpose, settingsDigest);
    if (plan.kit !== undefined) needKitsMachine(ctx.need(kits, plan.kit), equipment, settingsDigest);
    const who = { maker, version: plan.version, machine, order: plan.order, test: purpose.kind === "test" };
    reserveLicence(ctx, plan, who, job, qty);
    reserveLots(ctx, ctx.need(designVersions, plan.version), lots);
    openObject(ctx, maker);
    countJob(ctx, machine, 1);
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
    tellJob(ctx, opened, { job, maker, type, order, version, kit, machine, qty, settingsDigest, dueBy });
  },
});

function subjectOf(purpose: Purpose): Uint8Array {
  return purpose.kind === "order" ? purpose.order : purpose.version;
}

function planOf(ctx: Context, purpose: Purpose, settings: Digest): Plan {
  if (purpose.kind === "order") return planOfOrder(ctx, purpose.order, settings);
  needRole(ctx, ctx.acting, "maker");
  const { version: id, licence } = purpose;
  const version = needWorkable(ctx, id);
  check((licence === undefined) === isOpenToAll(version), "LICENCE_DIFFERS");
  const { priceSeq, currency, table } = version;
  const plan = { order: undefined, version: id, priceSeq, currency, table, licence };
  // What is tested is never sold, and so owes nothing.
  if (purpose.kind === "test") return { ...plan, kit: undefined, fee: Amount.of(0) };
  const kit = kitFor(ctx, id, settings);
  check(isSame(kit, purpose.kit), "KIT_DIFFERS");
  return { ...plan, kit, fee: kit === undefined ? Amount.of(0) : ctx.need(kits, kit).fee };
}

/** All of it was pinned when the order was placed, whatever became of version, kit and licence since. */
function planOfOrder(ctx: Context, id: Id<"ordr">, settings: Digest): Plan {
  const order = ctx.need(orders, id);
  const { version, priceSeq, currency, table, kit, fee } = order.terms;
  if (kit === undefined) checkOwnSettings(ctx, order, settings);
  // J-1: an order may be accepted before there is a licence for it.
  check(order.licence !== undefined || isOpenToAll(ctx.need(designVersions, version)), "LICENCE_DIFFERS");
  return { order: id, version, priceSeq, currency, table, kit, fee, licence: order.licence };
}

/** Who makes by the settings of a kit owes its fee, so the order must name it; not one that is younger than the order. */
function checkOwnSettings(ctx: Context, { terms, placedAt }: Order, settings: Digest): void {
  const kit = kitFor(ctx, terms.version, settings);
  check(kit === undefined || ctx.need(kits, kit).publishedAt > placedAt, "KIT_DIFFERS");
}

function isSame(a: Uint8Array | undefined, b: Uint8Array | undefined): boolean {
  return a === undefined || b === undefined ? a === b : equalBytes(a, b);
}

function needKitsMachine(kit: Kit, { model }: Equipment, settings: Digest): void {
  check(equalBytes(kit.settingsDigest, settings), "KIT_DIFFERS");
  check(kit.machineModel === model, "MACHINE_UNFIT");
}

function reserveLicence(
  ctx: Context,
  { licence, order }: Plan,
  who: Maker,
  job: Id<"job">,
  qty: number,
): void {
  const covered = order === undefined ? 0 : jobOpened(ctx, order, job, qty);
  if (licence === undefined) return;
  check(isCovered(ctx.need(licences, licence), who), "LICENCE_DIFFERS");
  if (qty > covered) reserveQuota(ctx, licence, who, qty - covered);
}

function reserveLots(ctx: Context, { materials }: Version, lots: ValueOf<typeof taken>): void {
  check(new Set(lots.map((it) => bytesToKey(it.lot))).size === lots.length, "DUPLICATE");
  for (const { lot, quantity } of lots) {
    const { class: name, unit } = ctx.need(lotSpace, lot);
    check(
      materials.some((it) => it.class === name && it.unit === unit),
      "MATERIAL_DIFFERS",
    );
    reserveLot(ctx, { lot, quantity, owner: ctx.acting });
  }
}

/** Units of stock are paid for as they are made, out of this. */
function holdRoyalties(ctx: Context, job: Id<"job">, plan: Plan, qty: number): Id<"hold"> | undefined {
  const { currency, table, fee } = plan;
  const amount = timesAmount(addAmounts(tableCost(table), fee), qty);
  if (amount === 0) return undefined;
  return takeHold(ctx, { payer: ctx.acting, currency, amount, owner: { kind: "object", id: job } });
}
