/** Who may manage a staff member (I-31), and the records that change when one joins or leaves. */
import { addNanos, DAY, Duration, type Id, type Nanos } from "@touchmark/core";
import { isSameId } from "../../execution/checks.ts";
import { addToCounter } from "../../execution/counter.ts";
import type { Context } from "../../execution/module.ts";
import { check } from "../../execution/refusal.ts";
import { staffRecord, updateStaff } from "../../execution/staff.ts";
import { delegations, type Staff } from "../../records/identity.ts";
import {
  EMPLOYERS_MAX,
  type Employer,
  employers,
  linkBetween,
  managedAccounts,
  staffLinks,
} from "../../records/staff.ts";
import { verifiedLegalDigest } from "./guards.ts";

export const STAFF_TERM_MAX = Duration.of(730n * DAY);

export function requireWithinStaffTerm(ctx: Context, time: Nanos): void {
  const latest = addNanos(ctx.now, STAFF_TERM_MAX);
  check(time <= latest, "DEADLINE_OUT_OF_BOUNDS", { time, latest });
}

/** An administrator, or undefined for the company's key. */
export type Appointer = Staff["appointedBy"];

/** A session or a plain delegation can list the staff operations, but makes nobody an administrator. */
export function requireAppointer(ctx: Context): Appointer {
  if (ctx.via === "key") return undefined;
  const { acting: from, delegate: to } = ctx;
  const bounds = to && ctx.get(delegations, { from, to })?.staff?.administers;
  check(to !== undefined && bounds !== undefined, "NOT_PERMITTED");
  return { administrator: to, term: bounds.term };
}

/** The company's key manages all staff, and an administrator only its own appointees. */
export function requireManages(by: Appointer, staff: Staff | undefined): asserts staff is Staff {
  check(staff !== undefined, "NOT_FOUND", { record: delegations.name });
  check(by === undefined || isSameId(by.administrator, staff.appointedBy?.administrator), "NOT_YOURS");
}

/** The delegation must exist. */
export function joinStaff(ctx: Context, company: Id<"acct">, member: Id<"acct">): void {
  const others = employersOf(ctx, member);
  check(others.length < EMPLOYERS_MAX, "TOO_MANY_OPEN");
  countMember(ctx, company, member, 1);
  const { generation } = staffRecord(ctx, company, member);
  ctx.put(employers, member, [...others, { company, generation }]);
}

/** The delegation must still exist. */
export function leaveStaff(ctx: Context, company: Id<"acct">, member: Id<"acct">): void {
  const others = employersOf(ctx, member).filter((it) => !isSameId(it.company, company));
  if (others.length === 0) ctx.remove(employers, member);
  else ctx.put(employers, member, others);
  countMember(ctx, company, member, -1);
  if (ctx.get(managedAccounts, member) !== undefined) ctx.remove(managedAccounts, member);
}

/** I-4: a legal digest counts from its verification, which can follow an appointment. */
export function linkVerifiedStaff(ctx: Context, member: Id<"acct">): void {
  for (const employer of employersOf(ctx, member)) countLegalEntity(ctx, employer, member, 1);
}

function employersOf(ctx: Context, member: Id<"acct">): readonly Employer[] {
  return ctx.get(employers, member) ?? [];
}

/** Call this while `employers` lists only the member's other companies. */
function countMember(ctx: Context, company: Id<"acct">, member: Id<"acct">, change: 1 | -1): void {
  const { generation, appointedBy: by } = staffRecord(ctx, company, member);
  const employer = { company, generation };
  for (const other of employersOf(ctx, member)) {
    addToCounter(ctx, staffLinks, linkBetween(employer, other), change);
  }
  countLegalEntity(ctx, employer, member, change);
  if (by === undefined) return;
  const bounds = ctx.get(delegations, { from: company, to: by.administrator })?.staff?.administers;
  if (bounds === undefined || !isSameId(bounds.term, by.term)) return;
  updateStaff(ctx, company, by.administrator, { administers: { ...bounds, people: bounds.people + change } });
}

function countLegalEntity(ctx: Context, employer: Employer, member: Id<"acct">, change: 1 | -1): void {
  const legalDigest = verifiedLegalDigest(ctx, member);
  if (legalDigest !== undefined) {
    addToCounter(ctx, staffLinks, { kind: "legalEntity", employer, legalDigest }, change);
  }
}
