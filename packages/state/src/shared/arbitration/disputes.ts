/**
 * AR-4, AR-5: the procedure that all disputes share. A ruling is always allowed, and calls `requireArbiter`. The
 * dispute's timer calls `extendDispute` before it applies a default outcome.
 */

import {
  type Amount,
  DAY,
  Duration,
  type Fields,
  type Id,
  must,
  Nanos,
  optional,
  type TupleOf,
  type ValueOf,
} from "@touchmark/core";
import {
  acct,
  type Context,
  check,
  event,
  includesId,
  named,
  requireActing,
  type StateView,
  type TimerDefinition,
} from "@touchmark/engine";
import { type DrawTerms, eligibleArbiters, type Selection, selectionOf, shareDocuments } from "./draws.ts";
import { dismissalOf } from "./eligibility.ts";
import { arbiterDraws, disputeCase, disputeExtensions } from "./records.ts";

/** Longer than the highest `proposalTerm` plus `roleDelay`, so that governance has time to add an arbiter. */
const EXTENSION_TOTAL_MAX = 180n * DAY;

/** Each party gets its own event, because the sides of a seal's case may not know each other. */
export const deadlineExtended = event(
  "arbiter.deadlineExtended",
  1184,
  { case: disputeCase, party: acct, successor: optional(acct), until: Nanos.schema },
  named("party"),
);

export interface Dispute extends Omit<Selection, "id"> {
  readonly case: ValueOf<typeof disputeCase>;
  /** Undefined during a draw, and if any eligible arbiter may rule. */
  readonly arbiter: Id<"acct"> | undefined;
  /** Whether a backup takes over from `arbiter`, which then needs no successor. */
  readonly hasBackup?: boolean;
  /** The arbiter must also be independent of these, but they are not notified. */
  readonly related?: readonly Id<"acct">[];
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
  return { ...selection, case: terms.case, documents: terms.documents, arbiter, appoint };
}

export function requireArbiter(ctx: Context, arbiter: Id<"acct"> | undefined): void {
  requireActing(ctx, arbiter);
  const code = dismissalOf(ctx);
  check(code !== "NOT_VERIFIED", "NOT_VERIFIED");
  check(code !== "ROLE_MISSING", "ROLE_MISSING", { role: "arbiter" });
}

/** AR-6: the author of the terms could otherwise make sure that no arbiter has a reason to rule. */
export function requireArbiterFee(ctx: Context, currency: string, fee: Amount): void {
  const min = ctx.parameter("arbiterFeeMin");
  check(fee >= min, "ARBITER_FEE_TOO_LOW", { min, currency });
}

/**
 * AR-6: draws the backup of a named arbiter that did not rule in time, and gives it the case's documents. The named
 * arbiter is its own backup if no other is eligible. Can emit `granted`.
 */
export function drawBackup(ctx: Context, dispute: Dispute & { readonly arbiter: Id<"acct"> }): Id<"acct"> {
  const { arbiter, sides, related = [], documents = [] } = dispute;
  const selection = { ...dispute, id: dispute.case.id, sides: [...sides, ...related], replaced: arbiter };
  const [backup] = eligibleArbiters(ctx, selection);
  if (backup !== undefined) shareDocuments(ctx, documents, backup);
  return backup ?? arbiter;
}

/** AR-5: whether the dispute has not yet used up its extensions. */
export function canExtend(state: StateView, id: Uint8Array): boolean {
  return (state.get(disputeExtensions, id) ?? 0n) < EXTENSION_TOTAL_MAX;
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
  const { arbiter, sides, related = [], documents = [] } = dispute;
  const { id } = dispute.case;
  if (!canExtend(ctx, id)) return false;
  if (arbiter !== undefined) {
    const canRule = dismissalOf(ctx, arbiter) === undefined && !includesId(sides, arbiter);
    if (canRule || dispute.hasBackup) return false;
  }
  const [successor] = eligibleArbiters(ctx, { ...dispute, id, sides: [...sides, ...related] });
  if (successor !== undefined) {
    if (arbiter === undefined) return false;
    dispute.appoint?.(successor);
    shareDocuments(ctx, documents, successor);
  }
  const period = ctx.parameter("rulingTerm");
  ctx.put(disputeExtensions, id, Duration.of((ctx.get(disputeExtensions, id) ?? 0n) + period));
  const until = must(
    dispute.postpone?.(period) ?? timer.postpone?.(ctx, fields, period),
    "the deadline of a dispute",
  );
  ctx.setTimer<F>(timer, until, fields);
  for (const [at, party] of [...sides, successor].entries()) {
    if (party !== undefined && !includesId(sides.slice(0, at), party)) {
      ctx.emit(deadlineExtended, { case: dispute.case, party, successor, until });
    }
  }
  return true;
}

/** For a record that can be disputed again. */
export function resetExtensions(ctx: Context, id: Uint8Array): void {
  if (ctx.get(disputeExtensions, id) !== undefined) ctx.remove(disputeExtensions, id);
}
