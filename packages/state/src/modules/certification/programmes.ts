/**
 * a programme certifies a producer for one class of material, up to a capacity, over a period.
 *
 * A decision (certifying a programme or raising its capacity) needs a new, recent, passed audit. The deciding
 * party, the auditor and the producer must be independent of each other. Other changes need no audit.
 */

import { addNanos, digestSchema, equalBytes, type Id, Nanos, optional, Quantity } from "@touchmark/core";
import {
  acct,
  type Context,
  check,
  closeObject,
  event,
  fromNow,
  isSameId,
  openObject,
  operation,
  type RefusalCode,
  readersOf,
  refuse,
  requireActing,
  requireIndependent,
  requireVerified,
  timer,
} from "@touchmark/engine";
import {
  accreditationHolders,
  auditId,
  audits,
  className,
  failedAudits,
  type Programme,
  programmeId,
  programmes,
  standardId,
  standards,
  unitName,
  usedCapacity,
  verdict,
} from "../../records/certification.ts";
import { requireAppointed } from "./assessors.ts";
import { requireOverseer } from "./guards.ts";
import { requireAccredited } from "./offices.ts";
import { isInGoodStanding, programmeStatus } from "./standing.ts";

const applicationFields = {
  standard: standardId,
  class: className,
  unit: unitName,
  capacity: Quantity.schema,
  from: Nanos.schema,
  to: Nanos.schema,
} as const;
const programmeApplied = event(
  "programme.applied",
  220,
  { programme: programmeId, producer: acct, ...applicationFields, lapsesAt: Nanos.schema },
  "members",
);
const programmeCertified = event(
  "programme.certified",
  222,
  { programme: programmeId, certifier: acct, audit: auditId },
  "members",
);
const programmeAmended = event(
  "programme.amended",
  223,
  { programme: programmeId, by: acct, capacity: Quantity.schema, audit: optional(auditId) },
  "members",
);
const sanctionFields = { programme: programmeId, by: acct, reason: digestSchema } as const;
const programmeSuspended = event("programme.suspended", 224, sanctionFields, "members");
const programmeReinstated = event(
  "programme.reinstated",
  225,
  { programme: programmeId, by: acct },
  "members",
);
const programmeRevoked = event("programme.revoked", 226, sanctionFields, "members");
const programmeLapsed = event("programme.lapsed", 227, { programme: programmeId }, "members");
const programmeEnded = event("programme.ended", 228, { programme: programmeId }, "members");

const AUDIT_CODES = ["AUDIT_PROGRAMME_MISMATCH", "AUDIT_FAILED", "AUDIT_TOO_OLD", "NOT_ACCREDITED"] as const;

export const programmeLapses = timer({
  name: "programme.lapses",
  number: 201,
  fields: { programme: programmeId },
  description: "Mark an application that was not certified in time as lapsed.",
  events: [programmeLapsed],
  run(ctx, { programme: id }) {
    endProgramme(ctx, id, "LAPSED");
    ctx.emit(programmeLapsed, { programme: id });
  },
});

export const programmeEnds = timer({
  name: "programme.ends",
  number: 202,
  fields: { programme: programmeId },
  description: "End an active or suspended programme at the end of its period.",
  events: [programmeEnded],
  run(ctx, { programme: id }) {
    endProgramme(ctx, id, "ENDED");
    ctx.emit(programmeEnded, { programme: id });
  },
});

function endProgramme(ctx: Context, id: Id<"prog">, status: "LAPSED" | "ENDED" | "REVOKED"): void {
  const record = ctx.require(programmes, id);
  ctx.put(programmes, id, { ...record, status });
  closeObject(ctx, record.producer);
}

export const apply = operation({
  name: "programme.apply",
  number: 220,
  fields: applicationFields,
  who: "A verified producer",
  rights: { staff: ["quality"], session: "scoped", essential: false },
  staffCost: { none: "An application has no fee, and commits the company to nothing" },
  description:
    "Apply for certification to produce a class of material under a current standard. The `programmeMax` parameter limits both the length of the period and how far ahead it starts. The application lapses if it is not certified in time (the `applicationTerm` parameter).",
  codes: ["STANDARD_NOT_CURRENT", "QUANTITY_ZERO"],
  events: [programmeApplied],
  objects: (fields) => [fields.standard],
  run(ctx, fields) {
    const { standard, class: materialClass, unit, capacity, from, to } = fields;
    const producer = ctx.acting;
    requireVerified(ctx, producer);
    check(ctx.require(standards, standard).status === "CURRENT", "STANDARD_NOT_CURRENT");
    check(capacity > 0, "QUANTITY_ZERO");

    const maxPeriod = ctx.parameter("programmeMax");
    const isValidPeriod =
      from < to && to <= addNanos(from, maxPeriod) && from <= addNanos(ctx.now, maxPeriod);
    check(isValidPeriod, "DEADLINE_OUT_OF_BOUNDS", {
      reason: "the period is reversed or outside its limits",
    });

    const term = fromNow(ctx, "applicationTerm");
    const lapsesAt = term < to ? term : to;
    openObject(ctx, producer);

    const programme = ctx.newId("prog");
    const application = { producer, standard, class: materialClass, unit, capacity, from, to, lapsesAt };
    ctx.put(programmes, programme, {
      ...application,
      certifier: undefined,
      audit: undefined,
      decidedAt: undefined,
      suspendedBy: undefined,
      status: "APPLIED",
    });
    ctx.setTimer(programmeLapses, lapsesAt, { programme });
    ctx.emit(programmeApplied, { programme, ...application });
  },
});

/**
 * Refuses a certifier whose accreditation was suspended or revoked, because it could retaliate by harming its
 * programmes. Such a certifier can still suspend a programme, which the standards body can undo. An
 * accreditation that merely expired passes this check.
 */
export function requireGoodStanding(ctx: Context, standard: Id<"stnd">): void {
  const key = { standard, holder: ctx.acting, office: "certifier" } as const;
  const id = ctx.get(accreditationHolders, key);
  check(id !== undefined && isInGoodStanding(ctx, id), "NOT_ACCREDITED");
}

/** Requires an audit on which the acting participant can base a decision now. */
function requireUsableAudit(ctx: Context, id: Id<"prog">, programme: Programme, auditRef: Id<"audt">): void {
  const audit = ctx.require(audits, auditRef);
  check(equalBytes(audit.programme, id), "AUDIT_PROGRAMME_MISMATCH");
  check(audit.verdict === "PASS", "AUDIT_FAILED");

  // The pass must be later than the last failure, so an earlier pass cannot override a failed audit.
  const failedAt = ctx.get(failedAudits, audit.programme);
  check(failedAt === undefined || audit.at > failedAt, "AUDIT_FAILED");
  // Each decision needs an audit recorded after the previous decision.
  check(programme.decidedAt === undefined || audit.at > programme.decidedAt, "AUDIT_NOT_NEW");
  const { auditMaxAge } = ctx.require(standards, programme.standard);
  check(ctx.now <= addNanos(audit.at, auditMaxAge), "AUDIT_TOO_OLD");

  check(isInGoodStanding(ctx, audit.accreditation), "NOT_ACCREDITED");
  requireIndependent(ctx, ctx.acting, programme.producer);
  requireIndependent(ctx, ctx.acting, audit.auditor);
  requireIndependent(ctx, audit.auditor, programme.producer);
}

export const certify = operation({
  name: "programme.certify",
  number: 222,
  fields: { programme: programmeId, audit: auditId },
  who: "An accredited certifier that the producer has appointed",
  rights: { staff: ["quality"], session: "scoped", essential: false },
  staffCost: { approver: "The company vouches for all the programme's material" },
  description:
    "Certify a programme application under a current standard. Requires a passed audit no older than the standard's `auditMaxAge`, and no later failed audit. Certifier, auditor and producer must be independent of each other.",
  codes: [...AUDIT_CODES, "STANDARD_NOT_CURRENT", "NOT_APPOINTED"],
  events: [programmeCertified],
  objects: (fields) => [fields.programme],
  run(ctx, { programme: id, audit }) {
    const programme = ctx.require(programmes, id);
    check(programmeStatus(programme, ctx.now) === "APPLIED", "WRONG_STATUS", { expected: "APPLIED" });
    requireAccredited(ctx, programme.standard, "certifier");
    check(ctx.require(standards, programme.standard).status === "CURRENT", "STANDARD_NOT_CURRENT");
    requireVerified(ctx, programme.producer);
    requireUsableAudit(ctx, id, programme, audit);
    requireAppointed(ctx, [programme.producer]);
    ctx.cancelTimer(programmeLapses, programme.lapsesAt, { programme: id });
    ctx.setTimer(programmeEnds, programme.to, { programme: id });
    const certifier = ctx.acting;
    ctx.put(programmes, id, { ...programme, certifier, audit, decidedAt: ctx.now, status: "ACTIVE" });
    ctx.emit(programmeCertified, { programme: id, certifier, audit });
  },
});

function isRunning(programme: Programme, now: Nanos): boolean {
  const status = programmeStatus(programme, now);
  return status === "ACTIVE" || status === "SUSPENDED";
}

export const amend = operation({
  name: "programme.amend",
  number: 223,
  fields: { programme: programmeId, capacity: Quantity.schema, audit: optional(auditId) },
  who: "The programme's certifier or the standards body",
  rights: { staff: ["quality"], session: "scoped", essential: false },
  staffCost: { approver: "It changes how much material the company vouches for" },
  description:
    "Change the capacity of an active or suspended programme, never below the amount used. An increase requires a passed audit recorded after the certification and any earlier increase.",
  codes: [...AUDIT_CODES, "AUDIT_NOT_NEW", "AUDIT_MISSING", "CAPACITY_BELOW_USED"],
  events: [programmeAmended],
  objects: (fields) => [fields.programme],
  run(ctx, { programme: id, capacity, audit }) {
    const programme = ctx.require(programmes, id);
    const role = requireOverseer(ctx, programme);
    check(isRunning(programme, ctx.now), "WRONG_STATUS", { reason: "the programme is not running" });
    const used = ctx.get(usedCapacity, id) ?? 0;
    if (capacity < used) refuse("CAPACITY_BELOW_USED", { used });

    const isIncrease = capacity > programme.capacity;
    if (isIncrease) {
      if (audit === undefined) return refuse("AUDIT_MISSING");
      if (role === "certifier") requireAccredited(ctx, programme.standard, "certifier");
      requireUsableAudit(ctx, id, programme, audit);
      ctx.put(programmes, id, { ...programme, capacity, audit, decidedAt: ctx.now });
    } else {
      if (role === "certifier") requireGoodStanding(ctx, programme.standard);
      ctx.put(programmes, id, { ...programme, capacity });
    }

    const usedAudit = isIncrease ? audit : undefined;
    ctx.emit(programmeAmended, { programme: id, by: ctx.acting, capacity, audit: usedAudit });
  },
});

export const suspend = operation({
  name: "programme.suspend",
  number: 224,
  fields: { programme: programmeId, reason: digestSchema },
  who: "The programme's certifier or the standards body",
  rights: { staff: ["quality"], session: "scoped", essential: true },
  staffCost: { none: "It pauses another company's programme, and can be undone" },
  description:
    "Suspend an active programme, so that no lots can be registered against it. The standards body can also take over a certifier's suspension, which the certifier then cannot lift.",
  events: [programmeSuspended],
  objects: (fields) => [fields.programme],
  run(ctx, { programme: id, reason }) {
    const programme = ctx.require(programmes, id);
    const role = requireOverseer(ctx, programme);
    const status = programmeStatus(programme, ctx.now);
    const isOwnSuspension = isSameId(programme.suspendedBy, ctx.acting);
    const isTakeover = status === "SUSPENDED" && role === "body" && !isOwnSuspension;
    check(status === "ACTIVE" || isTakeover, "WRONG_STATUS", { reason: "the programme is not active" });
    ctx.put(programmes, id, { ...programme, suspendedBy: ctx.acting, status: "SUSPENDED" });
    ctx.emit(programmeSuspended, { programme: id, by: ctx.acting, reason });
  },
});

export const reinstate = operation({
  name: "programme.reinstate",
  number: 225,
  fields: { programme: programmeId },
  who: "The certifier that suspended the programme, or the standards body",
  rights: { staff: ["quality"], session: "scoped", essential: false },
  staffCost: { approver: "The company vouches for the programme's material again" },
  description: "Reactivate a suspended programme. A certifier must still be accredited.",
  codes: ["NOT_ACCREDITED"],
  events: [programmeReinstated],
  objects: (fields) => [fields.programme],
  run(ctx, { programme: id }) {
    const programme = ctx.require(programmes, id);
    const role = requireOverseer(ctx, programme);
    check(programmeStatus(programme, ctx.now) === "SUSPENDED", "WRONG_STATUS", { expected: "SUSPENDED" });
    const { suspendedBy, standard } = programme;
    if (role === "certifier") {
      requireActing(ctx, suspendedBy);
      requireAccredited(ctx, standard, "certifier");
    }
    ctx.put(programmes, id, { ...programme, suspendedBy: undefined, status: "ACTIVE" });
    ctx.emit(programmeReinstated, { programme: id, by: ctx.acting });
  },
});

export const revoke = operation({
  name: "programme.revoke",
  number: 226,
  fields: { programme: programmeId, reason: digestSchema },
  who: "The programme's certifier or the standards body",
  rights: { staff: ["quality"], session: "scoped", essential: true },
  staffCost: { approver: "It permanently ends a customer's programme" },
  isRevocation: true,
  description:
    "Revoke an active or suspended programme permanently. A certifier whose accreditation is suspended or revoked cannot do this.",
  codes: ["NOT_ACCREDITED"],
  events: [programmeRevoked],
  objects: (fields) => [fields.programme],
  run(ctx, { programme: id, reason }) {
    const programme = ctx.require(programmes, id);
    const role = requireOverseer(ctx, programme);
    check(isRunning(programme, ctx.now), "WRONG_STATUS", { reason: "the programme is not running" });
    if (role === "certifier") requireGoodStanding(ctx, programme.standard);
    ctx.cancelTimer(programmeEnds, programme.to, { programme: id });
    endProgramme(ctx, id, "REVOKED");
    ctx.emit(programmeRevoked, { programme: id, by: ctx.acting, reason });
  },
});

// Audits are never removed. After a failed audit, earlier passes can no longer support a decision.

const auditRecorded = event(
  "audit.recorded",
  221,
  { audit: auditId, programme: programmeId, auditor: acct, verdict, digest: digestSchema },
  readersOf(audits, "audit"),
);

export const recordAudit = operation({
  name: "audit.record",
  number: 221,
  fields: { programme: programmeId, verdict, digest: digestSchema },
  who: "An accredited auditor that the producer or its certifier has appointed",
  rights: { staff: ["quality"], session: "scoped", essential: false },
  staffCost: { none: "It states a finding about another company's programme" },
  description:
    "Record the result of auditing a programme that is applied for, active or suspended. You must be independent of the producer.",
  codes: ["NOT_ACCREDITED", "NOT_APPOINTED"],
  events: [auditRecorded],
  objects: (fields) => [fields.programme],
  run(ctx, { programme: id, verdict: result, digest }) {
    const programme = ctx.require(programmes, id);
    const status = programmeStatus(programme, ctx.now);
    check(status === "APPLIED" || status === "ACTIVE" || status === "SUSPENDED", "WRONG_STATUS", {
      expected: "APPLIED or ACTIVE or SUSPENDED",
    });
    const accreditation = requireAccredited(ctx, programme.standard, "auditor");
    const auditor = ctx.acting;
    requireIndependent(ctx, auditor, programme.producer);
    requireAppointed(ctx, [programme.producer, programme.certifier ?? programme.producer], result);
    const audit = ctx.newId("audt");
    ctx.put(audits, audit, { programme: id, auditor, accreditation, verdict: result, digest, at: ctx.now });
    if (result === "FAIL") ctx.put(failedAudits, id, ctx.now);
    ctx.emit(auditRecorded, { audit, programme: id, auditor, verdict: result, digest });
  },
});

// Capacity accounting for the materials module. No other code changes `usedCapacity`.

export const CAPACITY_CODES: readonly RefusalCode[] = [
  "PROGRAMME_MISMATCH",
  "NOT_IN_PERIOD",
  "CAPACITY_EXCEEDED",
];

/** uses up capacity of the acting participant's active programme for this class and unit. */
export function drawCapacity(
  ctx: Context,
  id: Id<"prog">,
  goods: Pick<Programme, "class" | "unit"> & { readonly quantity: Quantity },
): void {
  const programme = ctx.require(programmes, id);
  const { producer, from, to, capacity } = programme;
  requireActing(ctx, producer);
  check(programme.class === goods.class && programme.unit === goods.unit, "PROGRAMME_MISMATCH");

  const status = programmeStatus(programme, ctx.now);
  if (status === "ENDED") refuse("NOT_IN_PERIOD", { to });
  check(status === "ACTIVE", "WRONG_STATUS", { expected: "ACTIVE" });
  if (ctx.now < from) refuse("NOT_IN_PERIOD", { from });

  const used = ctx.get(usedCapacity, id) ?? 0;
  // Subtract, because the sum could exceed the safe integer range.
  const left = capacity - used;
  if (goods.quantity > left) refuse("CAPACITY_EXCEEDED", { left, quantity: goods.quantity });

  ctx.put(usedCapacity, id, Quantity.of(used + goods.quantity));
}

/** Gives a withdrawn lot's quantity back to the programme, whatever the programme's status. */
export function returnCapacity(ctx: Context, id: Id<"prog">, quantity: Quantity): void {
  ctx.put(usedCapacity, id, Quantity.of(ctx.require(usedCapacity, id) - quantity));
}
