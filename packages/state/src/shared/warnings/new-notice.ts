/** Creates notices. A timer can call these functions. */
import type { Id } from "@touchmark/core";
import { type Context, fundAccount } from "@touchmark/engine";
import {
  issuedRecalls,
  qualitySources,
  type Recall,
  type RecallSubject,
  recalls,
} from "../../records/recalls.ts";
import { applyRecall, setMayContain } from "./marks.ts";
import { changeQueue, followLater, queueOf } from "./spread-queue.ts";

export function addNotice(
  ctx: Context,
  originator: Id<"acct">,
  notice: Omit<Recall, "openedAt" | "isSpreading" | "status">,
): Id<"rcll"> {
  const recall = ctx.newId("rcll");
  // I-32: a timer adds most of its marks.
  ctx.reportGoods({ kind: "effect", effect: "warning" });
  const { issued } = queueOf(ctx, originator);
  changeQueue(ctx, originator, { issued: issued + 1 });
  ctx.put(issuedRecalls, { issuer: originator, index: issued }, recall);
  ctx.put(recalls, recall, { ...notice, openedAt: ctx.now, isSpreading: false, status: "OPEN" });
  return recall;
}

const CORRECTION_REASONS = {
  blocked: "These goods may contain material that its certifier has blocked",
  unsuitable: "A correction shows that these goods may contain material that their order did not allow",
} as const;

/**
 * RC-15, CO-10: the correction's author answers for this notice, and a vote can withdraw it. A `payer` pays for its
 * spreading as for an amendment. Otherwise the `blocker` pays.
 */
export function openCorrectionNotice(
  ctx: Context,
  reason: keyof typeof CORRECTION_REASONS,
  author: Id<"acct">,
  subject: RecallSubject,
  { blocker, payer }: { readonly blocker?: Id<"acct">; readonly payer: Id<"acct"> | undefined },
): Id<"rcll"> {
  const recall = addNotice(ctx, author, {
    issuer: fundAccount(ctx),
    as: subject.kind === "job" ? "producer" : "owner",
    cause: "correction",
    version: undefined,
    reason: CORRECTION_REASONS[reason],
    notice: undefined,
  });
  ctx.put(qualitySources, recall, { originator: author, subjects: [subject], blocker });
  applyRecall(ctx, recall, subject);
  setMayContain(ctx, recall, subject, true);
  followLater(ctx, recall, subject, payer);
  return recall;
}
