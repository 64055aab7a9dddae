/**
 * Core deposits (RM-5, RM-6). A core is a used part that goes back to a seller for remanufacturing.
 *
 *   sale → HELD → return → RETURNED → dispute → DISPUTED
 *   HELD → no return in time → FORFEITED
 *   any open status → refund, or no action in time after the return → REFUNDED
 *   DISPUTED → ruling → REFUNDED or FORFEITED
 *
 * A deposit has exactly one timer until its status is final.
 */

import {
  boolean,
  type Digest,
  digestSchema,
  equalBytes,
  type Id,
  must,
  Nanos,
  optional,
} from "@touchmark/core";
import {
  type Context,
  check,
  choice,
  closeObject,
  event,
  fromNow,
  operation,
  postHold,
  postponeUntil,
  refuse,
  releaseHold,
  removeDependent,
  requireActing,
  timer,
} from "@touchmark/engine";
import { designVersions } from "../../records/designs.ts";
import { type CoreDeposit, coreDepositId, coreDeposits } from "../../records/remanufacture.ts";
import { unitId } from "../../records/units.ts";
import {
  type Dispute,
  deadlineExtended,
  drawnDispute,
  extendDispute,
  requireArbiter,
} from "../../shared/arbitration/disputes.ts";
import {
  advanceDraw,
  cancelDraw,
  DRAW_EVENTS,
  type DrawTerms,
  drawStarted,
  hasOutsideArbiter,
  postponeDraw,
  requireAnyArbiter,
  startDraw,
} from "../../shared/arbitration/draws.ts";
import { DEPOSIT_ENDS } from "../../shared/digital-thread/core-deposits.ts";
import { accepted, CUSTODY_EVENTS } from "../../shared/digital-thread/events.ts";
import {
  coreReturned,
  depositFields,
  depositReaders,
} from "../../shared/digital-thread/later-life-events.ts";
import { offerCustody } from "../../shared/digital-thread/transitions.ts";
import { changeUnit, emitUnitEvent } from "../../shared/digital-thread/unit-writer.ts";
import { IN_HAND_CODES, requireUnitInHand } from "./work.ts";

const disputed = event(
  "core.disputed",
  1412,
  { deposit: coreDepositId, digest: digestSchema, until: Nanos.schema },
  depositReaders,
);
/** `digest` identifies the arbiter's ruling, if there was one. */
const ended = event(
  "core.depositEnded",
  1413,
  { ...depositFields, outcome: choice(["REFUNDED", "FORFEITED"]), digest: optional(digestSchema) },
  depositReaders,
);

function endDeposit(ctx: Context, id: Id<"core">, outcome: "REFUNDED" | "FORFEITED", digest?: Digest): void {
  const record = ctx.require(coreDeposits, id);
  const { buyer, seller, currency, amount } = record;
  const hold = must(record.hold, "the hold of an open deposit");
  if (outcome === "REFUNDED") releaseHold(ctx, hold);
  else postHold(ctx, hold, seller, amount);
  cancelDraw(ctx, { kind: "core", id });
  closeObject(ctx, buyer);
  removeDependent(ctx, seller);
  ctx.put(coreDeposits, id, { ...record, hold: undefined, until: undefined, status: outcome });
  ctx.emit(ended, { deposit: id, buyer, seller, currency, amount, outcome, digest });
}

function drawTermsOf(id: Id<"core">, { buyer, seller }: CoreDeposit, digest: Digest): DrawTerms {
  return { case: { kind: "core", id }, filer: seller, respondent: buyer, documents: [[seller, digest]] };
}

function disputeOf(ctx: Context, id: Id<"core">): Dispute | undefined {
  const record = ctx.require(coreDeposits, id);
  const { dispute } = record;
  if (dispute === undefined) return undefined;
  return drawnDispute(ctx, drawTermsOf(id, record, dispute.digest), dispute.arbiter, (arbiter) =>
    ctx.put(coreDeposits, id, { ...record, dispute: { ...dispute, arbiter } }),
  );
}

export const depositEnds = timer({
  ...DEPOSIT_ENDS,
  number: 1410,
  description:
    "Draw the arbiter of a disputed core, or end a core deposit. It goes to the seller if no core was returned. It is refunded if the seller did not dispute the core in time, or no arbiter ruled in time.",
  events: [ended, ...DRAW_EVENTS, deadlineExtended],
  run(ctx, { deposit: id }): void {
    if (extendDispute(ctx, depositEnds, { deposit: id }, disputeOf(ctx, id))) return;
    const record = ctx.require(coreDeposits, id);
    const { dispute, status } = record;
    const isDrawing = dispute !== undefined && dispute.arbiter === undefined;
    const step = isDrawing && advanceDraw(ctx, drawTermsOf(id, record, dispute.digest), "rulingTerm");
    if (!step) return endDeposit(ctx, id, status === "HELD" ? "FORFEITED" : "REFUNDED");
    const { arbiter, until } = step;
    ctx.put(coreDeposits, id, { ...record, dispute: { ...dispute, arbiter }, until });
    ctx.setTimer(DEPOSIT_ENDS, until, { deposit: id });
  },
  postpone(ctx, { deposit }, by) {
    postponeDraw(ctx, { kind: "core", id: deposit }, by);
    return postponeUntil(ctx, coreDeposits, deposit, by);
  },
  refund: (ctx, { deposit }) => endDeposit(ctx, deposit, "REFUNDED"),
});

/** Requires one of the statuses and its deadline, and cancels the timer that would end it. */
function leaveStatus(
  ctx: Context,
  id: Id<"core">,
  { status, until }: CoreDeposit,
  ...expected: readonly CoreDeposit["status"][]
): void {
  if (until === undefined || !expected.includes(status)) {
    refuse("WRONG_STATUS", { status, expected: expected.join(" or ") });
  }
  check(ctx.now <= until, "DEADLINE_PASSED");
  ctx.cancelTimer(depositEnds, until, { deposit: id });
}

export const returnCore = operation({
  name: "core.return",
  number: 1410,
  fields: { deposit: coreDepositId, unit: unitId },
  who: "The buyer that paid the deposit",
  rights: { staff: ["integration"], session: "scoped", essential: true },
  staffCost: { counted: "The unit, as a transfer" },
  description:
    "Return a LIVE unit of the same design, which you own and hold, before the deposit's deadline. The seller becomes its owner at once and is offered custody. The deposit is refunded after the `coreReviewTerm` parameter unless the seller disputes the core.",
  codes: [...IN_HAND_CODES, "CORE_MISMATCH"],
  events: [accepted, coreReturned, ...CUSTODY_EVENTS],
  // A suspension must not make the buyer forfeit the deposit.
  alwaysAllowed: true,
  objects: ({ deposit, unit }) => [deposit, unit],
  run(ctx, { deposit: id, unit }) {
    const record = ctx.require(coreDeposits, id);
    const { buyer, seller } = record;
    requireActing(ctx, buyer);
    leaveStatus(ctx, id, record, "HELD");
    const core = requireUnitInHand(ctx, unit);
    check(equalBytes(ctx.require(designVersions, core.version).design, record.design), "CORE_MISMATCH");

    // RM-6: the seller agreed to take a core when it asked for the deposit, so it cannot keep the deposit by
    // refusing one.
    changeUnit(ctx, unit, { owner: seller });
    emitUnitEvent(ctx, accepted, { unit, what: "ownership", from: buyer, to: seller, price: undefined });

    const until = fromNow(ctx, "coreReviewTerm");
    ctx.put(coreDeposits, id, { ...record, core: unit, until, status: "RETURNED" });
    ctx.setTimer(depositEnds, until, { deposit: id });
    emitUnitEvent(ctx, coreReturned, { unit, deposit: id, until });
    offerCustody(ctx, unit, seller, fromNow(ctx, "deadlineMax"));
  },
});

export const refund = operation({
  name: "core.refund",
  number: 1411,
  fields: { deposit: coreDepositId },
  who: "The seller",
  rights: { staff: [], withApproval: ["integration"], session: "scoped", essential: true },
  staffCost: { counted: "The deposit, unless an undisputed core has come back" },
  description: "Refund an open core deposit now, whether or not a core was returned.",
  events: [ended],
  alwaysAllowed: true,
  objects: (fields) => [fields.deposit],
  run(ctx, { deposit: id }) {
    const record = ctx.require(coreDeposits, id);
    requireActing(ctx, record.seller);
    leaveStatus(ctx, id, record, "HELD", "RETURNED", "DISPUTED");

    // I-21: the seller gives up its claim to the deposit, unless it has a core that it does not dispute.
    if (record.status !== "RETURNED") ctx.countOutflow(record.seller, record.currency, record.amount);

    endDeposit(ctx, id, "REFUNDED");
  },
});

export const dispute = operation({
  name: "core.dispute",
  number: 1412,
  fields: { deposit: coreDepositId, digest: digestSchema },
  who: "The seller",
  rights: { staff: [], session: "scoped", essential: true },
  description:
    "Claim, before the review period ends, that a returned core did not arrive or is unusable. An arbiter that is independent of both sides is drawn after the `caseAnswerTerm` parameter. It has the `rulingTerm` parameter to rule.",
  events: [disputed, drawStarted],
  alwaysAllowed: true,
  objects: (fields) => [fields.deposit],
  run(ctx, { deposit: id, digest }) {
    const record = ctx.require(coreDeposits, id);
    requireActing(ctx, record.seller);
    leaveStatus(ctx, id, record, "RETURNED");

    const terms = drawTermsOf(id, record, digest);
    requireAnyArbiter(hasOutsideArbiter(ctx, terms));
    const until = startDraw(ctx, terms);

    ctx.put(coreDeposits, id, {
      ...record,
      dispute: { arbiter: undefined, digest },
      until,
      status: "DISPUTED",
    });
    ctx.setTimer(depositEnds, until, { deposit: id });
    ctx.emit(disputed, { deposit: id, digest, until });
  },
});

export const rule = operation({
  name: "core.rule",
  number: 1413,
  fields: { deposit: coreDepositId, upheld: boolean, digest: digestSchema },
  who: "The dispute's arbiter",
  rights: { staff: [], session: "scoped", essential: true },
  description:
    "Decide a dispute about a core before its deadline. If it is upheld, the seller receives the deposit. Otherwise the buyer is refunded. The seller keeps the core in both cases.",
  events: [ended],
  alwaysAllowed: true,
  objects: (fields) => [fields.deposit],
  run(ctx, { deposit: id, upheld, digest }) {
    const record = ctx.require(coreDeposits, id);
    requireArbiter(ctx, record.dispute?.arbiter);
    leaveStatus(ctx, id, record, "DISPUTED");
    endDeposit(ctx, id, upheld ? "FORFEITED" : "REFUNDED", digest);
  },
});
