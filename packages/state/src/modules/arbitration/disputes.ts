/**
 * AR-4, AR-5: the procedure that all disputes share. A ruling is always allowed, and calls `requireArbiter`. The
 * dispute's timer calls `extendDispute` before it applies a default outcome.
 */

import { DAY, Duration, type Fields, type Id, must, type Nanos, type TupleOf } from "@touchmark/core";
import { includesId, requireActing } from "../../engine/checks.ts";
import type { Context, TimerDefinition } from "../../engine/module.ts";
import { check } from "../../engine/refusal.ts";
import { arbiterDraws, disputeExtensions } from "../../records/governance.ts";
import { participants } from "../../records/identity.ts";
import { dismissalOf } from "../identity/arbiters.ts";
import { type DrawTerms, eligibleArbiters, type Selection, selectionOf, shareDocuments } from "./draws.ts";

/** Longer than the highest `proposalTerm` plus `roleDelay`, so that governance has time to add an arbiter. */
const EXTENSION_TOTAL_MAX = 180n * DAY;

export interface Dispute extends Selection {
  /** Undefined during a draw, and if any eligible arbiter may rule. */
  readonly arbiter: Id<"acct"> | undefined;
  /** Whether a named backup takes over from `arbiter`, which then needs no successor. */
  readonly hasBackup?: boolean;
  readonly documents?: DrawTerms["documents"];
  /** Records the successor of `arbiter`. */
  appoint?(successor: Id<"acct">): void;
  /** Replaces the timer's `postpone`, if that moves more than the dispute's deadline. */
  postpone?(by: Duration): Nanos;
}

export function drawnDispute(
  ctx: Context,
  terms: DrawTerms,
  arbiter: Id<"acct"> | undefined,
  appoint: (successor: Id<"acct">) => void,
): Dispute {
  const selection = selectionOf(terms, ctx.get(arbiterDraws, terms.case)?.replaced);
  return { ...selection, documents: terms.documents, arbiter, appoint };
}

export function requireArbiter(ctx: Context, arbiter: Id<"acct"> | undefined): void {
  requireActing(ctx, arbiter);
  const code = dismissalOf(ctx);
  check(code !== "NOT_VERIFIED", "NOT_VERIFIED");
  check(code !== "ROLE_MISSING", "ROLE_MISSING", { role: "arbiter" });
}

/**
 * A suspended arbiter may rule, but cannot request a file or store its reasons. The suspension's scheduled end
 * counts, because the registrar could lift it just before the deadline.
 */
function wasSuspended(ctx: Context, id: Id<"acct">): boolean {
  const { status, suspensionBarredUntil } = ctx.require(participants, id);
  const scheduledEnd = suspensionBarredUntil && suspensionBarredUntil - ctx.parameter("suspensionTerm");
  return (
    status === "SUSPENDED" ||
    (scheduledEnd !== undefined && scheduledEnd + ctx.parameter("rulingTerm") > ctx.now)
  );
}

/**
 * Starts another period if no arbiter could rule in the one that ends now, and returns whether it did. It replaces
 * a dismissed arbiter if another is eligible. `dispute` is undefined if the timer decides no dispute by default.
 */
export function extendDispute<F extends Fields>(
  ctx: Context,
  timer: TimerDefinition<F>,
  fields: NoInfer<TupleOf<F>>,
  dispute: Dispute | undefined,
): boolean {
  if (dispute === undefined) return false;
  const { arbiter, sides, documents = [] } = dispute;
  const extended = ctx.get(disputeExtensions, dispute.id) ?? 0n;
  if (extended >= EXTENSION_TOTAL_MAX) return false;
  if (arbiter !== undefined && (dismissalOf(ctx, arbiter) !== undefined || includesId(sides, arbiter))) {
    if (dispute.hasBackup) return false;
    const [successor] = eligibleArbiters(ctx, dispute);
    if (successor !== undefined) {
      dispute.appoint?.(successor);
      shareDocuments(ctx, documents, successor);
    }
  } else {
    const arbiters = arbiter === undefined ? eligibleArbiters(ctx, dispute) : [arbiter];
    if (arbiters.some((it) => !wasSuspended(ctx, it))) return false;
  }
  const period = ctx.parameter("rulingTerm");
  ctx.put(disputeExtensions, dispute.id, Duration.of(extended + period));
  const until = dispute.postpone?.(period) ?? timer.postpone?.(ctx, fields, period);
  ctx.setTimer<F>(timer, must(until, "the deadline of a dispute"), fields);
  return true;
}

/** For a record that can be disputed again. */
export function resetExtensions(ctx: Context, id: Uint8Array): void {
  if (ctx.get(disputeExtensions, id) !== undefined) ctx.remove(disputeExtensions, id);
}
