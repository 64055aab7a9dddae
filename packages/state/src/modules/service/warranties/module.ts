/**
 * Warranty claims (RM-12 to RM-15).
 *
 *   claim → OPEN → answer → ANSWERED → dispute → DISPUTED
 *   OPEN → close → WITHDRAWN, or no answer in time → UNHONOURED
 *   ANSWERED → close, or no dispute in time → HONOURED, or REJECTED if the answer gave no remedy
 *   DISPUTED → upheld → UNHONOURED, dismissed → as if closed, or no ruling in time → UNDECIDED
 *
 * A claim is one of the claimant's open objects until its status is final, and has exactly one timer until then.
 */

import { boolean, type Digest, digestSchema, equalBytes, type Id, must, type Nanos } from "@touchmark/core";
import {
  businessTime,
  type Context,
  check,
  closeObject,
  countSchema,
  DEBIT_CODES,
  ESSENTIAL_OBJECTS,
  fromNow,
  HOLDING_CODES,
  type Module,
  openObject,
  operation,
  postHold,
  postponeUntil,
  refuse,
  releaseHold,
  requireActing,
  takeHold,
  timer,
  transferred,
} from "@touchmark/engine";
import { priceSchema } from "../../../records/materials.ts";
import { holdersOf, unitId, units } from "../../../records/units.ts";
import {
  type CLAIM_OUTCOMES,
  openWarrantyClaims,
  remedySchema,
  unhonouredWarranties,
  unitWarranties,
  type WarrantyClaim,
  warrantyClaimId,
  warrantyClaims,
} from "../../../records/warranties.ts";
import {
  type Dispute,
  deadlineExtended,
  drawBackup,
  drawnDispute,
  extendDispute,
  requireArbiter,
} from "../../../shared/arbitration/disputes.ts";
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
} from "../../../shared/arbitration/draws.ts";
import { canArbitrate } from "../../../shared/arbitration/eligibility.ts";
import {
  claimAnswered,
  claimDisputed,
  claimEnded,
  claimOpened,
  claimReassigned,
} from "../../../shared/digital-thread/later-life-events.ts";
import { recordRefund, requireNoReturnSince } from "../../../shared/digital-thread/repayments.ts";
import { isEndOfLife } from "../../../shared/digital-thread/transitions.ts";
import { emitUnitEvent } from "../../../shared/digital-thread/unit-writer.ts";
import { isClaimable } from "../../../shared/digital-thread/warranties.ts";
import { payPrice } from "../../../shared/ownership/offers.ts";

type Outcome = (typeof CLAIM_OUTCOMES)[number];

function about(id: Id<"wclm">, { unit, claimant, warrantor }: WarrantyClaim) {
  return { unit, claim: id, claimant, warrantor };
}

function disputeOf(ctx: Context, id: Id<"wclm">, record: WarrantyClaim): Dispute {
  const drawn = drawnDispute(ctx, drawTermsOf(id, record), record.arbiter, (arbiter) =>
    ctx.put(warrantyClaims, id, { ...record, arbiter }),
  );
  return { ...drawn, hasBackup: record.hasBackup };
}

const claimEnds = timer({
  name: "warranty.claimEnds",
  number: 1450,
  fields: { claim: warrantyClaimId },
  description:
    "Record an unanswered claim as unhonoured, or let an undisputed answer stand. Draw the arbiter of a dispute that has none. A dispute without a ruling passes to a drawn backup, and then ends undecided. All stakes are returned.",
  events: [claimEnded, claimReassigned, ...DRAW_EVENTS, deadlineExtended],
  run(ctx, { claim: id }): void {
    const record = ctx.require(warrantyClaims, id);
    if (record.status === "OPEN") return endClaim(ctx, id, record, "UNHONOURED");
    if (record.status === "ANSWERED") return endClaim(ctx, id, record, outcomeOfAnswer(record));
    if (extendDispute(ctx, claimEnds, { claim: id }, disputeOf(ctx, id, record))) return;
    const next = continueDispute(ctx, id, record);
    if (next === undefined) endClaim(ctx, id, record, "UNDECIDED");
    else enterStatus(ctx, id, { ...record, ...next }, next.until);
  },
  postpone(ctx, { claim: id }, by) {
    postponeDraw(ctx, { kind: "warranty", id }, by);
    return postponeUntil(ctx, warrantyClaims, id, by);
  },
  refund(ctx, { claim: id }) {
    cancelDraw(ctx, { kind: "warranty", id });
    endClaim(ctx, id, ctx.require(warrantyClaims, id), "UNDECIDED");
  },
});

function drawTermsOf(id: Id<"wclm">, record: WarrantyClaim): DrawTerms {
  const { claimant, warrantor, digest } = record;
  const documents = [
    [claimant, digest],
    [warrantor, must(record.answer, "a disputed answer").digest],
  ] as const;
  return { case: { kind: "warranty", id }, filer: claimant, respondent: warrantor, documents };
}

type DisputePeriod = Partial<WarrantyClaim> & { readonly until: Nanos };

/** The next period of a dispute whose deadline has passed. Undefined if no arbiter is left to rule. */
function continueDispute(ctx: Context, id: Id<"wclm">, record: WarrantyClaim): DisputePeriod | undefined {
  if (record.arbiter === undefined) return advanceDraw(ctx, drawTermsOf(id, record), "rulingTerm");
  if (!record.hasBackup) return undefined;
  const arbiter = drawBackup(ctx, { ...disputeOf(ctx, id, record), arbiter: record.arbiter });
  emitUnitEvent(ctx, claimReassigned, { ...about(id, record), arbiter });
  return { arbiter, hasBackup: false, until: fromNow(ctx, "rulingTerm") };
}

function outcomeOfAnswer(record: WarrantyClaim): Outcome {
  return record.answer?.remedy === "none" ? "REJECTED" : "HONOURED";
}

function enterStatus(ctx: Context, id: Id<"wclm">, record: WarrantyClaim, until: Nanos): void {
  ctx.put(warrantyClaims, id, { ...record, until });
  ctx.setTimer(claimEnds, until, { claim: id });
}

/** Requires one of the statuses and its deadline, and cancels the timer that would end it. */
function leaveStatus(
  ctx: Context,
  id: Id<"wclm">,
  { status, until }: WarrantyClaim,
  ...expected: readonly WarrantyClaim["status"][]
): void {
  if (until === undefined || !expected.includes(status)) {
    refuse("WRONG_STATUS", { status, expected: expected.join(" or ") });
  }
  check(ctx.now <= until, "DEADLINE_PASSED");
  ctx.cancelTimer(claimEnds, until, { claim: id });
}

interface Ruling {
  readonly arbiter: Id<"acct">;
  readonly digest: Digest;
}

/** RM-14: the loser of a ruling pays the arbiter from its stake. Every other stake is returned. */
function endClaim(
  ctx: Context,
  id: Id<"wclm">,
  record: WarrantyClaim,
  outcome: Outcome,
  ruling?: Ruling,
): void {
  const { unit, claimant, warrantor, fee } = record;
  const isUnhonoured = outcome === "UNHONOURED";

  const stakes = [
    { payer: warrantor, hold: record.warrantorStake, hasLost: isUnhonoured },
    { payer: claimant, hold: record.claimantStake, hasLost: !isUnhonoured },
  ];
  const refunded: Id<"acct">[] = [];
  for (const { payer, hold, hasLost } of stakes) {
    if (hold === undefined) continue;
    if (ruling !== undefined && hasLost) {
      postHold(ctx, hold, ruling.arbiter, must(fee, "a staked fee").amount);
    } else {
      releaseHold(ctx, hold);
      refunded.push(payer);
    }
  }

  if (isUnhonoured) recordUnhonoured(ctx, record);
  closeObject(ctx, claimant);
  ctx.remove(openWarrantyClaims, { unit, claimant });
  const ended = { warrantorStake: undefined, claimantStake: undefined, until: undefined, status: outcome };
  ctx.put(warrantyClaims, id, { ...record, ...ended });
  emitUnitEvent(ctx, claimEnded, { ...about(id, record), outcome, fee, refunded, ruling });
}

/** RM-15: a warranty counts once, so that one unit cannot be used to ruin a warrantor's record. */
function recordUnhonoured(ctx: Context, { unit, warranty: number, warrantor }: WarrantyClaim): void {
  const record = ctx.require(unitWarranties, unit);
  const total = ctx.get(unhonouredWarranties, warrantor) ?? 0;
  // A warranty that the unit no longer lists has no mark, so it may have been counted already.
  if (record.warranties.find((it) => it.number === number)?.isUnhonoured ?? total > 0) return;
  const warranties = record.warranties.map((it) =>
    it.number === number ? { ...it, isUnhonoured: true } : it,
  );
  ctx.put(unitWarranties, unit, { ...record, warranties });
  ctx.put(unhonouredWarranties, warrantor, total + 1);
}

function stakeFee(ctx: Context, id: Id<"wclm">, { fee }: WarrantyClaim): Id<"hold"> | undefined {
  return fee && takeHold(ctx, { payer: ctx.acting, ...fee, owner: { kind: "object", id } });
}

const claim = operation({
  name: "warranty.claim",
  number: 1450,
  fields: { unit: unitId, warranty: countSchema, digest: digestSchema },
  who: "The unit's owner",
  rights: { staff: ["buyer", "integration"], session: "daily", essential: true },
  staffCost: { none: "A claim has no fee until it is disputed" },
  description:
    "Claim under the unit's warranty with the number `warranty`, before it ends. The unit may be installed in an assembly. You can have one open claim per unit. The warrantor has the `claimAnswerTerm` parameter to answer.",
  codes: ["NO_WARRANTY", "SAME_PARTY"],
  events: [claimOpened],
  alwaysAllowed: true,
  objects: (fields) => [fields.unit],
  run(ctx, { unit, warranty: number, digest }) {
    const claimant = ctx.acting;
    const claimed = ctx.require(units, unit);
    requireActing(ctx, holdersOf(ctx, claimed).owner);
    check(!isEndOfLife(claimed), "WRONG_STATUS", { reason: "the unit is scrapped or retired" });

    const warranty = ctx.get(unitWarranties, unit)?.warranties.find((it) => it.number === number);
    if (warranty === undefined || !isClaimable(warranty, businessTime(ctx, ctx.now))) refuse("NO_WARRANTY");
    const { warrantor, arbiter, fee } = warranty;
    check(!equalBytes(warrantor, claimant), "SAME_PARTY");
    check(ctx.get(openWarrantyClaims, { unit, claimant }) === undefined, "DUPLICATE");

    openObject(ctx, claimant, ESSENTIAL_OBJECTS);
    const id = ctx.newId("wclm");
    ctx.put(openWarrantyClaims, { unit, claimant }, id);
    const record: WarrantyClaim = {
      unit,
      warranty: number,
      claimant,
      warrantor,
      arbiter,
      fee,
      digest,
      openedAt: ctx.now,
      answer: undefined,
      warrantorStake: undefined,
      claimantStake: undefined,
      until: undefined,
      hasBackup: true,
      status: "OPEN",
    };

    const until = fromNow(ctx, "claimAnswerTerm");
    enterStatus(ctx, id, record, until);
    emitUnitEvent(ctx, claimOpened, { ...about(id, record), warranty: number, digest, until });
  },
});

const answer = operation({
  name: "warranty.answer",
  number: 1451,
  fields: { claim: warrantyClaimId, remedy: remedySchema, refund: priceSchema, digest: digestSchema },
  who: "The warrantor",
  rights: {
    staff: [],
    withApproval: ["production", "quality", "integration"],
    session: "daily",
    essential: true,
  },
  staffCost: { counted: "A refund, and the arbiter's fee" },
  description:
    "Answer an open claim with a remedy, or reject it with the remedy `none`. A refund is paid at once. The arbiter's fee is held until the claimant accepts the answer, or the `claimReviewTerm` parameter passes.",
  codes: ["REMEDY_MISMATCH", "ALREADY_REPAID", ...DEBIT_CODES],
  events: [claimAnswered, transferred],
  alwaysAllowed: true,
  objects: (fields) => [fields.claim],
  run(ctx, { claim: id, remedy, refund, digest }) {
    const record = ctx.require(warrantyClaims, id);
    requireActing(ctx, record.warrantor);
    leaveStatus(ctx, id, record, "OPEN");
    check((remedy === "refund") === (refund !== undefined), "REMEDY_MISMATCH");
    payPrice(ctx, record.claimant, refund);
    if (refund !== undefined) {
      requireNoReturnSince(ctx, record.unit, record.openedAt);
      recordRefund(ctx, record.unit);
    }
    // RM-13: a promised remedy needs a stake too. Otherwise promising and doing nothing would be free.
    const answered = { answer: { remedy, refund, digest }, warrantorStake: stakeFee(ctx, id, record) };
    enterStatus(ctx, id, { ...record, ...answered, status: "ANSWERED" }, fromNow(ctx, "claimReviewTerm"));
    emitUnitEvent(ctx, claimAnswered, { ...about(id, record), ...answered.answer, fee: record.fee });
  },
});

const close = operation({
  name: "warranty.close",
  number: 1452,
  fields: { claim: warrantyClaimId },
  who: "The claimant",
  rights: { staff: ["buyer", "integration"], session: "scoped", essential: true },
  staffCost: { approver: "It gives up a claim that has no stated amount" },
  description: "Accept the warrantor's answer, or withdraw a claim that has no answer yet.",
  events: [claimEnded],
  alwaysAllowed: true,
  objects: (fields) => [fields.claim],
  run(ctx, { claim: id }) {
    const record = ctx.require(warrantyClaims, id);
    requireActing(ctx, record.claimant);
    leaveStatus(ctx, id, record, "OPEN", "ANSWERED");
    endClaim(ctx, id, record, record.status === "OPEN" ? "WITHDRAWN" : outcomeOfAnswer(record));
  },
});

const dispute = operation({
  name: "warranty.dispute",
  number: 1453,
  fields: { claim: warrantyClaimId },
  who: "The claimant",
  rights: { staff: ["buyer", "integration"], session: "daily", essential: true },
  staffCost: { counted: "The arbiter's fee" },
  description:
    "Take an answered claim to the warranty's arbiter, because it was rejected or the remedy was not delivered. The arbiter's fee is held. If the warranty names no arbiter that is still eligible and independent of both sides, one is drawn.",
  codes: HOLDING_CODES,
  events: [claimDisputed, drawStarted],
  alwaysAllowed: true,
  objects: (fields) => [fields.claim],
  run(ctx, { claim: id }) {
    const record = ctx.require(warrantyClaims, id);
    requireActing(ctx, record.claimant);
    leaveStatus(ctx, id, record, "ANSWERED");
    const { arbiter: named, claimant, warrantor } = record;
    // RM-14: the warranty's arbiter may have left, or joined one of the sides, since it started.
    const arbiter = named && canArbitrate(ctx, named, [claimant, warrantor]) ? named : undefined;
    const terms = drawTermsOf(id, record);
    if (arbiter === undefined) requireAnyArbiter(hasOutsideArbiter(ctx, terms));
    const until = arbiter === undefined ? startDraw(ctx, terms) : fromNow(ctx, "rulingTerm");
    const disputed = { arbiter, claimantStake: stakeFee(ctx, id, record) };
    enterStatus(ctx, id, { ...record, ...disputed, status: "DISPUTED" }, until);
    emitUnitEvent(ctx, claimDisputed, { ...about(id, record), arbiter, fee: record.fee });
  },
});

const rule = operation({
  name: "warranty.rule",
  number: 1454,
  fields: { claim: warrantyClaimId, upheld: boolean, digest: digestSchema },
  who: "The claim's arbiter or, if it has not ruled in time, only the backup arbiter",
  rights: { staff: [], session: "scoped", essential: true },
  description:
    "Decide a disputed claim. If it is upheld, the warranty is recorded as unhonoured and the warrantor pays your fee. Otherwise the answer stands and the claimant pays it.",
  events: [claimEnded],
  alwaysAllowed: true,
  objects: (fields) => [fields.claim],
  run(ctx, { claim: id, upheld, digest }) {
    const record = ctx.require(warrantyClaims, id);
    requireArbiter(ctx, record.arbiter);
    leaveStatus(ctx, id, record, "DISPUTED");
    endClaim(ctx, id, record, upheld ? "UNHONOURED" : outcomeOfAnswer(record), {
      arbiter: ctx.acting,
      digest,
    });
  },
});

export const warrantiesModule = {
  name: "warranties",
  operations: {
    "warranty.claim": claim,
    "warranty.answer": answer,
    "warranty.close": close,
    "warranty.dispute": dispute,
    "warranty.rule": rule,
  },
  timers: [claimEnds],
} as const satisfies Module;
