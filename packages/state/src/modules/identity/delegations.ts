/**
 * I-9: a delegation lets one participant act for another within a scope (L-8). It is accepted by id, so the
 * offer cannot be swapped for one with a different scope. Delegations do not chain: the delegate must sign
 * with its own key (L-7).
 */
import { equalBytes, type Id, idSchema, Nanos } from "@touchmark/core";
import { type Context, type EventDefinition, event, operation, timer } from "../../engine/module.ts";
import { check } from "../../engine/refusal.ts";
import { AFFILIATES_MAX, acct, delegations, participants, scopeFields } from "../../records/identity.ts";
import {
  requireActing,
  requireNotClosed,
  requireValidScope,
  updateParticipant,
  withoutId,
} from "./guards.ts";

const delegationFields = { delegation: idSchema("dlgt"), from: acct, to: acct } as const;
const delegationOffered = event("delegation.offered", 150, { ...delegationFields, until: Nanos.schema });
const delegationAccepted = event("delegation.accepted", 151, delegationFields);
export const delegationRevoked = event("delegation.revoked", 152, delegationFields);
const delegationExpired = event("delegation.expired", 153, delegationFields);

interface DelegationKey {
  readonly from: Id<"acct">;
  readonly to: Id<"acct">;
}

export const delegationExpires = timer({
  name: "delegation.expires",
  number: 105,
  fields: { from: acct, to: acct },
  guard: "Remove a delegation, whether offered or accepted.",
  events: [delegationExpired],
  run(ctx, pair) {
    endDelegation(ctx, pair, delegationExpired);
  },
});

function endDelegation(
  ctx: Context,
  pair: DelegationKey,
  outcome: EventDefinition<typeof delegationExpired.fields>,
): void {
  const { from, to } = pair;
  const { id, until } = ctx.require(delegations, pair);
  ctx.cancelTimer(delegationExpires, until, pair);
  ctx.remove(delegations, pair);
  const { delegates } = ctx.require(participants, from);
  updateParticipant(ctx, from, { delegates: withoutId(delegates, to) });
  ctx.emit(outcome, { delegation: id, from, to });
}

/** Revokes all delegations offered or granted by `from`. Emits `delegationRevoked`. */
export function revokeDelegationsOf(ctx: Context, from: Id<"acct">): void {
  for (const to of ctx.require(participants, from).delegates)
    endDelegation(ctx, { from, to }, delegationRevoked);
}

export const offer = operation({
  name: "delegation.offer",
  number: 150,
  fields: { to: acct, ...scopeFields },
  who: "The delegating participant",
  guard:
    "Offer another participant the right to act for you within a scope. It expires at until, at most sessionMax ahead. You can have 16 delegations, one per delegate.",
  codes: ["SAME_PARTY"],
  events: [delegationOffered],
  by: ["key"],
  since: 1,
  run(ctx, { to, ...scope }) {
    const from = ctx.acting;
    check(!equalBytes(from, to), "SAME_PARTY");
    const { delegates } = requireNotClosed(ctx, from);
    requireNotClosed(ctx, to);
    check(ctx.get(delegations, { from, to }) === undefined, "DUPLICATE");
    check(delegates.length < AFFILIATES_MAX, "TOO_MANY_OPEN");
    requireValidScope(ctx, scope);
    const id = ctx.newId("dlgt");
    const { ops, objects, limits, until } = scope;
    ctx.put(delegations, { from, to }, { id, accepted: false, ops, objects, limits, until });
    updateParticipant(ctx, from, { delegates: [...delegates, to] });
    ctx.setTimer(delegationExpires, until, { from, to });
    ctx.emit(delegationOffered, { delegation: id, from, to, until });
  },
});

export const accept = operation({
  name: "delegation.accept",
  number: 151,
  fields: { from: acct, delegation: idSchema("dlgt") },
  who: "The delegate",
  guard: "Accept a delegation that was offered to you and has not expired.",
  events: [delegationAccepted],
  by: ["key"],
  since: 1,
  run(ctx, { from, delegation: id }) {
    const to = ctx.acting;
    const record = ctx.require(delegations, { from, to });
    check(equalBytes(record.id, id), "NOT_FOUND");
    check(!record.accepted, "WRONG_STATUS");
    check(ctx.now <= record.until, "DEADLINE_PASSED");
    ctx.put(delegations, { from, to }, { ...record, accepted: true });
    ctx.emit(delegationAccepted, { delegation: id, from, to });
  },
});

export const revoke = operation({
  name: "delegation.revoke",
  number: 152,
  fields: { from: acct, to: acct },
  who: "Either party to the delegation",
  guard: "Remove a delegation, whether offered or accepted.",
  events: [delegationRevoked],
  by: ["key"],
  since: 1,
  run(ctx, pair) {
    requireActing(ctx, pair.from, pair.to);
    endDelegation(ctx, { from: pair.from, to: pair.to }, delegationRevoked);
  },
});
