/** G-5: the proposals that change the list of arbiters. */
import { compareBytes, type Id } from "@touchmark/core";
import { includesId, withoutId } from "../../execution/checks.ts";
import { type Context, event } from "../../execution/module.ts";
import { check } from "../../execution/refusal.ts";
import { ARBITERS_MAX, arbiterRoster } from "../../records/governance.ts";
import { acct } from "../../records/identity.ts";
import { SINGLETON_KEY } from "../../store/keyspace.ts";
import { addDependent, removeDependent, requireCandidate } from "../identity/guards.ts";

export const arbiterAdded = event("arbiter.added", 1025, { participant: acct }, "public");
export const arbiterRemoved = event("arbiter.removed", 1026, { participant: acct }, "public");

export function addArbiter(ctx: Context, participant: Id<"acct">): void {
  requireCandidate(ctx, participant, "arbiter");
  const roster = ctx.get(arbiterRoster, SINGLETON_KEY) ?? [];
  check(!includesId(roster, participant), "DUPLICATE");
  check(roster.length < ARBITERS_MAX, "TOO_MANY_OPEN");
  ctx.put(arbiterRoster, SINGLETON_KEY, [...roster, participant].sort(compareBytes));
  // I-12: disputes rely on the arbiter's account staying open.
  addDependent(ctx, participant);
  ctx.emit(arbiterAdded, { participant });
}

export function removeArbiter(ctx: Context, participant: Id<"acct">): void {
  const roster = ctx.get(arbiterRoster, SINGLETON_KEY) ?? [];
  const remaining = withoutId(roster, participant);
  check(remaining.length < roster.length, "NOT_FOUND");
  if (remaining.length === 0) ctx.remove(arbiterRoster, SINGLETON_KEY);
  else ctx.put(arbiterRoster, SINGLETON_KEY, remaining);
  removeDependent(ctx, participant);
  ctx.emit(arbiterRemoved, { participant });
}
