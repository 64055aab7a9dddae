/** Opening and withdrawing recalls. See docs/spec/modules/recalls.md and ADR 137. */
import { bytesToKey, digestSchema, equalBytes, type Id, list, optional } from "@touchmark/core";
import { requireActing, requireDistinct } from "../../engine/checks.ts";
import { type Context, type Module, operation } from "../../engine/module.ts";
import { check, refuse } from "../../engine/refusal.ts";
import { certificateId } from "../../records/certification.ts";
import { designVersions, isListed } from "../../records/designs.ts";
import {
  RECALL_UNITS_MAX,
  recallFunds,
  recallId,
  recallReason,
  recallSource,
  recallSources,
  recalls,
  subjectsOfSource,
} from "../../records/recalls.ts";
import { emitUnitEvent } from "../unit-lifecycle/digital-thread.ts";
import {
  markAdded,
  markCleared,
  recallOpened,
  recallWithdrawn,
  unitRecalled,
} from "../unit-lifecycle/recall-events.ts";
import { applyRecall } from "../unit-lifecycle/recall-marks.ts";
import { endRecall, openRecall, spread } from "../unit-lifecycle/recall-spread.ts";
import { designOwnerOf, productOf, requireRecallAuthority } from "./authority.ts";
import { assignMarket, registerCode, useCode } from "./codes.ts";
import { fund, fundEnds, fundReturned, requireOpenRecall, returnFund } from "./fund.ts";
import { acceptRemedy, offerRemedy } from "./remedies.ts";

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
  who: "The designer, maker or supplier of the source, or an accredited certifier that certified it",
  description:
    "Recall a design version, a job, a lot, a machine's output over a past period, or up to 64 units. The ledger then marks everything that was made from it, and charges your storage budget for each step. Your name and the reason are public.",
  codes: ["NOT_ACCREDITED", "RECALL_LIMIT"],
  events: [recallOpened, markAdded, unitRecalled],
  objects: ({ source }) => subjectsOfSource(source).map((it) => it.id),
  run(ctx, { source, reason, notice, certificates }) {
    const subjects = subjectsOfSource(source);
    requireDistinct(subjects.map((it) => bytesToKey(it.id)));
    const as = requireRecallAuthority(ctx, subjects, certificates);
    if (source.kind === "machine")
      check(source.from <= source.to && source.to <= ctx.now, "DEADLINE_OUT_OF_BOUNDS", {
        reason: "the period is reversed or ends in the future",
      });
    const product = productOf(ctx, subjects);
    const version = product && isListed(ctx.require(designVersions, product)) ? product : undefined;
    const recall = openRecall(ctx, source, { as, isBlock: false, version, reason, notice });
    // RC-16: on the page of a private design, a maker's recall would reveal who supplies the design's owner.
    if (product && (version || as === "certifier" || equalBytes(designOwnerOf(ctx, product), ctx.acting)))
      applyRecall(ctx, recall, { kind: "product", id: product });
    if (source.kind === "units")
      for (const unit of source.ids) emitUnitEvent(ctx, unitRecalled, { unit, recall });
  },
});

export const WITHDRAWAL_EVENTS = [recallWithdrawn, markCleared, fundReturned] as const;

export function withdrawRecall(ctx: Context, id: Id<"rcll">, by: Id<"acct"> | undefined): void {
  requireOpenRecall(ctx, id);
  returnFund(ctx, id);
  endRecall(ctx, id, by);
  const product = productOf(ctx, subjectsOfSource(ctx.require(recallSources, id)));
  if (product !== undefined) applyRecall(ctx, id, { kind: "product", id: product });
}

const withdraw = operation({
  name: "recall.withdraw",
  number: 1303,
  fields: { recall: recallId },
  who: "The recall's issuer",
  description:
    "Withdraw a recall permanently, and remove its marks. Not allowed while its refund fund is open.",
  codes: ["RECALL_FUNDED"],
  events: WITHDRAWAL_EVENTS,
  objects: (fields) => [fields.recall],
  run(ctx, { recall }) {
    requireActing(ctx, ctx.require(recalls, recall).issuer);
    // Otherwise the issuer could take back refunds that it has promised.
    const until = ctx.get(recallFunds, recall)?.until;
    if (until !== undefined && ctx.now <= until) refuse("RECALL_FUNDED", { until });
    withdrawRecall(ctx, recall, ctx.acting);
  },
});

export const recallsModule = {
  name: "recalls",
  operations: {
    "recall.open": open,
    "recall.withdraw": withdraw,
    "recall.fund": fund,
    "recall.offerRemedy": offerRemedy,
    "recall.acceptRemedy": acceptRemedy,
    "code.register": registerCode,
    "code.use": useCode,
    "unit.assignMarket": assignMarket,
  },
  timers: [fundEnds, spread],
} as const satisfies Module;
