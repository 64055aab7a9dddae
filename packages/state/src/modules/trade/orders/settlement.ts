/**
 * settlement ends an order. It pays the community fund, the royalties, the kit fee and the maker from
 * the escrow (the buyer's money on hold), and refunds the rest to the buyer. This file also handles disputes,
 * missed deadlines and the checks before shipping.
 */

import {
  Amount,
  bytesToKey,
  DAY,
  type Digest,
  digestSchema,
  equalBytes,
  type Id,
  must,
  type Nanos,
} from "@touchmark/core";
import { fromNow, includesId, isSameId, requireActing } from "../../../engine/checks.ts";
import { type Context, operation, timer } from "../../../engine/module.ts";
import { check } from "../../../engine/refusal.ts";
import { bpsOf } from "../../../engine/split.ts";
import { postponeUntil } from "../../../engine/timers/outages.ts";
import { certificates } from "../../../records/certificates.ts";
import {
  accreditations,
  revocationTimes,
  standards,
  unitCertificates,
} from "../../../records/certification.ts";
import { BPS, designs, designVersions, ownerOfVersion, partShares } from "../../../records/designs.ts";
import { jobs } from "../../../records/fabrication.ts";
import {
  attachments,
  type FileRequest,
  fileOwner,
  fileRequestId,
  fileRequests,
  files,
  firstRequests,
} from "../../../records/files.ts";
import { participants } from "../../../records/identity.ts";
import { licences } from "../../../records/licences.ts";
import { lots } from "../../../records/materials.ts";
import {
  currentArbiter,
  type Order,
  orderDocuments,
  orderId,
  orderOutcomes,
  orders,
  type Ruling,
  ruling as rulingSchema,
  type Terms,
} from "../../../records/orders.ts";
import type { Side } from "../../../records/reputation.ts";
import { units } from "../../../records/units.ts";
import type { StateView } from "../../../store/keyspace.ts";
import { type Dispute, deadlineExtended, extendDispute, requireArbiter } from "../../arbitration/disputes.ts";
import { certificateStatus, isInGoodStanding } from "../../certification/standing.ts";
import { postKitFee } from "../../designs/kits/module.ts";
import { isLicenceFree } from "../../designs/licences/module.ts";
import { postRoyalties } from "../../designs/royalty-split.ts";
import { shareVersion } from "../../designs/versions.ts";
import { granted } from "../../file-lifecycle/grants.ts";
import { addDocument } from "../../file-lifecycle/order-documents.ts";
import { awaitsRelease } from "../../files/entitlement.ts";
import { revealPart } from "../../files/unlisted-parts.ts";
import { addDependent, isImpartial, removeDependent } from "../../identity/guards.ts";
import { fundAccount } from "../../payments/money.ts";
import { recordOrderOutcome } from "../../reputation/counters.ts";
import { isFrozen } from "../../unit-lifecycle/delivery.ts";
import {
  endOffer,
  hasReceiptProof,
  isHeldBy,
  markUnitsPaid,
  sealsOf,
  sealsReady,
  voidUnit,
} from "../../unit-lifecycle/transitions.ts";
import { hasFailedInspection } from "../../unit-lifecycle/unit-warnings.ts";
import { startWarrantiesOnSettlement } from "../../unit-lifecycle/warranties.ts";
import { payBonus } from "./bonus.ts";
import { payMaker } from "./financing.ts";
import {
  CANCELLATION_EVENTS,
  cancelOrder,
  changeOrder,
  disputed,
  endOrder,
  holdBalance,
  paid,
  payFromHold,
  postponeOrder,
  refundHold,
  refundOrder,
  requireOwnOrder,
  ruled,
  SETTLEMENT_EVENTS,
  settled,
  statusChanged,
  TIMERS,
} from "./lifecycle.ts";
import { isPartOrder } from "./part-licences.ts";
import { lacksParts, mayBeDeniedParts, stopProduction } from "./sub-orders.ts";
import { type Division, dividePayment } from "./terms.ts";
import { hasMakersFault, hasWarnings, isVoidedByMark } from "./warnings.ts";

/** The default outcome: every unit is paid for and the maker receives its full share. */
export const PAY_IN_FULL: Ruling = { voidUnits: [], buyerBps: 0, feeOnBuyerBps: 0, bondBps: 0 };

/** a third party blocked shipping, so no late penalty applies. */
function wasShippingBlocked(order: Order): boolean {
  return order.dispute !== undefined && order.shippedAt === undefined;
}

/** When the last of these units was tendered (handed or offered to the buyer). Undefined if one was not. */
function lastTenderTime({ tendered }: Order, ids: Order["units"]): Nanos | undefined {
  const wanted = new Set(ids.map(bytesToKey));
  // `tendered` is in chronological order.
  const matching = tendered.filter(({ unit }) => wanted.has(bytesToKey(unit)));
  return matching.length < ids.length ? undefined : matching.at(-1)?.at;
}

/** Which units the buyer pays for, and how their price is divided, if the order settles at `now`. */
export function settlementOf(
  order: Order,
  ruling: Ruling,
  now: Nanos,
): { readonly payable: Order["units"]; readonly tenderedAt: Nanos; readonly division: Division } {
  const { terms, units: made } = order;
  const payable = made.filter((unit) => !includesId(ruling.voidUnits, unit));
  // The late penalty depends only on the units that the buyer pays for. If there are none, measure all units,
  // because the maker's reputation still records whether the order was on time.
  const measured = payable.length === 0 ? made : payable;
  const tenderedAt = lastTenderTime(order, measured) ?? (wasShippingBlocked(order) ? terms.dueAt : now);
  return {
    payable,
    tenderedAt,
    division: dividePayment(terms, { units: payable.length, tenderedAt }, ruling),
  };
}

/** Never refuses, because the terms were validated at placement. */
export function settle(ctx: Context, id: Id<"ordr">, ruling: Ruling): void {
  const order = endOrder(ctx, id, "SETTLED");
  const { terms } = order;
  const { voidUnits, feeOnBuyerBps } = ruling;
  const { payable, tenderedAt, division } = settlementOf(order, ruling, ctx.now);
  payDues(ctx, order, division, payable.length);
  const invoice = payMaker(ctx, id, order, division.earned);
  const { fund, kitFee, penalty, earned, charges } = division;
  // these are not earnings, so they never repay an advance.
  if (charges !== undefined)
    payFromHold(ctx, order.escrow, terms.maker, Amount.of(charges.shipping + charges.tax));
  refundHold(ctx, order.escrow);
  const forfeited = settleArbiterFeeAndBond(ctx, id, order, ruling);
  payBonus(ctx, id, terms, payable.length, ruling.buyerBps);
  // I-33: these units have already left their maker, with the authority for that.
  for (const effect of ["transfer", "writeOff"] as const) ctx.reportGoods({ kind: "permit", effect });
  // the buyer offered these units back while they were unpaid.
  for (const unit of payable) if (isOfferedToMaker(ctx, terms, unit)) endOffer(ctx, unit);
  markUnitsPaid(ctx, payable, terms.buyer);
  startWarrantiesOnSettlement(ctx, payable, order);
  // Void units that the buyer received are scrapped. The maker keeps the others, with royalties still due.
  for (const unit of voidUnits) if (includesId(order.received, unit)) voidUnit(ctx, unit);
  const { buyer, maker, currency } = terms;
  recordOrderOutcome(ctx, {
    maker,
    buyer,
    value: terms.quantity * terms.unitPrice,
    isSettled: payable.length > 0,
    // only an arbiter can excuse lateness, because a maker could buy its buyer's agreement.
    onTime: tenderedAt <= terms.dueAt || order.ruling?.ruling.waivedBps === BPS,
    disputed: order.dispute !== undefined,
    ruledAgainst: loserOf(order),
  });
  const extras = { ...(invoice && { invoice }), ...(charges && { charges }) };
  const amounts = { fund, kitFee, penalty, earned, forfeited, feeOnBuyerBps, ...extras };
  ctx.put(orderOutcomes, id, { kind: "settled", at: ctx.now, units: payable.length, ...amounts });
  const counts = { units: payable.length, voided: voidUnits.length };
  ctx.emit(settled, {
    order: id,
    buyer,
    maker,
    currency,
    ...counts,
    ...division,
    forfeited,
    ...(invoice && { invoice }),
  });
}

/**
 * settles an undisputed order, unless a registrar may have caused its late penalty. The registrar could be helping
 * either side, so only an arbiter can decide. The maker need not ask, because the buyer could confirm first.
 */
export function releaseEscrow(ctx: Context, id: Id<"ordr">): void {
  const order = ctx.require(orders, id);
  const { penalty } = settlementOf(order, PAY_IN_FULL, ctx.now).division;
  if (penalty > 0 && wasRestricted(ctx, order)) openDispute(ctx, id, { isPenaltyOnly: true });
  else settle(ctx, id, PAY_IN_FULL);
}

function payDues(ctx: Context, { terms, escrow }: Order, division: Division, count: number): void {
  const { table, kit, fee } = terms;
  if (escrow === undefined) return;
  payFromHold(ctx, escrow, fundAccount(ctx), division.fund);
  postRoyalties(ctx, escrow, table, count);
  if (kit !== undefined) postKitFee(ctx, escrow, kit, fee, count);
}

/** Pays an arbiter that ruled, even if the parties then agreed otherwise. Returns the forfeited bond. */
function settleArbiterFeeAndBond(
  ctx: Context,
  id: Id<"ordr">,
  order: Order,
  { feeOnBuyerBps, bondBps }: Ruling,
): Amount {
  const { terms, reserve, bond, ruling } = order;
  if (ruling !== undefined) {
    const { arbiterFee: amount, currency } = terms;
    const buyerPart = bpsOf(amount, feeOnBuyerBps);
    payFromHold(ctx, reserve, ruling.by, buyerPart);
    const fromBond = Amount.of(amount - buyerPart);
    payFromHold(ctx, bond, ruling.by, fromBond);
    if (amount > 0)
      ctx.emit(paid, { order: id, payee: ruling.by, currency, amount, what: "arbiter", fromBond });
  }
  const forfeited = bpsOf(holdBalance(ctx, bond), bondBps);
  payFromHold(ctx, bond, terms.buyer, forfeited);
  refundHold(ctx, reserve);
  refundHold(ctx, bond);
  return forfeited;
}

/** The side that lost the ruling, for reputation. A buyer cannot lose a dispute that it did not open. */
function loserOf(order: Order): Side | "nobody" | undefined {
  const { ruling } = order;
  if (ruling === undefined) return undefined;
  const { voidUnits, buyerBps, bondBps } = ruling.ruling;
  const isVoid = voidUnits.length > 0 && !wasShippingBlocked(order);
  if (isVoid || buyerBps > 0 || bondBps > 0) return "maker";
  return order.dispute?.by === undefined ? "nobody" : "buyer";
}

// Disputes, rulings and missed deadlines. The arbiter has a limited time to rule (the
// `rulingTerm` parameter), and then the backup arbiter gets the same time. If neither rules, the buyer pays
// for the acceptable units that it has received.
//
// A ruling takes effect after a delay, which gives buyer and maker time to agree on something else.

interface DisputeCause {
  /** Absent if a suspect seal or a deadline caused the dispute. */
  readonly by?: Id<"acct">;
  readonly digest?: Digest;
  readonly isPenaltyOnly?: true;
}

/** Emits `statusChanged`, `disputed`. */
export function openDispute(
  ctx: Context,
  id: Id<"ordr">,
  { by, digest, isPenaltyOnly }: DisputeCause = {},
): void {
  changeOrder(ctx, id, {
    dispute: { by, at: ctx.now, isBackup: false, isPenaltyOnly },
    until: fromNow(ctx, "rulingTerm"),
    status: "DISPUTED",
  });
  ctx.emit(disputed, { order: id, by, digest });
}

export const dispute = operation({
  name: "order.dispute",
  number: 617,
  fields: { order: orderId, digest: digestSchema },
  who: "The order's buyer",
  rights: { staff: ["buyer", "integration"], session: "daily", essential: true },
  description:
    "Dispute a delivered order before the buyer's review window ends, or a rate-card order from its shipping onwards. The `rulingTerm` parameter sets how long the arbiter then has to rule.",
  events: [statusChanged, disputed],
  alwaysAllowed: true,
  objects: (fields) => [fields.order],
  run(ctx, { order: id, digest }) {
    // a rate-card order settles if the buyer stays silent, so a lost parcel must be reportable.
    const inTransit = ctx.require(orders, id).purchase === undefined ? [] : (["SHIPPED"] as const);
    const { terms } = requireOwnOrder(ctx, id, "DELIVERED", ...inTransit);
    requireActing(ctx, terms.buyer);
    addDocument(ctx, id, "dispute", digest);
    openDispute(ctx, id, { by: ctx.acting, digest });
  },
});

function disputeOf(ctx: Context, id: Id<"ordr">): Dispute {
  const order = ctx.require(orders, id);
  const { buyer, maker, inspector, carrier, backupArbiter } = order.terms;
  return {
    case: { kind: "order", id },
    sides: [buyer, maker, inspector, carrier].filter((it) => it !== undefined),
    arbiter: currentArbiter(order),
    hasBackup: order.dispute?.isBackup !== true,
    documents: (ctx.get(orderDocuments, id) ?? []).map((it) => [it.by, it.digest] as const),
    appoint(successor) {
      removeDependent(ctx, backupArbiter);
      addDependent(ctx, successor);
      const terms = { ...order.terms, backupArbiter: successor };
      ctx.put(orders, id, { ...order, terms });
      shareVersion(ctx, terms, []);
      // A timer must not refuse, which `revealPart` does for a part without a file.
      const hasFile = ctx.get(attachments, { kind: "version", id: terms.version })?.[0] !== undefined;
      if (isPartOrder(ctx, order) && hasFile) revealPart(ctx, terms);
    },
    // Moving the due date as well would reduce the late penalty.
    postpone: (by) => postponeUntil(ctx, orders, id, by),
  };
}

export const rulingTermEnds = timer({
  ...TIMERS.rulingTermEnds,
  number: 613,
  description:
    "Pass an undecided dispute to the backup arbiter. If the backup does not rule in time either, settle the order. The buyer then pays for the units it received, except those that failed inspection, still need one, or had a fault before their handover. If only the late penalty was disputed, it pays for all units.",
  events: [...SETTLEMENT_EVENTS, ...CANCELLATION_EVENTS, granted, deadlineExtended],
  run(ctx, { order: id }): void {
    if (extendDispute(ctx, rulingTermEnds, { order: id }, disputeOf(ctx, id))) return;
    const order = ctx.require(orders, id);
    const { dispute: current } = order;
    if (current !== undefined && !current.isBackup) {
      const until = fromNow(ctx, "rulingTerm");
      changeOrder(ctx, id, { dispute: { ...current, isBackup: true }, until });
      return;
    }
    const contested = current?.isPenaltyOnly ? [] : order.units;
    const voidUnits = contested.filter(
      (unit) => !isPayableByDefault(ctx, order, unit) || isVoidedByMark(ctx, order, unit),
    );
    settle(ctx, id, { ...PAY_IN_FULL, voidUnits });
  },
  postpone: postponeOrder,
  refund: refundOrder,
});

/** Whether the buyer pays for this unit when no arbiter rules. */
function isPayableByDefault(ctx: Context, { terms, received }: Order, unit: Id<"unit">): boolean {
  const record = ctx.require(units, unit);
  const lacksInspection = record.quality === "NONE" && terms.releaseInspection;
  const isFaulty = hasFailedInspection(ctx, record) || hasMakersFault(record);
  return includesId(received, unit) && !isFaulty && !lacksInspection;
}

export function checkVoidUnits(order: Order, { voidUnits }: Ruling): void {
  const remaining = new Set(order.units.map(bytesToKey));
  for (const unit of voidUnits) check(remaining.delete(bytesToKey(unit)), "INVALID_VOID_UNITS", { unit });
}

export const rule = operation({
  name: "order.rule",
  number: 618,
  fields: { order: orderId, ruling: rulingSchema, digest: digestSchema },
  who: "The order's arbiter or, if it has not ruled in time, only the backup arbiter",
  rights: { staff: [], session: "scoped", essential: true },
  description:
    "Rule on a disputed order: list the units that the buyer need not pay for, waive any part of the late penalty, and divide the maker's earnings, the bond and the arbiter's fee. The ruling cannot be replaced and takes effect after the `settlementDelay` parameter.",
  codes: ["INVALID_VOID_UNITS"],
  events: [statusChanged, ruled],
  alwaysAllowed: true,
  objects: (fields) => [fields.order],
  run(ctx, { order: id, ruling, digest }) {
    const order = requireOwnOrder(ctx, id, "DISPUTED");
    const by = currentArbiter(order);
    requireArbiter(ctx, by);
    checkVoidUnits(order, ruling);
    const until = fromNow(ctx, "settlementDelay");
    changeOrder(ctx, id, { ruling: { by, at: ctx.now, ruling }, until, status: "RULED" });
    addDocument(ctx, id, "ruling", digest);
    const { voidUnits, buyerBps } = ruling;
    ctx.emit(ruled, { order: id, by, voided: voidUnits.length, buyerBps, digest });
  },
});

export const rulingTakesEffect = timer({
  ...TIMERS.rulingTakesEffect,
  number: 614,
  description: "Settle the order according to the ruling.",
  events: [...SETTLEMENT_EVENTS, ...CANCELLATION_EVENTS],
  run(ctx, { order: id }) {
    const { ruling } = ctx.require(orders, id);
    if (ruling !== undefined) settle(ctx, id, ruling.ruling);
  },
  postpone: postponeOrder,
  refund: refundOrder,
});

export const productionEnds = timer({
  ...TIMERS.productionEnds,
  number: 611,
  description:
    "Cancel an order that has not shipped by `dueAt` plus the grace period `lateMax`. The buyer receives a refund and the maker's bond. If the order is in transit, a third party blocked shipping, a registrar restricted the maker or the inspector, or a design's owner may have withheld the licence, the file or a part, open a dispute instead. Settle a shipped rate-card order whose buyer has reported no problem.",
  events: [...SETTLEMENT_EVENTS, ...CANCELLATION_EVENTS, disputed],
  run(ctx, { order: id }) {
    const order = ctx.require(orders, id);
    const excuses = [
      mayBeDeniedParts,
      mayBeDeniedKey,
      wasRestricted,
      hasLostConsent,
      hasLostLotCertificate,
      hasLostStandard,
      cannotRepair,
    ];
    const isBlocked = order.status === "READY" && isBlockedByThirdParty(ctx, order);
    if (isPresumedDelivered(ctx, order) && !hasWarnings(ctx, order)) releaseEscrow(ctx, id);
    else if (order.status === "SHIPPED" || isBlocked || mayLackLicence(ctx, order)) openDispute(ctx, id);
    else if (excuses.some((it) => it(ctx, order))) {
      stopProduction(ctx, id, order);
      openDispute(ctx, id);
    } else cancelForDefault(ctx, id);
  },
  postpone: postponeOrder,
  refund: refundOrder,
});

/** the maker cannot repair a frozen unit, so a buyer that took it early could keep it and get the bond too. */
function cannotRepair(ctx: Context, { status, units: made }: Order): boolean {
  const needsRepair = (id: Id<"unit">) => {
    const { quality, isUnserviceable } = ctx.require(units, id);
    return quality === "FAIL" || isUnserviceable === true;
  };
  return status === "READY" && made.some((id) => needsRepair(id) && isFrozen(ctx, id));
}

/** a unit of such a lot cannot ship, so the job that made it counts even after it has ended. */
function hasLostLotCertificate(ctx: Context, order: Order): boolean {
  if (order.status !== "MAKING") return false;
  const used = distinct([...order.jobs, ...order.units.map((id) => ctx.require(units, id).job)]);
  return order.hadLostLot === true || usesLostLot(ctx, order, used);
}

/** a job cannot use a lot whose required certificate someone else has ended. */
export function usesLostLot(ctx: Context, order: Order, used: readonly Id<"job">[]): boolean {
  const { terms } = order;
  if (terms.lotStandards.length === 0) return false;
  const reserved = distinct(used.flatMap((job) => ctx.require(jobs, job).lots.map((it) => it.lot)));
  const issued = distinct(reserved.flatMap((lot) => ctx.require(lots, lot).certificates));
  return issued.some((id) => {
    const { standard, revokedBy } = ctx.require(certificates, id);
    if (!includesId(terms.lotStandards, standard)) return false;
    return (
      (revokedBy !== undefined || wasFlagged(ctx, order, id)) && !wasLostBeforeCommitment(ctx, order, id)
    );
  });
}

/** nobody can certify under a withdrawn standard. `isBlockedByThirdParty` covers an order that has all its units. */
function hasLostStandard(ctx: Reader, order: Order): boolean {
  const { lotStandards, unitStandards } = order.terms;
  return (
    order.status !== "READY" && [...lotStandards, ...unitStandards].some((it) => wasWithdrawn(ctx, order, it))
  );
}

function wasWithdrawn(ctx: Reader, order: Order, standard: Id<"stnd">): boolean {
  return isSince(ctx.get(revocationTimes, standard), commitTime(order));
}

function isSince(time: Nanos | undefined, start: Nanos): boolean {
  return time !== undefined && time >= start;
}

/** a maker could otherwise keep such a certificate as an excuse for every later order. */
function wasLostBeforeCommitment(ctx: Reader, order: Order, id: Id<"cert">): boolean {
  const { accreditation, until } = ctx.require(certificates, id);
  const { suspendedAt, holder } = ctx.require(accreditations, accreditation);
  const issuer = ctx.require(participants, holder);
  const times = [
    until,
    suspendedAt,
    issuer.status === "SUSPENDED" ? issuer.lastSuspendedAt : undefined,
    ctx.get(revocationTimes, id),
    ctx.get(revocationTimes, accreditation),
  ];
  return times.some((it) => it !== undefined && it < commitTime(order));
}

/**
 * whether the certificate's accreditation or issuer is out of good standing, or had a suspension that began after
 * the commitment and lasted until the order existed. A firm offer or a bid commits the maker before that.
 */
function wasFlagged(ctx: Reader, order: Order, id: Id<"cert">): boolean {
  const { accreditation } = ctx.require(certificates, id);
  if (!isInGoodStanding(ctx, accreditation)) return true;
  const record = ctx.require(accreditations, accreditation);
  return [record, ctx.require(participants, record.holder)].some(
    (it) => isSince(it.lastSuspendedAt, commitTime(order)) && isSince(it.reinstatedAt, order.placedAt),
  );
}

/** a registrar could otherwise stop the work, and so give the late penalty or the bond to the buyer. */
function wasRestricted(ctx: Context, order: Order): boolean {
  const { maker, inspector } = order.terms;
  // No order is placed with a restricted party, so an earlier restriction had ended.
  const isRestricted = (party: Id<"acct">) =>
    [commitTime(order), order.placedAt].every((it) =>
      isSince(ctx.require(participants, party).restrictedAt, it),
    );
  // An inspector has nothing to do until a unit exists.
  return (
    isRestricted(maker) || (order.units.length > 0 && inspector !== undefined && isRestricted(inspector))
  );
}

/**
 * a buyer's silence never pays for such a unit. It may have been rejected or sent for repair, so an arbiter must
 * decide. Present custody is not enough: the maker can pass the unit on. An offer to the maker is not a return,
 * because the buyer could otherwise delay every payment without opening a dispute.
 */
export function hasReturnedUnit({ units: made, received, hadReturn }: Order): boolean {
  return hadReturn === true && received.length < made.length;
}

function isOfferedToMaker(ctx: Context, { maker }: Terms, unit: Id<"unit">): boolean {
  return isSameId(ctx.require(units, unit).offer?.to, maker);
}

/** a buyer that has refused or returned a unit is not silent, so its order goes to the arbiter. */
function isPresumedDelivered(ctx: Context, order: Order): boolean {
  const { purchase, status, terms, units: made, received } = order;
  const isWithBuyer = (unit: Id<"unit">) =>
    includesId(received, unit) || isSameId(ctx.require(units, unit).offer?.to, terms.buyer);
  return purchase !== undefined && status === "SHIPPED" && made.every(isWithBuyer) && !hasReturnedUnit(order);
}

/**
 * whether the design's owner may have kept the maker from starting. The owner can be the buyer or its
 * friend, and the ledger cannot check that a file decrypts, so an arbiter must decide (ADR 38). A maker that
 * had the file before it committed could check it, and a maker that opened a job declared itself ready.
 */
function mayLackLicence(ctx: Context, order: Order): boolean {
  const { status, terms, licence } = order;
  if (status !== "ACCEPTED") return false;
  const version = ctx.require(designVersions, terms.version);
  if (isLicenceFree(version) || (licence !== undefined && hadFileBeforeCommitting(ctx, order))) return false;
  return isImpartial(ctx, terms.maker, ctx.require(designs, version.design).owner, ctx.now);
}

/** F-14: each machine needs its own release, so the owner of a direct file can also stop a job that is open. */
function mayBeDeniedKey(ctx: Context, { status, terms }: Order): boolean {
  const id = status === "ACCEPTED" || status === "MAKING" ? designFileOf(ctx, terms.version) : undefined;
  const file = id && ctx.require(files, id);
  return file?.isDirect === true && isImpartial(ctx, terms.maker, fileOwner(ctx, file), ctx.now);
}

/** PT-3, D-10: an owner can stop another buyer's order even during production, which must not cost the maker its bond. */
function hasLostConsent(ctx: Context, order: Order): boolean {
  const { version, maker, buyer } = order.terms;
  const owner = ownerOfVersion(ctx, version);
  if (order.status === "READY" || owner === undefined || !isImpartial(ctx, maker, owner, ctx.now))
    return false;
  if (order.licence !== undefined) {
    const unfinished = order.jobs.map((it) => ctx.require(jobs, it)).filter((it) => it.made < it.quantity);
    const used = [order, ...unfinished].map((it) => it.licence && ctx.require(licences, it.licence));
    return order.hadStoppedJob === true || used.some((it) => it?.stoppedBy !== undefined);
  }
  const withdrawnAt = ctx.get(partShares, { version, with: maker })?.withdrawnAt;
  return withdrawnAt !== undefined && withdrawnAt >= commitTime(order) && !isSameId(owner, buyer);
}

function designFileOf(ctx: Context, id: Id<"vers">): Id<"file"> | undefined {
  return ctx.get(attachments, { kind: "version", id })?.find((it) => it.role === "content")?.file;
}

/** A request that is being challenged does not count. A refunded one is no longer in `firstRequests`. */
function hadFileBeforeCommitting(ctx: Context, order: Order): boolean {
  const { version, maker } = order.terms;
  const file = designFileOf(ctx, version);
  const first = file && ctx.get(firstRequests, { file, requester: maker });
  if (first === undefined) return false;
  const { at, status } = ctx.require(fileRequests, first);
  return at < commitTime(order) && status !== "CHALLENGED";
}

function commitTime({ committedAt }: Order): Nanos {
  return must(committedAt, "the time at which the maker committed");
}

/** F-7: the ruling must follow the commitment. Otherwise one ruling would release the maker from every later order. */
export function releasesMaker(state: StateView, order: Order, request: FileRequest): boolean {
  const { maker, version, kit } = order.terms;
  const { requester, status, statusAt, challenge } = request;
  const file = must(state.get(files, request.file), "the file of a request");
  // F-14: a maker could otherwise leave any order for its own design by not answering itself.
  if (challenge === undefined && !isImpartial(state, maker, fileOwner(state, file), statusAt)) return false;
  // Nor may it end its own licence, which removes the request from the owner's inbox.
  if (challenge === undefined && !awaitsRelease(state, { ...request, status: "WAITING" }, statusAt))
    return false;
  const subject = file.attachedTo?.id;
  const isRelevant = equalBytes(requester, maker) && (isSameId(subject, version) || isSameId(subject, kit));
  return isRelevant && status === "REFUNDED" && statusAt > commitTime(order);
}

export const leave = operation({
  name: "order.leave",
  number: 623,
  fields: { order: orderId, request: fileRequestId },
  who: "The order's maker",
  rights: { staff: ["production", "integration"], session: "scoped", essential: true },
  description:
    "Cancel an accepted order without penalty, because an arbiter upheld your challenge of a file of its design or kit, or the file's owner did not release its key. The refund must be later than your commitment to the order, and you must not have opened a job for it. The buyer is refunded and you get the bond back.",
  codes: ["NO_RULING"],
  events: CANCELLATION_EVENTS,
  alwaysAllowed: true,
  objects: (fields) => [fields.order],
  run(ctx, { order: id, request }) {
    const order = requireOwnOrder(ctx, id, "ACCEPTED");
    requireActing(ctx, order.terms.maker);
    check(releasesMaker(ctx, order, ctx.require(fileRequests, request)), "NO_RULING");
    const { escrow, reserve, bond } = cancelOrder(ctx, id, "left");
    for (const hold of [escrow, reserve, bond]) refundHold(ctx, hold);
  },
});

/** the maker forfeits its bond. It keeps the units it made, with their royalties still due. */
function cancelForDefault(ctx: Context, id: Id<"ordr">): void {
  const { terms, escrow, reserve, bond } = cancelOrder(ctx, id, "defaulted");
  refundHold(ctx, escrow);
  refundHold(ctx, reserve);
  const { maker, buyer, quantity, unitPrice, currency } = terms;
  const amount = holdBalance(ctx, bond);
  payFromHold(ctx, bond, buyer, amount);
  if (amount > 0)
    ctx.emit(paid, { order: id, payee: buyer, currency, amount, what: "default", fromBond: amount });
  const value = quantity * unitPrice;
  recordOrderOutcome(ctx, { maker, buyer, value, isSettled: false, onTime: false, disputed: false });
}

// release conditions are the evidence that lets an order settle without the buyer's confirmation.
// Inspections, certificates and seals are checked before shipping. The buyer's seal proofs are checked after
// delivery.

/** The checks before shipping only read, so a node can also apply them outside a block. */
type Reader = Pick<Context, "get" | "require" | "now">;

/** A reason why units cannot ship. The first four are outside the maker's control. */
export type Obstacle =
  | "custody"
  | "inspection"
  | "activation"
  | "suspectSeal"
  | "quality"
  | "seal"
  | "certificates"
  | "parts";

const THIRD_PARTY_OBSTACLES: ReadonlySet<Obstacle> = new Set([
  "custody",
  "inspection",
  "activation",
  "suspectSeal",
]);

export function shippingObstacles(ctx: Reader, order: Order): ReadonlySet<Obstacle> {
  const { terms, units: ids, status } = order;
  const found = new Set<Obstacle>(lacksParts(ctx, order) ? ["parts"] : []);
  for (const id of ids) {
    if (status === "READY" && isWithheld(ctx, id, order)) found.add("custody");
    if (terms.releaseInspection) {
      const { quality } = ctx.require(units, id);
      if (quality === "NONE") found.add("inspection");
      if (quality === "FAIL") found.add("quality");
    }
    const obstacle = sealObstacle(ctx, id, terms);
    if (obstacle !== undefined) found.add(obstacle);
  }
  if (terms.releaseCertificates && !areCertified(ctx, ids, terms)) found.add("certificates");
  return found;
}

/** An inspector or carrier that keeps a unit blocks shipping, unless it has offered the unit back or the buyer has had it. */
function isWithheld(ctx: Reader, unit: Id<"unit">, { terms, received }: Order): boolean {
  const { inspector, carrier, maker } = terms;
  const record = ctx.require(units, unit);
  const isOfferedBack = record.offer !== undefined && equalBytes(record.offer.to, maker);
  const isKept = [inspector, carrier].some((it) => it !== undefined && isHeldBy(record, it));
  return isKept && !isOfferedBack && !includesId(received, unit);
}

function sealObstacle(ctx: Reader, unit: Id<"unit">, terms: Terms): Obstacle | undefined {
  if (sealsReady(ctx, unit, terms)) return undefined;
  const seals = sealsOf(ctx, unit).filter(({ notice }) => notice === undefined);
  if (seals.some(({ status }) => status === "SUSPECT")) return "suspectSeal";
  const areUsable = seals.every(({ status }) => status === "ACTIVE" || status === "BOUND");
  const awaitsInspector = terms.activation === "inspector" && seals.length > 0 && areUsable;
  return awaitsInspector ? "activation" : "seal";
}

/** the time that a maker needs to ship once a third party no longer prevents it. */
export const SHIPPING_TIME_MIN = DAY;

/** whether shipping is blocked only for reasons outside the maker's control, or was until the last day. */
function isBlockedByThirdParty(ctx: Reader, order: Order): boolean {
  const obstacles = shippingObstacles(ctx, order);
  if ([...obstacles].some((it) => it !== "certificates" && !THIRD_PARTY_OBSTACLES.has(it))) return false;
  const isCovered = (counts: CertificateTest, terms = order.terms) =>
    areCertified(ctx, order.units, terms, counts);
  const isObtainable = (standard: Id<"stnd">) =>
    !wasWithdrawn(ctx, order, standard) &&
    !isSince(ctx.require(standards, standard).lostAssessorAt, order.placedAt);
  const { lotStandards, unitStandards } = order.terms;
  // An issuer or its overseer could otherwise give the bond to the buyer by ending a certificate, or by replacing it late.
  if (obstacles.has("certificates"))
    return isCovered(
      (id) =>
        (certificateStatus(ctx, id, ctx.now) !== "EXPIRED" || wasFlagged(ctx, order, id)) &&
        !wasLostBeforeCommitment(ctx, order, id),
      {
        ...order.terms,
        lotStandards: lotStandards.filter(isObtainable),
        unitStandards: unitStandards.filter(isObtainable),
      },
    );
  if (obstacles.size > 0 || order.wasUnblockedLate === true) return true;
  const isTimely = (id: Id<"cert">) => ctx.require(certificates, id).issuedAt + SHIPPING_TIME_MIN <= ctx.now;
  const wasUsable = (id: Id<"cert">) => isValid(ctx, id) && isTimely(id) && !wasFlagged(ctx, order, id);
  return order.terms.releaseCertificates && !isCovered(wasUsable);
}

/** Whether the order has release conditions, all of them are met, and the buyer has received every unit. */
export function isEvidenceComplete(ctx: Context, id: Id<"ordr">, order: Order): boolean {
  const { terms, units: made, received } = order;
  const { releaseSeal, releaseInspection, releaseCertificates } = terms;
  if (!(releaseSeal || releaseInspection || releaseCertificates)) return false;
  if (received.length < made.length) return false;
  if (releaseSeal && !made.every((unit) => hasReceiptProof(ctx, unit, id))) return false;
  const obstacles = shippingObstacles(ctx, order);
  return !(obstacles.has("inspection") || obstacles.has("quality") || obstacles.has("certificates"));
}

type CertificateTest = (id: Id<"cert">) => boolean;

/** Whether every unit, and every lot that their jobs used, is certified to the required standards. */
function areCertified(
  ctx: Reader,
  ids: readonly Id<"unit">[],
  terms: Terms,
  counts: CertificateTest = (id) => isValid(ctx, id),
): boolean {
  const jobIds = distinct(ids.map((id) => ctx.require(units, id).job));
  const inputs = jobIds.map((job) => ctx.require(jobs, job).lots);
  // A job that consumed nothing would meet every standard.
  if (terms.lotStandards.length > 0 && inputs.some((all) => all.every((it) => it.consumed === undefined)))
    return false;
  const lotIds = distinct(inputs.flat().map((it) => it.lot));
  // Cache the lookups: an order's units can come from thousands of lots that share certificates.
  const cache = new Map<string, string | undefined>();
  const standardOf = (id: Id<"cert">) => {
    const key = bytesToKey(id);
    if (!cache.has(key))
      cache.set(key, counts(id) ? bytesToKey(ctx.require(certificates, id).standard) : undefined);
    return cache.get(key);
  };
  const covers = (issued: readonly Id<"cert">[], required: Terms["lotStandards"]) => {
    if (required.length === 0) return true;
    const met = new Set(issued.map(standardOf));
    return required.every((standard) => met.has(bytesToKey(standard)));
  };
  return (
    ids.every((id) => covers(ctx.get(unitCertificates, id) ?? [], terms.unitStandards)) &&
    lotIds.every((lot) => covers(ctx.require(lots, lot).certificates, terms.lotStandards))
  );
}

function distinct<T extends Uint8Array>(ids: readonly T[]): readonly T[] {
  return [...new Map(ids.map((id) => [bytesToKey(id), id])).values()];
}

function isValid(ctx: Reader, id: Id<"cert">): boolean {
  return certificateStatus(ctx, id, ctx.now) === "VALID";
}
