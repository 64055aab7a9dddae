/** Incoming inspections, and decisions about failed lots. See docs/spec/manufacturing/modules/quality.md. */
import { digestSchema, equalBytes, type Id, list, must, optional, Quantity } from "@touchmark/core";
import {
  acct,
  type Context,
  check,
  choice,
  either,
  event,
  isSameId,
  named,
  operation,
  readersOf,
} from "@touchmark/engine";
import { verdict as verdictSchema } from "../../../records/certification.ts";
import { type Lot, lotId, lots, sharesLabels, writeOffs } from "../../../records/materials.ts";
import { deliveredLots } from "../../../records/partners.ts";
import {
  failedSplits,
  INHERITED_MARKS_MAX,
  isResolved,
  linkCounts,
  type MarkDecision,
  OWNER_DECISIONS,
  qualitySources,
  recallId,
  recalls,
} from "../../../records/recalls.ts";
import { authorOf, correctionFields } from "../../../shared/stock/corrections.ts";
import {
  lotQuarantined,
  lotReleased,
  quarantineLot,
  releaseLot,
  requireOwnLot,
  SPLIT_EVENTS,
  splitEmptyLot,
  splitOff,
} from "../../../shared/stock/stock.ts";
import { markOf, setDecision } from "../../../shared/warnings/marks.ts";
import { countOpening, openQualityNotice } from "../../../shared/warnings/notices.ts";
import { showLotOnLabels } from "../../../shared/warnings/piece-labels.ts";
import { requireStandardsBody } from "../../certification/guards.ts";
import { requireAccredited } from "../../certification/offices.ts";

const ownerDecision = choice(OWNER_DECISIONS);
const usableDecision = choice(["useAsIs", "rework"]);

const lotInspected = event(
  "lot.inspected",
  3700,
  {
    lot: lotId,
    owner: acct,
    by: acct,
    verdict: verdictSchema,
    quantity: Quantity.schema,
    failure: optional(recallId),
    digest: digestSchema,
  },
  named("owner"),
);
const lotDecided = event(
  "lot.decided",
  3701,
  { lot: lotId, owner: acct, decision: ownerDecision, ...correctionFields },
  named("owner"),
);
/** It names no owner, because the laboratory may have been appointed by the owner's supplier. */
const lotResolved = event(
  "lot.resolved",
  3702,
  { lot: lotId, by: acct, decision: usableDecision, digest: digestSchema },
  either(named("by"), readersOf(lots, "lot")),
);

function requireHeldLot(ctx: Context, id: Id<"lot">): Lot {
  const lot = requireOwnLot(ctx, id);
  check(!lot.isBlocked && (lot.status === "OPEN" || lot.status === "QUARANTINED"), "WRONG_STATUS", {
    reason: "the lot is blocked, offered, in transit or used up",
  });
  return lot;
}

/** QU-1: an empty lot can fail only once, because each failure follows all of its links. */
function requireLotToFail(ctx: Context, id: Id<"lot">): Lot {
  const lot = requireOwnLot(ctx, id);
  if (lot.status !== "EXHAUSTED") return requireHeldLot(ctx, id);
  const hasFailed =
    lot.registered === 0 || ctx.get(failedSplits, { owner: ctx.acting, lot: id }) !== undefined;
  check(!hasFailed, "WRONG_STATUS", { reason: "the lot is empty, and has already failed an inspection" });
  check(ctx.get(deliveredLots, { company: ctx.acting, lot: id }) === undefined, "WRONG_STATUS", {
    reason: "the lot was delivered outside, so take it back first",
  });
  return lot;
}

function requireOwnLabels(lot: Lot): void {
  check(!sharesLabels(lot), "WRONG_STATUS", { reason: "the owner must first split the goods off this lot" });
}

/** Returns the decision so far. */
function requireUnresolved(ctx: Context, id: Id<"lot">, failure: Id<"rcll">): MarkDecision | undefined {
  const mark = markOf(ctx, failure, { kind: "lot", id });
  const { cause, status } = ctx.require(recalls, failure);
  check(
    mark !== undefined && cause === "failure" && status === "OPEN" && !isResolved(mark.decision),
    "WRONG_STATUS",
    {
      reason: "the lot has no such unresolved failure",
    },
  );
  return mark.decision;
}

/** QU-2: returns the lot that now holds the failed goods, and the notice. */
function failLot(ctx: Context, id: Id<"lot">) {
  const { left, registered, reserved, batch, status, transferred } = requireLotToFail(ctx, id);
  countOpening(ctx, ctx.acting);
  const inspected = { lot: id, links: ctx.get(linkCounts, { kind: "lot", id }) ?? 0 };
  if (status === "OPEN") quarantineLot(ctx, id);

  // CO-14: if a write-off was wrong, its goods were on the same shelf.
  const key = { owner: ctx.acting, lot: id };
  const lost = ctx.get(writeOffs, key);
  if (lost !== undefined) ctx.put(writeOffs, key, { ...lost, wasQuarantined: true });

  // Goods that have left the lot could get its marks through their labels or a correction.
  // A former owner reads the marks too, and must not learn from them that the lot was unused.
  const isShared = transferred || left < registered || isSameId(batch, id);
  // Reserved goods move too, or they would have no mark once their job released them.
  if (isShared) releaseLot(ctx, { lot: id, quantity: reserved });
  const moveGoods = () => (left > 0 ? splitOff(ctx, id, { quantity: left }) : splitEmptyLot(ctx, id));
  const lot = isShared ? moveGoods() : id;
  if (isShared) ctx.put(failedSplits, key, lot);

  return {
    lot,
    failure: openQualityNotice(ctx, "failure", "owner", [{ kind: "lot", id: lot }], { inspected }),
  };
}

/** QU-4: a pass without rework resolves nothing, or the owner could draw samples until one passes. */
function passRework(ctx: Context, id: Id<"lot">, failures: readonly Id<"rcll">[]): void {
  requireOwnLabels(ctx.require(lots, id));
  for (const failure of failures) {
    check(requireUnresolved(ctx, id, failure) === "rework", "WRONG_STATUS", {
      reason: "the decision about this failure is not rework",
    });
    check(ctx.require(recalls, failure).as !== "laboratory", "NOT_YOURS", {
      reason: "only the laboratory or its standards body can resolve this",
    });
    setDecision(ctx, failure, { kind: "lot", id }, "reworked");
  }
  showLotOnLabels(ctx, id, ctx.acting);
}

/** A failure stays visible for ever, and a decision permits the use of failed goods. */
const QUALITY_STAFF = {
  staff: ["quality", "integration"],
  withApproval: ["production", "warehouse"],
  session: "scoped",
} as const;

/** QU-1, QU-7: the owner records a lot's inspection. A failure quarantines the goods, and a pass can end rework. */
export const inspectLot = operation({
  name: "lot.inspect",
  number: 3700,
  fields: {
    lot: lotId,
    verdict: verdictSchema,
    /** The failures that a pass resolves. */
    reworked: list(recallId, 0, INHERITED_MARKS_MAX),
    /** Digest of the full inspection report. */
    digest: digestSchema,
  },
  who: "The owner",
  rights: { ...QUALITY_STAFF, essential: "basic" },
  staffCost: { counted: "The warning of a failure" },
  description:
    "Record an inspection of your OPEN or QUARANTINED lot. A failure puts it in quarantine, and marks the goods that you hold, your earlier splits of the lot, and your jobs that used any of them. It does not mark the lot that you split it from, or goods that a member has sent back. Fail those lots too; an EXHAUSTED lot can fail once. The goods move to a new lot if others have left this one, if it has had another owner, or if it is a batch's first lot. Jobs then lose their reservations of it. A pass resolves the failures in `reworked`.",
  codes: ["RECALL_LIMIT"],
  events: [lotInspected, lotQuarantined, lotReleased, ...SPLIT_EVENTS],
  objects: (fields) => [fields.lot],
  run(ctx, { lot: id, verdict, reworked, digest }) {
    if (verdict === "PASS") requireHeldLot(ctx, id);
    if (verdict === "PASS" && reworked.length > 0) passRework(ctx, id, reworked);
    const { lot, failure } = verdict === "FAIL" ? failLot(ctx, id) : { lot: id, failure: undefined };
    const { owner, left: quantity } = ctx.require(lots, lot);
    ctx.emit(lotInspected, { lot, owner, by: authorOf(ctx), verdict, quantity, failure, digest });
  },
});

export const decide = operation({
  name: "lot.decide",
  number: 3701,
  fields: {
    lot: lotId,
    failures: list(recallId, 1, INHERITED_MARKS_MAX),
    decision: ownerDecision,
    reason: correctionFields.reason,
  },
  who: "The owner",
  rights: { ...QUALITY_STAFF, essential: false },
  staffCost: { none: "It records a decision, and scrapping or returning the lot counts later" },
  description:
    "Decide to use a failed lot as it is, or to rework, return or scrap it. The first resolves the failures, except a laboratory's. The others put the lot in quarantine. The marks stay, and show the decision.",
  events: [lotDecided, lotQuarantined],
  objects: (fields) => [fields.lot],
  run(ctx, { lot: id, failures, decision, reason }) {
    const lot = requireHeldLot(ctx, id);
    requireOwnLabels(lot);
    for (const failure of failures) {
      requireUnresolved(ctx, id, failure);
      const isAccepted = decision === "useAsIs" && ctx.require(recalls, failure).as !== "laboratory";
      setDecision(ctx, failure, { kind: "lot", id }, isAccepted ? "accepted" : decision);
    }
    showLotOnLabels(ctx, id, ctx.acting);
    if (decision !== "useAsIs" && lot.status === "OPEN") quarantineLot(ctx, id);
    ctx.emit(lotDecided, { lot: id, owner: lot.owner, decision, by: authorOf(ctx), reason });
  },
});

/** QU-5: the laboratory or its standards body agrees to the owner's decision, which resolves the failure. */
export const resolve = operation({
  name: "lot.resolve",
  number: 3702,
  fields: { lot: lotId, failure: recallId, decision: usableDecision, digest: digestSchema },
  who: "The accredited laboratory or certifier that found the failure, or its standards body",
  // As with a revocation, lifting a laboratory's failure needs a second person.
  rights: { staff: ["quality"], session: "scoped", essential: false },
  staffCost: { approver: "The company vouches for goods that have failed a test" },
  description:
    "Resolve a laboratory's failure for one lot: agree to its use as it is, or confirm that it passed a new inspection after rework. `decision` must be the owner's.",
  codes: ["NOT_ACCREDITED"],
  events: [lotResolved],
  objects: (fields) => [fields.lot],
  run(ctx, { lot: id, failure, decision, digest }) {
    check(ctx.require(recalls, failure).cause === "failure", "NOT_YOURS");
    // A preview cannot read the source, and must not predict a refusal from that.
    const { originator, standard } = must(ctx.get(qualitySources, failure), "the source of a failure");
    check(standard !== undefined, "NOT_YOURS");
    if (equalBytes(originator, ctx.acting)) requireAccredited(ctx, standard, "certifier", "lab");
    else requireStandardsBody(ctx, standard);

    check(requireUnresolved(ctx, id, failure) === decision, "WRONG_STATUS", {
      reason: "the lot's owner has not made this decision",
    });
    // The decision covered the complete lot, but goods that have left it since may have missed the rework.
    if (decision === "rework") requireOwnLabels(ctx.require(lots, id));

    setDecision(ctx, failure, { kind: "lot", id }, decision === "rework" ? "reworked" : "accepted");
    showLotOnLabels(ctx, id, ctx.acting);
    ctx.emit(lotResolved, { lot: id, by: ctx.acting, decision, digest });
  },
});
