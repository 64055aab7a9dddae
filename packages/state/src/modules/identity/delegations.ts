/**
 * I-9: a delegation lets one participant act for another within a scope (L-8). The delegate accepts it by id,
 * so the offer cannot be swapped for one with a different scope. The delegate must sign with its own key, so
 * it cannot pass the delegation on (L-7).
 *
 * I-19: a company's staff are delegates with a role and a limit instead of a list of operations.
 */

import { addNanos, DAY, Duration, equalBytes, HOUR, type Id, idSchema, Nanos } from "@touchmark/core";
import { requireActing, withoutId } from "../../engine/checks.ts";
import { type Context, type EventDefinition, event, operation, timer } from "../../engine/module.ts";
import { check } from "../../engine/refusal.ts";
import {
  AFFILIATES_MAX,
  acct,
  type Delegation,
  delegations,
  participants,
  scopeFields,
  staffFields,
} from "../../records/identity.ts";
import { EMPLOYERS_MAX, employers } from "../../records/staff.ts";
import { named } from "../../store/visibility.ts";
import { revokeAuditorsOf } from "./auditors.ts";
import { requireNotClosed, requireValidScope, updateParticipant } from "./guards.ts";

const STAFF_TERM_MAX = Duration.of(730n * DAY);
const STAFF_PERIOD_MIN = Duration.of(HOUR);

const delegationFields = { delegation: idSchema("dlgt"), from: acct, to: acct } as const;
const delegationOffered = event(
  "delegation.offered",
  150,
  { ...delegationFields, until: Nanos.schema },
  named("from", "to"),
);
const delegationAccepted = event("delegation.accepted", 151, delegationFields, named("from", "to"));
export const delegationRevoked = event("delegation.revoked", 152, delegationFields, named("from", "to"));
const delegationExpired = event("delegation.expired", 153, delegationFields, named("from", "to"));

export const delegationExpires = timer({
  name: "delegation.expires",
  number: 105,
  fields: { from: acct, to: acct },
  description: "Remove a delegation, whether offered or accepted.",
  events: [delegationExpired],
  run(ctx, { from, to }) {
    endDelegation(ctx, from, to, delegationExpired);
  },
});

function endDelegation(
  ctx: Context,
  from: Id<"acct">,
  to: Id<"acct">,
  outcome: EventDefinition<typeof delegationExpired.fields>,
): void {
  const pair = { from, to };
  const { id, until, staff, accepted } = ctx.require(delegations, pair);
  ctx.cancelTimer(delegationExpires, until, pair);
  ctx.remove(delegations, pair);
  const { delegates } = ctx.require(participants, from);
  updateParticipant(ctx, from, { delegates: withoutId(delegates, to) });
  if (staff !== undefined && accepted) {
    const others = withoutId(ctx.require(employers, to), from);
    if (others.length === 0) ctx.remove(employers, to);
    else ctx.put(employers, to, others);
  }
  ctx.emit(outcome, { delegation: id, from, to });
}

/** Revokes all delegations offered or granted by `from`, and its auditors' access. Emits `delegationRevoked`. */
export function revokeDelegationsOf(ctx: Context, from: Id<"acct">): void {
  revokeAuditorsOf(ctx, from);
  for (const to of ctx.require(participants, from).delegates) endDelegation(ctx, from, to, delegationRevoked);
}

export const offer = operation({
  name: "delegation.offer",
  number: 150,
  fields: { to: acct, ...scopeFields },
  who: "The delegating participant",
  description:
    "Offer another participant the right to act for you within a scope. The delegation expires at `until`. The `sessionMax` parameter limits how far ahead that can be. You can have 16 delegations, one per delegate.",
  codes: ["SAME_PARTY"],
  events: [delegationOffered],
  by: ["key"],
  run(ctx, { to, ops, objects, limits, until }) {
    const scope = { ops, objects, limits, until };
    const delegates = requireNewDelegate(ctx, to);
    requireValidScope(ctx, scope);
    addDelegation(ctx, to, delegates, { ...scope, staff: undefined });
  },
});

export const invite = operation({
  name: "delegation.invite",
  number: 2800,
  fields: { to: acct, ...staffFields, until: Nanos.schema },
  who: "The company, with its own key",
  description:
    "Offer a participant a delegation as a staff member. Its role decides what it can send and read. It can spend `limit` in any `period`, and needs an approval above that. The period must be at least an hour. Neither it nor the delegation can last more than 730 days.",
  codes: ["SAME_PARTY"],
  events: [delegationOffered],
  by: ["key"],
  run(ctx, { to, role, limit, period, until }) {
    const delegates = requireNewDelegate(ctx, to);
    const latest = addNanos(ctx.now, STAFF_TERM_MAX);
    check(until <= latest, "DEADLINE_OUT_OF_BOUNDS", { time: until, latest });
    check(STAFF_PERIOD_MIN <= period && period <= STAFF_TERM_MAX, "DEADLINE_OUT_OF_BOUNDS", {
      reason: "the period must be between 1 hour and 730 days",
    });
    const staff = { role, limit, period, spent: [] };
    addDelegation(ctx, to, delegates, { ops: [], objects: undefined, limits: [], until, staff });
  },
});

/** Returns the acting participant's other delegates. */
function requireNewDelegate(ctx: Context, to: Id<"acct">): readonly Id<"acct">[] {
  const from = ctx.acting;
  check(!equalBytes(from, to), "SAME_PARTY");
  const { delegates } = requireNotClosed(ctx, from);
  requireNotClosed(ctx, to);
  check(ctx.get(delegations, { from, to }) === undefined, "DUPLICATE");
  check(delegates.length < AFFILIATES_MAX, "TOO_MANY_OPEN");
  return delegates;
}

function addDelegation(
  ctx: Context,
  to: Id<"acct">,
  others: readonly Id<"acct">[],
  terms: Omit<Delegation, "id" | "accepted">,
): void {
  const [from, id] = [ctx.acting, ctx.newId("dlgt")];
  ctx.put(delegations, { from, to }, { id, accepted: false, ...terms });
  updateParticipant(ctx, from, { delegates: [...others, to] });
  ctx.setTimer(delegationExpires, terms.until, { from, to });
  ctx.emit(delegationOffered, { delegation: id, from, to, until: terms.until });
}

export const accept = operation({
  name: "delegation.accept",
  number: 151,
  fields: { from: acct, delegation: idSchema("dlgt") },
  who: "The delegate",
  description:
    "Accept a delegation that was offered to you and has not expired. You can be on the staff of 8 companies.",
  events: [delegationAccepted],
  by: ["key"],
  run(ctx, { from, delegation: id }) {
    const to = ctx.acting;
    const record = ctx.require(delegations, { from, to });
    check(equalBytes(record.id, id), "NOT_FOUND");
    check(!record.accepted, "WRONG_STATUS", { reason: "the delegation is already accepted" });
    check(ctx.now <= record.until, "DEADLINE_PASSED");
    if (record.staff !== undefined) {
      const others = ctx.get(employers, to) ?? [];
      check(others.length < EMPLOYERS_MAX, "TOO_MANY_OPEN");
      ctx.put(employers, to, [...others, from]);
    }
    ctx.put(delegations, { from, to }, { ...record, accepted: true });
    ctx.emit(delegationAccepted, { delegation: id, from, to });
  },
});

export const revoke = operation({
  name: "delegation.revoke",
  number: 152,
  fields: { from: acct, to: acct },
  who: "Either party to the delegation",
  description: "Remove a delegation, whether offered or accepted.",
  events: [delegationRevoked],
  // A suspended participant's delegates can still send the always-allowed operations, some of which pay money.
  alwaysAllowed: true,
  by: ["key"],
  run(ctx, { from, to }) {
    requireActing(ctx, from, to);
    endDelegation(ctx, from, to, delegationRevoked);
  },
});
