/** A company invites participants to its staff (I-19), or creates managed accounts for people and servers (I-30). */
import { Amount, Duration, HOUR, type Id, Nanos } from "@touchmark/core";
import { requireDistinct } from "../../execution/checks.ts";
import { type Context, event, operation } from "../../execution/module.ts";
import { check } from "../../execution/refusal.ts";
import { staffRecord } from "../../execution/staff.ts";
import {
  acct,
  currentDelegation,
  type Delegation,
  delegations,
  grantsField,
  participants,
  personField,
  publicKey,
  type Staff,
  type StaffTerms,
  staffFields,
} from "../../records/identity.ts";
import { managedAccounts, spentBy } from "../../records/staff.ts";
import { APPOINTABLE_ROLES } from "../../store/staff-roles.ts";
import { named } from "../../store/visibility.ts";
import {
  delegationExpires,
  delegationOffered,
  delegationRevoked,
  endDelegation,
  putDelegation,
  requireNewDelegate,
} from "./delegations.ts";
import { registerDevice } from "./devices.ts";
import {
  type Appointer,
  joinStaff,
  requireAppointer,
  requireManages,
  requireWithinStaffTerm,
  STAFF_TERM_MAX,
} from "./employment.ts";
import { requireVerified, updateParticipant } from "./guards.ts";
import { proofSchema } from "./key-registry.ts";

const STAFF_PERIOD_MIN = Duration.of(HOUR);

const termsFields = { ...staffFields, until: Nanos.schema } as const;
type Terms = StaffTerms & Pick<Delegation, "until"> & Pick<Staff, "person">;

const appointed = event("delegation.appointed", 3300, delegationOffered.fields, named("from", "to"));
const updated = event("delegation.updated", 3301, delegationOffered.fields, named("from", "to"));

function requireValidTerms(ctx: Context, to: Id<"acct">, terms: Terms, by: Appointer): void {
  const { roles, period, administers, until, grants = [] } = terms;
  requireDistinct(grants.map((it) => `${it.effect} ${it.daily?.unit ?? ""}`));
  requireWithinStaffTerm(ctx, until);
  check(STAFF_PERIOD_MIN <= period && period <= STAFF_TERM_MAX, "DEADLINE_OUT_OF_BOUNDS", {
    reason: "the period must be between 1 hour and 730 days",
  });
  const allowed = by && staffRecord(ctx, ctx.acting, by.administrator).administers?.roles;
  for (const role of roles) check(allowed?.includes(role) !== false, "ADMINISTRATOR_LIMIT", { role });
  check(roles.includes("administrator") === (administers !== undefined), "NOT_PERMITTED", {
    reason: "an administrator needs bounds, and no other role has them",
  });
  for (const role of administers?.roles ?? []) {
    check(APPOINTABLE_ROLES.includes(role), "NOT_PERMITTED", {
      reason: `only the company grants the role ${role}`,
    });
  }
  if (!roles.includes("approver")) return;
  check(ctx.get(participants, to) !== undefined, "NOT_PERMITTED", {
    reason: "a managed account cannot be an approver",
  });
  check(administers === undefined && !roles.includes("integration"), "NOT_PERMITTED", {
    reason: "an approver cannot be an administrator or an integration",
  });
}

/** New terms reset nothing that was spent. */
function withTerms(ctx: Context, old: Omit<Staff, "roles" | "limit">, terms: Terms): Staff {
  const { roles, limit, period, administers: bounds, person = old.person, grants = old.grants } = terms;
  const carry = (spent: Staff["spent"]) => (period === old.period ? spent : merged(spent, ctx.now));
  const administers = bounds && {
    ...bounds,
    term: old.administers?.term ?? ctx.newId("dlgt"),
    people: old.administers?.people ?? 0,
    spent: carry(old.administers?.spent ?? []),
  };
  return { ...old, roles, limit, period, administers, person, grants, spent: carry(old.spent) };
}

/** The steps of an earlier period become one entry, so that the list stays within its bound. */
function merged(spent: Staff["spent"], now: Nanos): Staff["spent"] {
  const until = spent.reduce((latest, it) => (it.until > latest ? it.until : latest), now);
  return [{ until, amount: Amount.of(spentBy({ spent }, now)) }];
}

function newAppointment(ctx: Context, to: Id<"acct">, terms: Terms, appointedBy: Appointer): Delegation {
  requireValidTerms(ctx, to, terms, appointedBy);
  const { staffGeneration } = ctx.require(participants, ctx.acting);
  const generation = staffGeneration ?? 0;
  if (staffGeneration === undefined) updateParticipant(ctx, ctx.acting, { staffGeneration: generation });
  const id = ctx.newId("dlgt");
  const { period, until } = terms;
  const staff = withTerms(ctx, { period, administers: undefined, spent: [], generation, appointedBy }, terms);
  return { id, accepted: false, ops: [], objects: undefined, limits: [], until, staff };
}

export const invite = operation({
  name: "delegation.invite",
  number: 2800,
  fields: { to: acct, ...termsFields, ...personField, ...grantsField },
  who: "The company, with its own key",
  rights: { staff: [], session: "never", essential: false },
  description:
    "Offer a participant a delegation as a staff member. Its roles decide what it can send and read. It can spend `limit` in any `period`, and needs an approval above that. The period must be at least an hour. Neither it nor the delegation can last more than 730 days. `administers` sets an administrator's bounds. `person` is a digest of the member's sign-on id. `grants` lists the effects on goods that it can cause alone or, as an approver, approve.",
  codes: ["SAME_PARTY"],
  events: [delegationOffered, delegationRevoked],
  by: ["key"],
  run(ctx, { to, ...terms }) {
    requireNewDelegate(ctx, to);
    putDelegation(ctx, to, newAppointment(ctx, to, terms, undefined), delegationOffered);
  },
});

export const appoint = operation({
  name: "delegation.appoint",
  number: 3300,
  fields: {
    ...termsFields,
    key: publicKey,
    proof: proofSchema,
    keyUntil: Nanos.schema,
    ...personField,
    ...grantsField,
  },
  who: "A verified company with its own key, or an administrator within its bounds",
  rights: { staff: ["administrator"], session: "scoped", essential: false },
  staffCost: { none: "The administrator's cap and grants bound all its appointees" },
  description:
    "Create a managed account on the company's staff, with the terms of an invitation. Its first device has a new key with a proof of possession, and expires at `keyUntil`. The account cannot be an approver.",
  codes: ["ADMINISTRATOR_LIMIT"],
  events: [appointed],
  run(ctx, { key, proof, keyUntil, ...terms }) {
    const company = ctx.acting;
    const by = requireAppointer(ctx);
    // Other accounts are free to create, and each would gain the budgets of its staff.
    requireVerified(ctx, company);
    const to = ctx.newId("acct");
    putDelegation(ctx, to, { ...newAppointment(ctx, to, terms, by), accepted: true }, appointed);
    const bounds = by && staffRecord(ctx, company, by.administrator).administers;
    if (bounds !== undefined) {
      check(bounds.people < bounds.peopleMax, "ADMINISTRATOR_LIMIT", { peopleMax: bounds.peopleMax });
    }
    joinStaff(ctx, company, to);
    ctx.put(managedAccounts, to, { company, devices: [] });
    registerDevice(ctx, { to, key, proof, until: keyUntil });
  },
});

export const update = operation({
  name: "delegation.update",
  number: 3301,
  fields: { to: acct, ...termsFields, ...personField, ...grantsField },
  who: "The company with its own key, or the administrator that appointed the member",
  rights: { staff: ["administrator"], session: "scoped", essential: false },
  staffCost: { none: "The administrator's cap and grants bound all its appointees" },
  description:
    "Replace a staff member's terms. What it has spent still counts. Without `person` or `grants`, the earlier value stays. An appointee stays within its administrator's bounds. A member that stops being an administrator loses its appointees.",
  codes: ["ADMINISTRATOR_LIMIT"],
  events: [updated],
  run(ctx, { to, ...terms }) {
    const pair = { from: ctx.acting, to };
    const old = currentDelegation(ctx, ctx.acting, to)?.staff;
    requireManages(requireAppointer(ctx), old);
    requireValidTerms(ctx, to, terms, old.appointedBy);
    const record = ctx.require(delegations, pair);
    if (terms.until !== record.until) ctx.cancelTimer(delegationExpires, record.until, pair);
    putDelegation(ctx, to, { ...record, until: terms.until, staff: withTerms(ctx, old, terms) }, updated);
  },
});

export const dismiss = operation({
  name: "delegation.dismiss",
  number: 3302,
  fields: { to: acct },
  who: "The company with its own key, or the administrator that appointed the member",
  rights: { staff: ["administrator"], session: "scoped", essential: true },
  staffCost: { none: "It only ends a member's access" },
  isRevocation: true,
  description:
    "Remove a staff member. A managed account ends permanently, and so do an administrator's appointees.",
  events: [delegationRevoked],
  alwaysAllowed: true,
  run(ctx, { to }) {
    requireManages(requireAppointer(ctx), ctx.get(delegations, { from: ctx.acting, to })?.staff);
    endDelegation(ctx, ctx.acting, to, delegationRevoked);
  },
});
