/** Checks and updates on participants that all modules share. */

import { bytesToKey, type Digest, type Id, type Nanos } from "@touchmark/core";
import { isSameId, requireDistinct, requireWithin } from "../../execution/checks.ts";
import { withRaise } from "../../execution/limits/budgets.ts";
import { importUsage } from "../../execution/limits/import-allowance.ts";
import type { Context } from "../../execution/module.ts";
import { check, refuse } from "../../execution/refusal.ts";
import {
  type AccountUsage,
  accountUsage,
  activeDelegation,
  hasRole,
  isCustomer,
  limitFor,
  type Participant,
  participants,
  type Role,
  type Scope,
  usageOf,
} from "../../records/identity.ts";
import { type Employer, linkBetween, staffLinks } from "../../records/staff.ts";
import type { StateView } from "../../store/keyspace.ts";

/** Returns the participant if it is verified and has the role. Refuses with NOT_VERIFIED or ROLE_MISSING. */
export function requireRole(ctx: Context, id: Id<"acct">, role: Role): Participant {
  const participant = requireVerified(ctx, id);
  if (!hasRole(participant, role, ctx.now)) refuse("ROLE_MISSING", { role, participant: id });
  return participant;
}

/**
 * L-8: refuses sessions and delegates. Use it for operations that let another party debit the account later.
 * No spending limit applies to that debit, so a session or delegate could otherwise exceed its limit.
 */
export function requireOwnKey(ctx: Context): void {
  check(ctx.via === "key", "NOT_PERMITTED");
}

export function requireNotClosed(ctx: Context, id: Id<"acct">): Participant {
  const participant = ctx.require(participants, id);
  check(participant.status !== "CLOSED", "CLOSED");
  return participant;
}

export function requireVerified(ctx: Context, id: Id<"acct">): Participant {
  const participant = ctx.require(participants, id);
  check(participant.status === "VERIFIED", "NOT_VERIFIED");
  return participant;
}

/** G-5: returns a verified participant that a proposal appoints. A registrar's suspension must not overrule the vote. */
export function requireCandidate(ctx: Context, id: Id<"acct">, role?: Role): Participant {
  const participant = ctx.require(participants, id);
  const { status, suspendedFrom, suspendedUntil } = participant;
  check((suspendedUntil === undefined ? status : suspendedFrom) === "VERIFIED", "NOT_VERIFIED");
  if (role !== undefined && !hasRole(participant, role, ctx.now)) {
    refuse("ROLE_MISSING", { role, participant: id });
  }
  return participant;
}

/** I-17: returns the participant if it is verified or admitted. Use it for what a private customer may do. */
export function requireCustomer(ctx: Context, id: Id<"acct">): Participant {
  const participant = ctx.require(participants, id);
  check(isCustomer(participant), "NOT_VERIFIED");
  return participant;
}

/** L-57: how far a withdrawal, a proposal or a dispute may exceed `openObjectsMax`. */
export const ESSENTIAL_OBJECTS = 10;

/** Counts one more unfinished record, such as a hold, against the `openObjectsMax` limit. */
export function openObject(ctx: Context, id: Id<"acct">, headroom = 0): void {
  const participant = requireNotClosed(ctx, id);
  const general = limitFor(participant, "openObjectsMax", ctx.parameter("openObjectsMax"));
  const { openObjects } = usageOf(ctx, id);
  // Most participants never reach the general limit, and need not pay for another read.
  const max = openObjects < general ? general : withRaise(ctx, id, participant, "openObjectsMax", general);
  // L-100: the refusal omits this number, because another party can cause the refusal.
  const imported = openObjects < max ? 0 : (ctx.get(importUsage, id)?.objects ?? 0);
  check(openObjects < max + imported + headroom, "TOO_MANY_OPEN", { parameter: "openObjectsMax", max });
  changeUsage(ctx, id, "openObjects", 1);
}

export function closeObject(ctx: Context, id: Id<"acct">): void {
  changeUsage(ctx, id, "openObjects", -1);
}

/** I-12: counts one more record that needs the account to stay open, such as a hold payable to it. */
export function addDependent(ctx: Context, id: Id<"acct">): void {
  requireNotClosed(ctx, id);
  changeUsage(ctx, id, "dependents", 1);
}

export function removeDependent(ctx: Context, id: Id<"acct">): void {
  changeUsage(ctx, id, "dependents", -1);
}

export function changeUsage(ctx: Context, id: Id<"acct">, count: keyof AccountUsage, change: number): void {
  const usage = usageOf(ctx, id);
  ctx.put(accountUsage, id, { ...usage, [count]: usage[count] + change });
}

interface Group {
  /** The participant, its affiliates and its active delegates. */
  readonly members: readonly Id<"acct">[];
  /** Stands for the staff, who are too many to list. */
  readonly employer: Employer | undefined;
}

function groupOf(state: StateView, id: Id<"acct">, now: Nanos, counted: "all" | "confirmed"): Group {
  const participant = state.get(participants, id);
  const {
    affiliates: all = [],
    unconfirmedAffiliates = [],
    delegates = [],
    staffGeneration: generation,
  } = participant ?? {};
  const isConfirmed = (other: Id<"acct">) =>
    !unconfirmedAffiliates.some((it) => isSameId(it.affiliate, other));
  const affiliates = counted === "all" ? all : all.filter(isConfirmed);
  const active = delegates.filter((to) => activeDelegation(state, id, to, now) !== undefined);
  const employer = generation === undefined ? undefined : { company: id, generation };
  return { members: [id, ...affiliates, ...active], employer };
}

function employsAny(state: StateView, { employer }: Group, { members }: Group, now: Nanos): boolean {
  return employer !== undefined && members.some((it) => activeDelegation(state, employer.company, it, now));
}

/**
 * I-4: two participants are independent if their groups do not overlap and neither group has a member that is
 * the same legal entity as the other participant.
 */
export function isIndependent(state: StateView, a: Id<"acct">, b: Id<"acct">, now: Nanos): boolean {
  const groupA = groupOf(state, a, now, "all");
  const groupB = groupOf(state, b, now, "all");
  if (!areDisjoint(state, groupA, groupB, now)) return false;
  return !sharesLegalEntity(state, groupA, b) && !sharesLegalEntity(state, groupB, a);
}

function areDisjoint(state: StateView, groupA: Group, groupB: Group, now: Nanos): boolean {
  const idsOfA = new Set(groupA.members.map(bytesToKey));
  if (groupB.members.some((id) => idsOfA.has(bytesToKey(id)))) return false;
  if (employsAny(state, groupA, groupB, now) || employsAny(state, groupB, groupA, now)) return false;
  const link = groupA.employer && groupB.employer && linkBetween(groupA.employer, groupB.employer);
  return link === undefined || state.get(staffLinks, link) === undefined;
}

/**
 * AR-1: independence without the links by which one registrar could exclude every honest arbiter. Those are an
 * unconfirmed affiliation, and an account in the side's group that was verified under the arbiter's legal digest.
 * I-4: a party that would lose money by such a link takes the place of `arbiter`.
 */
export function isImpartial(state: StateView, arbiter: Id<"acct">, side: Id<"acct">, now: Nanos): boolean {
  const own = groupOf(state, arbiter, now, "confirmed");
  const other = groupOf(state, side, now, "confirmed");
  return areDisjoint(state, own, other, now) && !sharesLegalEntity(state, own, side);
}

/**
 * Whether anyone in the group is the same legal entity as `other`, based on their legal digests (hashes that
 * identify a legal entity). Only digests that a registrar verified count. Otherwise an attacker could
 * register under a victim's digest and affiliate with that account to appear linked to the victim.
 */
function sharesLegalEntity(state: StateView, { members, employer }: Group, other: Id<"acct">): boolean {
  const legalDigest = verifiedLegalDigest(state, other);
  if (members.some((id) => isSameId(verifiedLegalDigest(state, id), legalDigest))) return true;
  if (employer === undefined || legalDigest === undefined) return false;
  return state.get(staffLinks, { kind: "legalEntity", employer, legalDigest }) !== undefined;
}

export function verifiedLegalDigest(state: StateView, id: Id<"acct">): Digest | undefined {
  const participant = state.get(participants, id);
  return participant?.memberSince === undefined ? undefined : participant.legalDigest;
}

const LINKED = { reason: "two parties are the same, affiliated or delegates" };

export function requireIndependent(ctx: Context, a: Id<"acct">, b: Id<"acct">): void {
  check(isIndependent(ctx, a, b, ctx.now), "NOT_INDEPENDENT", LINKED);
}

export function requireImpartial(ctx: Context, arbiter: Id<"acct">, side: Id<"acct">): void {
  check(isImpartial(ctx, arbiter, side, ctx.now), "NOT_INDEPENDENT", LINKED);
}

/** A registrar's earlier step counts only while it is verified and has the role. */
export function isRegistrar(ctx: Context, id: Id<"acct">): boolean {
  const participant = ctx.require(participants, id);
  return participant.status === "VERIFIED" && hasRole(participant, "registrar", ctx.now);
}

/** Re-reads the record before updating it, so earlier writes in the same operation are preserved. */
export function updateParticipant(ctx: Context, id: Id<"acct">, changes: Partial<Participant>): void {
  ctx.put(participants, id, { ...ctx.require(participants, id), ...changes });
}

/** L-8: revokes all of a participant's sessions at once by incrementing its session generation. */
export function revokeSessions(ctx: Context, id: Id<"acct">): void {
  const { sessionGeneration } = ctx.require(participants, id);
  updateParticipant(ctx, id, { sessionGeneration: sessionGeneration + 1 });
}

/**
 * L-8: validates the scope of a new session or delegation. Two checks happen elsewhere: the engine refuses a
 * non-delegable operation when it is sent, and `setTimer` refuses an expiry in the past.
 */
export function requireValidScope(ctx: Context, { ops, limits, until }: Scope): void {
  requireWithin(ctx, until, "sessionMax");
  requireDistinct(ops);
  // Two limits for one currency would be ambiguous.
  requireDistinct(limits.map((it) => it.currency));
}
