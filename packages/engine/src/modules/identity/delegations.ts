/**
 * I-9: a delegation lets one participant act for another within a scope (L-8). The delegate accepts it by id,
 * so the offer cannot be swapped for one with a different scope. The delegate must sign with its own key, so
 * it cannot pass the delegation on (L-7).
 *
 * I-19: a company's staff are delegates with roles and a limit instead of a list of operations.
 */

import { equalBytes, type Id, idSchema, Nanos } from "@touchmark/core";
import { requireActing, withoutId } from "../../execution/checks.ts";
import { type Context, type EventDefinition, event, operation, timer } from "../../execution/module.ts";
import { check } from "../../execution/refusal.ts";
import {
  AFFILIATES_MAX,
  acct,
  currentDelegation,
  type Delegation,
  delegations,
  participants,
  scopeFields,
} from "../../records/identity.ts";
import { named } from "../../store/visibility.ts";
import { revokeAuditorsOf } from "./auditors.ts";
import { joinStaff, leaveStaff } from "./employment.ts";
import { requireNotClosed, requireValidScope, updateParticipant } from "./guards.ts";

const delegationFields = { delegation: idSchema("dlgt"), from: acct, to: acct } as const;
export const delegationOffered = event(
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

export function endDelegation(
  ctx: Context,
  from: Id<"acct">,
  to: Id<"acct">,
  outcome: EventDefinition<typeof delegationExpired.fields>,
): void {
  const pair = { from, to };
  const { id, until, staff, accepted } = ctx.require(delegations, pair);
  ctx.cancelTimer(delegationExpires, until, pair);
  if (staff === undefined) {
    updateParticipant(ctx, from, { delegates: withoutId(ctx.require(participants, from).delegates, to) });
  } else if (accepted) {
    leaveStaff(ctx, from, to);
  }
  ctx.remove(delegations, pair);
  ctx.emit(outcome, { delegation: id, from, to });
}

/** Revokes all delegations offered or granted by `from`, and its auditors' access. Emits `delegationRevoked`. */
export function revokeDelegationsOf(ctx: Context, from: Id<"acct">): void {
  revokeAuditorsOf(ctx, from);
  const { delegates, staffGeneration } = ctx.require(participants, from);
  for (const to of delegates) endDelegation(ctx, from, to, delegationRevoked);
  // The staff's records stay until they expire, but grant nothing.
  if (staffGeneration !== undefined) updateParticipant(ctx, from, { staffGeneration: staffGeneration + 1 });
}

export const offer = operation({
  name: "delegation.offer",
  number: 150,
  fields: { to: acct, ...scopeFields },
  who: "The delegating participant",
  rights: { staff: [], session: "never", essential: false },
  description:
    "Offer another participant the right to act for you within a scope. The delegation expires at `until`. The `sessionMax` parameter limits how far ahead that can be. You can have 16 delegations, one per delegate.",
  codes: ["SAME_PARTY"],
  events: [delegationOffered, delegationRevoked],
  by: ["key"],
  run(ctx, { to, ops, objects, limits, until }) {
    const scope = { ops, objects, limits, until };
    requireNewDelegate(ctx, to);
    const { delegates } = ctx.require(participants, ctx.acting);
    check(delegates.length < AFFILIATES_MAX, "TOO_MANY_OPEN");
    requireValidScope(ctx, scope);
    updateParticipant(ctx, ctx.acting, { delegates: [...delegates, to] });
    putDelegation(
      ctx,
      to,
      { id: ctx.newId("dlgt"), accepted: false, ...scope, staff: undefined },
      delegationOffered,
    );
  },
});

/** Also removes the record of an appointment that has ended. */
export function requireNewDelegate(ctx: Context, to: Id<"acct">): void {
  const from = ctx.acting;
  check(!equalBytes(from, to), "SAME_PARTY");
  requireNotClosed(ctx, from);
  requireNotClosed(ctx, to);
  check(currentDelegation(ctx, from, to) === undefined, "DUPLICATE");
  if (ctx.get(delegations, { from, to }) !== undefined) endDelegation(ctx, from, to, delegationRevoked);
}

export function putDelegation(
  ctx: Context,
  to: Id<"acct">,
  record: Delegation,
  outcome: EventDefinition<typeof delegationOffered.fields>,
): void {
  const pair = { from: ctx.acting, to };
  ctx.put(delegations, pair, record);
  ctx.setTimer(delegationExpires, record.until, pair);
  ctx.emit(outcome, { delegation: record.id, ...pair, until: record.until });
}

export const accept = operation({
  name: "delegation.accept",
  number: 151,
  fields: { from: acct, delegation: idSchema("dlgt") },
  who: "The delegate",
  rights: { staff: [], session: "never", essential: false },
  description:
    "Accept a delegation that was offered to you and has not expired. You can be on the staff of 8 companies.",
  events: [delegationAccepted],
  by: ["key"],
  run(ctx, { from, delegation: id }) {
    const to = ctx.acting;
    const record = ctx.require(delegations, { from, to });
    check(equalBytes(record.id, id) && currentDelegation(ctx, from, to) !== undefined, "NOT_FOUND");
    check(!record.accepted, "WRONG_STATUS", { reason: "the delegation is already accepted" });
    check(ctx.now <= record.until, "DEADLINE_PASSED");
    if (record.staff !== undefined) joinStaff(ctx, from, to);
    ctx.put(delegations, { from, to }, { ...record, accepted: true });
    ctx.emit(delegationAccepted, { delegation: id, from, to });
  },
});

export const revoke = operation({
  name: "delegation.revoke",
  number: 152,
  fields: { from: acct, to: acct },
  who: "Either party to the delegation",
  rights: { staff: [], session: "never", essential: true },
  isRevocation: true,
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

export const revokeAll = operation({
  name: "delegation.revokeAll",
  number: 3306,
  fields: {},
  who: "The delegating participant",
  rights: { staff: [], session: "never", essential: true },
  description: "End the access of all your staff, delegates and auditors.",
  events: [delegationRevoked],
  alwaysAllowed: true,
  by: ["key"],
  run(ctx) {
    revokeDelegationsOf(ctx, ctx.acting);
  },
});
