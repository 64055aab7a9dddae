/** Opening, extending and withdrawing recalls. See docs/spec/modules/recalls.md and ADR 53. */
import { bytesToKey, digestSchema, type Id, list, optional } from "@touchmark/core";
import { requireActing, requireDistinct } from "../../engine/checks.ts";
import { type Context, event, type Module, operation } from "../../engine/module.ts";
import { check, refuse } from "../../engine/refusal.ts";
import { certificateId } from "../../records/certification.ts";
import { acct } from "../../records/identity.ts";
import {
  RECALL_UNITS_MAX,
  type RecallSubject,
  recallCounts,
  recallFunds,
  recallId,
  recallLink,
  recallMarkIndexes,
  recallMarks,
  recallReason,
  recallSource,
  recalls,
  subjectsOfSource,
} from "../../records/recalls.ts";
import { unitId } from "../../records/units.ts";
import { emitUnitEvent } from "../unit-lifecycle/digital-thread.ts";
import { partRecalled, unitRecalled } from "../unit-lifecycle/recall-events.ts";
import { isMarked, updateAssemblies } from "../unit-lifecycle/recalls.ts";
import { requireRecallAuthority } from "./authority.ts";
import { assignMarket, registerCode, useCode } from "./codes.ts";
import { fund, fundEnds, fundReturned, requireOpenRecall, returnFund } from "./fund.ts";
import { isValidLink, targetOfLink } from "./links.ts";
import { acceptRemedy, offerRemedy } from "./remedies.ts";

const opened = event(
  "recall.opened",
  1300,
  { recall: recallId, issuer: acct, source: recallSource, reason: recallReason },
  "public",
);
const extended = event("recall.extended", 1301, { recall: recallId, link: recallLink }, "public");
/** `by` is absent if a governance proposal withdrew the recall. */
const withdrawn = event("recall.withdrawn", 1302, { recall: recallId, by: optional(acct) }, "public");

/** RC-2: appends the recall to the subject's marks. */
function addMark(ctx: Context, recall: Id<"rcll">, subject: RecallSubject): void {
  const index = ctx.get(recallCounts, subject) ?? 0;
  ctx.put(recallMarks, { subject, index }, recall);
  ctx.put(recallMarkIndexes, { recall, subject }, index);
  ctx.put(recallCounts, subject, index + 1);
}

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
    "Recall a design version, a job, a lot, a machine's output over a past period, or up to 64 units. This marks only the source. Use `recall.extend` and `recall.updateAssemblies` to reach what was made from it.",
  codes: ["NOT_ACCREDITED"],
  events: [opened, unitRecalled],
  objects: ({ source }) => subjectsOfSource(source).map((it) => it.id),
  run(ctx, { source, reason, notice, certificates }) {
    const subjects = subjectsOfSource(source);
    requireDistinct(subjects.map((it) => bytesToKey(it.id)));
    const as = requireRecallAuthority(ctx, subjects, certificates);
    if (source.kind === "machine")
      check(source.from <= source.to && source.to <= ctx.now, "DEADLINE_OUT_OF_BOUNDS", {
        reason: "the period is reversed or ends in the future",
      });
    const recall = ctx.newId("rcll");
    const issuer = ctx.acting;
    ctx.put(recalls, recall, { issuer, as, source, reason, notice, openedAt: ctx.now, status: "OPEN" });
    ctx.emit(opened, { recall, issuer, source, reason });
    for (const subject of subjects) {
      addMark(ctx, recall, subject);
      if (subject.kind === "unit") emitUnitEvent(ctx, unitRecalled, { unit: subject.id, recall });
    }
  },
});

// Repeating either of the next two operations succeeds and changes nothing. Otherwise one link that another
// participant submitted first would fail a whole batch.

const extend = operation({
  name: "recall.extend",
  number: 1301,
  fields: { recall: recallId, link: recallLink },
  who: "Any participant",
  description:
    "Extend an open recall by one verified link: from a lot to a lot split or merged from it, from a lot or machine to a job, or from a unit to the lot recycled from it. Does nothing if the target is already marked.",
  codes: ["RECALL_LINK_INVALID"],
  events: [extended],
  objects: (fields) => [fields.recall],
  run(ctx, { recall, link }) {
    check(isValidLink(ctx, recall, requireOpenRecall(ctx, recall), link), "RECALL_LINK_INVALID");
    const target = targetOfLink(link);
    if (isMarked(ctx, recall, target)) return;
    addMark(ctx, recall, target);
    ctx.emit(extended, { recall, link });
  },
});

const updateAssembliesOf = operation({
  name: "recall.updateAssemblies",
  number: 1302,
  fields: { part: unitId },
  who: "Any participant",
  description:
    "Make the assemblies that contain a part count it as affected, or stop counting it after a recall was withdrawn. Does nothing if the part is not installed or is already counted correctly.",
  events: [partRecalled],
  objects: (fields) => [fields.part],
  run(ctx, { part }) {
    updateAssemblies(ctx, part);
  },
});

export const WITHDRAWAL_EVENTS = [withdrawn, fundReturned] as const;

/** RC-7: the marks stay, and no longer count. */
export function withdrawRecall(ctx: Context, id: Id<"rcll">, by: Id<"acct"> | undefined): void {
  ctx.put(recalls, id, { ...requireOpenRecall(ctx, id), status: "WITHDRAWN" });
  returnFund(ctx, id);
  ctx.emit(withdrawn, { recall: id, by });
}

const withdraw = operation({
  name: "recall.withdraw",
  number: 1303,
  fields: { recall: recallId },
  who: "The recall's issuer",
  description: "Withdraw a recall permanently. Not allowed while its refund fund is open.",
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
    "recall.extend": extend,
    "recall.updateAssemblies": updateAssembliesOf,
    "recall.withdraw": withdraw,
    "recall.fund": fund,
    "recall.offerRemedy": offerRemedy,
    "recall.acceptRemedy": acceptRemedy,
    "code.register": registerCode,
    "code.use": useCode,
    "unit.assignMarket": assignMarket,
  },
  timers: [fundEnds],
} as const satisfies Module;
