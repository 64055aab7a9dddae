/** Opening and withdrawing recalls. See docs/spec/manufacturing/modules/recalls.md and ADR 137. */

import { bytesToKey, digestSchema, type Id, list, optional } from "@touchmark/core";
import {
  actionHandler,
  type Context,
  check,
  fundAccount,
  type Module,
  operation,
  requireActing,
  requireDistinct,
  SINGLETON_KEY,
  timer,
} from "@touchmark/engine";
import { certificateId } from "../../records/certification.ts";
import { designVersions, isListed } from "../../records/designs.ts";
import { jobs } from "../../records/fabrication.ts";
import {
  isQualityCause,
  issuedRecalls,
  qualitySources,
  RECALL_UNITS_MAX,
  recallBacklog,
  recallId,
  recallReason,
  recallSource,
  recallSources,
  recalls,
  type SpreadTask,
  spreadTurns,
  subjectsOfSource,
  withdrawAllRecallsAction,
  withdrawRecallAction,
} from "../../records/recalls.ts";
import { sealRetired } from "../../shared/digital-thread/events.ts";
import { unitRecalled } from "../../shared/digital-thread/recall-events.ts";
import { withdrawSealWarning } from "../../shared/digital-thread/seal-warnings.ts";
import { emitUnitEvent } from "../../shared/digital-thread/unit-writer.ts";
import { endBlock } from "../../shared/stock/blocks.ts";
import { MARK_EVENTS, markAdded, recallOpened, recallWithdrawn } from "../../shared/warnings/events.ts";
import { applyRecall } from "../../shared/warnings/marks.ts";
import { advanceMarks, endRecall, openRecall } from "../../shared/warnings/notices.ts";
import {
  blockerOf,
  queueOf,
  queueWork,
  RECALL_SPREAD,
  scheduleSpread,
  takeTurn,
} from "../../shared/warnings/spread-queue.ts";
import { acceptCertificate, productOf, requireRecallAuthority, speaksForProduct } from "./authority.ts";
import { assignMarket, registerCode, useCode } from "./codes.ts";
import { acceptRemedy, offerRemedy, refundEnds, requestRefund, requireOpenRecall } from "./remedies.ts";

const open = operation({
  name: "recall.open",
  number: 1300,
  fields: {
    source: recallSource,
    reason: recallReason,
    notice: optional(digestSchema),
    /** A certifier's own certificates of the source. */
    certificates: list(certificateId, 0, RECALL_UNITS_MAX),
  },
  who: "The designer, maker or supplier of the source, or an accredited certifier whose certificate that producer has accepted",
  rights: { staff: ["quality", "integration"], session: "scoped", essential: true },
  staffCost: { counted: "The warning" },
  description:
    "Recall a part or design, up to 1,024 production runs, a lot, a machine's output over a past period, or up to 64 units. The ledger then marks everything that was made from it, and charges each step to your budget for notices. Your name and the reason are public.",
  codes: ["NOT_ACCREDITED", "RECALL_LIMIT"],
  events: [recallOpened, markAdded, unitRecalled],
  objects: ({ source }) => subjectsOfSource(source).map((it) => it.id),
  run(ctx, { source, reason, notice, certificates }) {
    const subjects = subjectsOfSource(source);
    requireDistinct(subjects.map((it) => bytesToKey(it.id)));
    const as = requireRecallAuthority(ctx, subjects, certificates);
    if (source.kind === "machine") {
      check(source.from <= source.to && source.to <= ctx.now, "DEADLINE_OUT_OF_BOUNDS", {
        reason: "the period is reversed or ends in the future",
      });
    }

    // RC-16: any maker can open a job of an open design, at no cost.
    const isEmpty = subjects.every((it) => it.kind === "job" && ctx.require(jobs, it.id).made === 0);
    const product = isEmpty ? undefined : productOf(ctx, subjects);
    const version = product && isListed(ctx.require(designVersions, product)) ? product : undefined;
    const isByOtherMaker = product !== undefined && !speaksForProduct(ctx, product);
    const recall = openRecall(ctx, source, {
      as,
      cause: "recall",
      version,
      reason,
      notice,
      isByOtherMaker: version && isByOtherMaker,
    });

    // RC-16: on the page of a private design, a maker's recall would reveal who supplies the design's owner.
    if (product && (version || !isByOtherMaker)) applyRecall(ctx, recall, { kind: "product", id: product });
    if (source.kind === "units") {
      for (const unit of source.ids) emitUnitEvent(ctx, unitRecalled, { unit, recall });
    }
  },
});

const ISSUER_EVENTS = [recallWithdrawn, ...MARK_EVENTS] as const;
const WITHDRAWAL_EVENTS = [...ISSUER_EVENTS, sealRetired] as const;

/** RC-7: withdraws an open notice of any cause. */
function withdrawRecall(ctx: Context, id: Id<"rcll">, by: Id<"acct"> | undefined): void {
  const { status, cause } = ctx.require(recalls, id);
  check(status === "OPEN", "WRONG_STATUS", { reason: "the recall is withdrawn" });
  const seal = cause === "seal" ? ctx.get(qualitySources, id)?.seal : undefined;
  if (seal !== undefined) withdrawSealWarning(ctx, seal);
  if (isQualityCause(cause)) return endRecall(ctx, id, by);
  const source = ctx.require(recallSources, id);
  if (cause === "block" && source.kind === "lot") return endBlock(ctx, source.id, by);
  endRecall(ctx, id, by);
  // If the subjects have one product, the first names it. The timer clears any others (RC-30).
  const product = productOf(ctx, subjectsOfSource(source).slice(0, 1));
  if (product !== undefined) applyRecall(ctx, id, { kind: "product", id: product });
}

const withdraw = operation({
  name: "recall.withdraw",
  number: 1303,
  fields: { recall: recallId },
  who: "The recall's issuer",
  rights: { staff: ["quality", "integration"], session: "scoped", essential: true },
  staffCost: { approver: "It permanently removes a public warning" },
  description:
    "Withdraw a recall permanently, and remove its marks. Offered refunds stay open until they expire.",
  events: ISSUER_EVENTS,
  objects: (fields) => [fields.recall],
  run(ctx, { recall }) {
    requireActing(ctx, ctx.require(recalls, recall).issuer);
    requireOpenRecall(ctx, recall);
    withdrawRecall(ctx, recall, ctx.acting);
  },
});

/** RC-7: has the timer withdraw every recall that the issuer has opened so far. */
function withdrawAllRecalls(ctx: Context, issuer: Id<"acct">): void {
  const { issued } = queueOf(ctx, issuer);
  if (issued === 0) return;
  // In the issuer's own queue, this task would wait for the recalls that it must stop.
  queueWork(ctx, fundAccount(ctx), { kind: "withdraw", issuer, left: issued });
}

/** RC-7: an issuer must not lose the warnings on its own goods by provoking a vote against itself. */
function isWithdrawnInBulk(ctx: Context, id: Id<"rcll">): boolean {
  const { status, cause, as } = ctx.require(recalls, id);
  const isOwnFinding =
    isQualityCause(cause) && cause !== "correction" && (as === "owner" || as === "producer");
  // RC-15: this warning is the certifier's finding, and ends with its block.
  const standsForBlock = blockerOf(ctx, id) !== undefined;
  return status === "OPEN" && !isOwnFinding && !standsForBlock;
}

/** Takes one turn, and returns the steps left. */
function advance(ctx: Context, task: SpreadTask, account: Id<"acct">): number {
  if (task.kind !== "withdraw") return advanceMarks(ctx, task, account);
  const index = task.left - 1;
  const id = ctx.require(issuedRecalls, { issuer: task.issuer, index });
  if (isWithdrawnInBulk(ctx, id)) withdrawRecall(ctx, id, undefined);
  return index;
}

/** A run starts no turn after this many quota units. With its last turn, it stays below half of the timer budget. */
const RUN_COST_MAX = 1_000;

const spread = timer({
  ...RECALL_SPREAD,
  number: 710,
  description:
    "Mark what was made from recalled or blocked records, and remove the marks that no longer apply. After a vote, withdraw all recalls of an issuer. Issuers take turns. The timer runs at most once per block, until nothing is left to do.",
  events: WITHDRAWAL_EVENTS,
  run(ctx) {
    while (ctx.get(spreadTurns, SINGLETON_KEY) !== undefined) {
      if (ctx.cost >= RUN_COST_MAX) return scheduleSpread(ctx);
      takeTurn(ctx, (task, account) => advance(ctx, task, account));
    }
    ctx.remove(recallBacklog, SINGLETON_KEY);
  },
});

export const recallsModule = {
  name: "recalls",
  operations: {
    "recall.open": open,
    "recall.withdraw": withdraw,
    "recall.requestRefund": requestRefund,
    "recall.offerRemedy": offerRemedy,
    "recall.acceptRemedy": acceptRemedy,
    "certificate.accept": acceptCertificate,
    "code.register": registerCode,
    "code.use": useCode,
    "unit.assignMarket": assignMarket,
  },
  timers: [refundEnds, spread],
  actions: [
    actionHandler(withdrawRecallAction, {
      codes: [],
      events: WITHDRAWAL_EVENTS,
      run: (ctx, { recall }) => withdrawRecall(ctx, recall, undefined),
    }),
    actionHandler(withdrawAllRecallsAction, {
      codes: [],
      events: [],
      run: (ctx, { participant }) => withdrawAllRecalls(ctx, participant),
    }),
  ],
} as const satisfies Module;
