/** Checks on the arbiters of a case. */

import type { Id } from "@touchmark/core";
import { type Context, hasRole, isImpartial, type Participant, participants } from "@touchmark/engine";

/** Whether the arbiter can be given a new case between these sides. */
export function canArbitrate(ctx: Context, id: Id<"acct">, sides: readonly Id<"acct">[]): boolean {
  const isArbiter =
    dismissalOf(ctx, id) === undefined && hasRole(ctx.require(participants, id), "arbiter", ctx.now);
  return isArbiter && sides.every((side) => isImpartial(ctx, id, side, ctx.now));
}

type Dismissal = "NOT_VERIFIED" | "ROLE_MISSING" | undefined;

export function dismissalOf(
  ctx: Pick<Context, "require" | "acting">,
  id: Id<"acct"> = ctx.acting,
): Dismissal {
  return dismissalReason(ctx.require(participants, id));
}

/** AR-4: the code that refuses an arbiter once a proposal has suspended it or withdrawn its role. */
export function dismissalReason({ status, roles }: Participant): Dismissal {
  if (status !== "VERIFIED") return "NOT_VERIFIED";
  // An expired role stays in the list, so the arbiter can finish the cases that name it.
  return roles.some((it) => it.role === "arbiter") ? undefined : "ROLE_MISSING";
}
