/**
 * Participants: registration (I-1), roles (I-3), affiliation (I-4), suspension (I-5), closing (I-12). A legal
 * digest is a hash that identifies a participant's legal entity. Affiliates are participants that are
 * recorded as related, such as a company and its subsidiary.
 */

import {
  addNanos,
  concatBytes,
  DAY,
  type Digest,
  Duration,
  digestSchema,
  equalBytes,
  type Id,
  Nanos,
  optional,
  text,
  trailing,
  tuple,
  u64ToBytes,
  type ValueOf,
} from "@touchmark/core";
import { includesId, isSameId, requireActing, withoutId } from "../../execution/checks.ts";
import { scheduleImportAllowance } from "../../execution/limits/import-allowance.ts";
import {
  type ChainHasher,
  type Context,
  chainDigest,
  event,
  operation,
  timer,
} from "../../execution/module.ts";
import { indexName } from "../../execution/participant-names.ts";
import { check } from "../../execution/refusal.ts";
import { readMembers } from "../../execution/validators.ts";
import { countryCode } from "../../records/fields.ts";
import {
  AFFILIATES_MAX,
  acct,
  type GrantedRole,
  hasRole,
  isCustomer,
  newParticipant,
  PART_OWNER_ROLES,
  type Participant,
  participants,
  publicKey,
  type Role,
  roleSchema,
  storageUsage,
  usageOf,
} from "../../records/identity.ts";
import { countBalances, createAccount } from "../../records/payments.ts";
import { addCustomerStorage } from "./customer-limits.ts";
import { delegationRevoked, revokeDelegationsOf } from "./delegations.ts";
import { linkVerifiedStaff } from "./employment.ts";
import {
  isImpartial,
  isRegistrar,
  requireCandidate,
  requireIndependent,
  requireNotClosed,
  requireRole,
  requireVerified,
  revokeSessions,
  updateParticipant,
} from "./guards.ts";
import {
  claimKey,
  firstKeyBinding,
  firstRecoveryKey,
  proofSchema,
  recoveryKeyBinding,
} from "./key-registry.ts";
import { clearPreviousKey, dropPendingRecoveryKey } from "./participant-keys.ts";

export const participantRegistered = event(
  "participant.registered",
  100,
  {
    participant: acct,
    key: publicKey,
    legalDigest: digestSchema,
    name: optional(text(1, 64)),
    country: text(2, 2),
    by: optional(acct),
  },
  "public",
);
const participantVerified = event("participant.verified", 101, { participant: acct, by: acct }, "public");

export const registerParticipant = operation({
  name: "participant.register",
  number: 100,
  fields: {
    key: publicKey,
    proof: proofSchema,
    legalDigest: digestSchema,
    name: optional(text(1, 64)),
    country: countryCode,
    recovery: trailing(firstRecoveryKey),
  },
  who: "A registrar, or the new key itself if the `selfRegistration` parameter is 1",
  rights: { staff: [], session: "never", essential: false },
  description:
    "Register a participant with a new key and a proof of possession. It is verified if a registrar registers it, and unverified if it registers itself. The recovery key in `recovery` is active at once.",
  codes: ["REGISTRATION_CLOSED"],
  events: [participantRegistered],
  by: ["key", "unregistered"],
  run(ctx, { key, proof, legalDigest, name, country, recovery }) {
    const isSelfRegistration = ctx.via === "unregistered";
    if (isSelfRegistration) {
      check(ctx.parameter("selfRegistration") === 1, "REGISTRATION_CLOSED");
      check(equalBytes(key, ctx.sender), "NOT_YOURS");
    } else {
      requireRole(ctx, ctx.acting, "registrar");
    }

    const by = isSelfRegistration ? undefined : ctx.acting;
    const id = ctx.newId("acct");
    const binding = firstKeyBinding({ legalDigest, name, country, recovery }, by);
    const record = { kind: "participant", id } as const;
    claimKey(ctx, { algorithm: "ed25519", key, record, binding, proof });
    if (recovery !== undefined) {
      claimKey(ctx, { algorithm: "ed25519", ...recovery, record, binding: recoveryKeyBinding(key) });
    }

    const status = isSelfRegistration ? "UNVERIFIED" : "VERIFIED";
    const memberSince = isSelfRegistration ? undefined : ctx.now;
    const fields = { key, legalDigest, name, country, status, registrar: by, memberSince } as const;
    createAccount(ctx, id, newParticipant({ ...fields, recoveryKey: recovery?.key }));
    if (!isSelfRegistration) indexName(ctx, ctx.chain, id, name);
    ctx.emit(participantRegistered, { participant: id, key, legalDigest, name, country, by });
  },
});

export const verifyParticipant = operation({
  name: "participant.verify",
  number: 101,
  fields: { participant: acct },
  who: "A registrar",
  rights: { staff: [], session: "never", essential: false },
  description:
    "Verify a self-registered participant and become its registrar, or verify a customer that you admitted. You must be independent of the participant.",
  events: [participantVerified],
  by: ["key"],
  run(ctx, { participant: id }) {
    const registrar = requireRole(ctx, ctx.acting, "registrar");
    const { status, legalDigest, name, registrar: admittedBy } = ctx.require(participants, id);
    check(status === "UNVERIFIED" || status === "ADMITTED", "WRONG_STATUS", {
      expected: "UNVERIFIED or ADMITTED",
    });

    // I-17: another registrar would gain the power to suspend the customer, and to recover it without proof (I-28).
    if (status === "ADMITTED") requireActing(ctx, admittedBy);
    requireIndependent(ctx, ctx.acting, id);
    // The independence check ignores unverified legal digests, so compare this one directly.
    check(!equalBytes(legalDigest, registrar.legalDigest), "NOT_INDEPENDENT");

    addCustomerStorage(ctx, id, -(ctx.get(storageUsage, id) ?? 0));
    updateParticipant(ctx, id, { status: "VERIFIED", registrar: ctx.acting, memberSince: ctx.now });
    indexName(ctx, ctx.chain, id, name);
    linkVerifiedStaff(ctx, id);
    ctx.emit(participantVerified, { participant: id, by: ctx.acting });
  },
});

// I-3: registrars grant the trading roles. Roles with authority over others are granted only by proposal.

export const roleGranted = event(
  "participant.granted",
  102,
  { participant: acct, role: roleSchema, until: optional(Nanos.schema), by: optional(acct) },
  "public",
);
export const roleWithdrawn = event(
  "participant.withdrawn",
  103,
  { participant: acct, role: roleSchema, by: optional(acct) },
  "public",
);

export const TRADING_ROLES: ReadonlySet<Role> = new Set<Role>([
  "designer",
  "maker",
  "supplier",
  "carrier",
  "financier",
  "auditor",
]);

interface RoleGrant {
  readonly participant: Id<"acct">;
  readonly role: Role;
  readonly until: Nanos | undefined;
}

function addRole(
  ctx: Context,
  { participant: id, role, until }: RoleGrant,
  by: Id<"acct"> | undefined,
): void {
  const participant = by === undefined ? requireCandidate(ctx, id) : requireVerified(ctx, id);
  const { registrar, importsFrom, roles } = participant;

  // L-101: another registrar could otherwise grant the role first, and so choose when the import allowance starts.
  const isTakeover =
    by !== undefined &&
    isSameId(by, registrar) &&
    roles.some((it) => it.role === role && !isSameId(it.by, by));
  check(isTakeover || !hasRole(participant, role, ctx.now), "DUPLICATE");
  if (until !== undefined) check(until > ctx.now, "DEADLINE_PASSED");

  const others = roles.filter((it) => it.role !== role);
  updateParticipant(ctx, id, { roles: [...others, { role, by, until }] });
  if (registrar !== undefined && by !== undefined && PART_OWNER_ROLES.includes(role)) {
    updateParticipant(ctx, id, { importsFrom: scheduleImportAllowance(ctx, by, importsFrom, ctx.now) });
  }
  ctx.emit(roleGranted, { participant: id, role, until, by });
}

function removeRole(ctx: Context, id: Id<"acct">, role: Role, by: Id<"acct"> | undefined): void {
  const { roles } = ctx.require(participants, id);
  updateParticipant(ctx, id, { roles: roles.filter((it) => it.role !== role) });
  ctx.emit(roleWithdrawn, { participant: id, role, by });
}

function requireGrantedRole(ctx: Context, id: Id<"acct">, role: Role): GrantedRole {
  const found = ctx.require(participants, id).roles.find((it) => it.role === role);
  check(found !== undefined, "ROLE_MISSING");
  return found;
}

/** Executes `role.grant`. Refuses trading roles with ROLE_NOT_GRANTABLE. */
export function executeRoleGrant(ctx: Context, roleGrant: RoleGrant): void {
  check(!TRADING_ROLES.has(roleGrant.role), "ROLE_NOT_GRANTABLE");
  addRole(ctx, roleGrant, undefined);
}

/** Executes `role.withdraw`, which can remove any role. */
export function executeRoleWithdraw(ctx: Context, id: Id<"acct">, role: Role): void {
  requireGrantedRole(ctx, id, role);
  removeRole(ctx, id, role, undefined);
}

export const grantRole = operation({
  name: "participant.grant",
  number: 102,
  fields: { participant: acct, role: roleSchema, until: optional(Nanos.schema) },
  who: "A registrar",
  rights: { staff: [], session: "never", essential: false },
  description:
    "Grant the role designer, maker, supplier, carrier, financier or auditor, optionally until a given time. The participant must be verified and independent of you. Its own registrar can replace another registrar's grant.",
  codes: ["ROLE_NOT_GRANTABLE"],
  events: [roleGranted],
  by: ["key"],
  run(ctx, fields) {
    requireRole(ctx, ctx.acting, "registrar");
    check(TRADING_ROLES.has(fields.role), "ROLE_NOT_GRANTABLE");
    ctx.require(participants, fields.participant);
    requireIndependent(ctx, ctx.acting, fields.participant);
    addRole(ctx, fields, ctx.acting);
  },
});

export const withdrawRole = operation({
  name: "participant.withdraw",
  number: 103,
  fields: { participant: acct, role: roleSchema },
  who: "The registrar that granted the role, or the participant's registrar",
  rights: { staff: [], session: "never", essential: true },
  description: "Withdraw a designer, maker, supplier, carrier, financier or auditor role from a participant.",
  codes: ["ROLE_NOT_GRANTABLE"],
  events: [roleWithdrawn],
  by: ["key"],
  run(ctx, { participant: id, role }) {
    requireRole(ctx, ctx.acting, "registrar");
    check(TRADING_ROLES.has(role), "ROLE_NOT_GRANTABLE");
    const { by } = requireGrantedRole(ctx, id, role);
    const { registrar } = ctx.require(participants, id);
    // Otherwise one dishonest registrar could strip every participant of its roles.
    requireActing(ctx, by, registrar);
    removeRole(ctx, id, role, ctx.acting);
  },
});

// I-4: affiliates are never independent of each other. Only registrars can separate them, so two parties
// cannot become independent just for the day of an audit. The other party's consent is a signature in the
// operation, so no pending request is stored.

const affiliated = event(
  "participant.affiliated",
  104,
  { participant: acct, other: acct, by: acct },
  "public",
);
const separated = event("participant.separated", 105, { participant: acct, other: acct, by: acct }, "public");

/** The longest time for which a consent signature may be valid. */
const CONSENT_VALIDITY_MAX = Duration.of(7n * DAY);

/** The digest that `consenter` signs to agree to an affiliation. The consent expires at `until`. */
export function consentDigest(
  chain: ChainHasher,
  requester: Id<"acct">,
  consenter: Id<"acct">,
  until: Nanos,
): Digest {
  const fields = concatBytes(requester, consenter, u64ToBytes(until));
  return chainDigest(chain, "affiliation", fields);
}

const consentSchema = tuple({ until: Nanos.schema, signature: proofSchema });
type Consent = ValueOf<typeof consentSchema>;

/** A closed participant keeps its existing affiliates but cannot gain new ones. */
function addAffiliate(ctx: Context, id: Id<"acct">, to: Id<"acct">): void {
  const { affiliates } = requireNotClosed(ctx, id);
  check(affiliates.length < AFFILIATES_MAX, "TOO_MANY_OPEN");
  updateParticipant(ctx, id, { affiliates: [...affiliates, to] });
}

function removeAffiliate(ctx: Context, id: Id<"acct">, from: Id<"acct">): void {
  const { affiliates } = ctx.require(participants, id);
  updateParticipant(ctx, id, { affiliates: withoutId(affiliates, from) });
}

/** The lists of steps that wait for a second registrar. */
type PendingList = "unconfirmedAffiliates" | "endingAffiliates";

function soleRegistrar(
  ctx: Context,
  list: PendingList,
  a: Id<"acct">,
  b: Id<"acct">,
): Id<"acct"> | undefined {
  return ctx.require(participants, a)[list]?.find((it) => equalBytes(it.affiliate, b))?.registrar;
}

/** Without `registrar`, it removes the pair from the list. */
function setSoleRegistrar(
  ctx: Context,
  list: PendingList,
  a: Id<"acct">,
  b: Id<"acct">,
  registrar?: Id<"acct">,
): void {
  for (const [id, other] of [
    [a, b],
    [b, a],
  ] as const) {
    const participant = ctx.require(participants, id);
    const steps = (participant[list] ?? []).filter((it) => !equalBytes(it.affiliate, other));
    if (registrar !== undefined) steps.push({ affiliate: other, registrar });
    const updated = { ...participant, [list]: steps };
    if (steps.length === 0) Reflect.deleteProperty(updated, list);
    ctx.put(participants, id, updated);
  }
}

export const affiliate = operation({
  name: "participant.affiliate",
  number: 104,
  fields: { participant: acct, other: acct, consent: optional(consentSchema) },
  who: "Either participant with the other's consent, or a registrar",
  rights: { staff: [], session: "never", essential: false },
  description:
    "Record two participants as affiliates, so that they no longer count as independent. Unless you are a third-party registrar, include a `consent` that the other participant signed and that expires within 7 days.",
  codes: ["SAME_PARTY", "CONSENT_UNPROVEN"],
  events: [affiliated],
  by: ["key"],
  run(ctx, { participant, other, consent }) {
    check(!equalBytes(participant, other), "SAME_PARTY");
    const { affiliates } = ctx.require(participants, participant);
    ctx.require(participants, other);
    if (equalBytes(ctx.acting, participant)) requireConsent(ctx, other, consent);
    else if (equalBytes(ctx.acting, other)) requireConsent(ctx, participant, consent);
    else requireRole(ctx, ctx.acting, "registrar");

    const hasConsent = includesId([participant, other], ctx.acting);
    const first = soleRegistrar(ctx, "unconfirmedAffiliates", participant, other);
    if (first === undefined) {
      check(!includesId(affiliates, other), "DUPLICATE");
      addAffiliate(ctx, participant, other);
      addAffiliate(ctx, other, participant);
    } else {
      check(hasConsent || isImpartial(ctx, first, ctx.acting, ctx.now), "DUPLICATE");
    }

    const isConfirmed = hasConsent || first !== undefined;
    setSoleRegistrar(ctx, "unconfirmedAffiliates", participant, other, isConfirmed ? undefined : ctx.acting);
    ctx.emit(affiliated, { participant, other, by: ctx.acting });
  },
});

function requireConsent(ctx: Context, consenter: Id<"acct">, consent: Consent | undefined): void {
  check(consent !== undefined, "CONSENT_UNPROVEN");
  const { until, signature } = consent;
  check(ctx.now <= until, "DEADLINE_PASSED");
  check(until <= addNanos(ctx.now, CONSENT_VALIDITY_MAX), "DEADLINE_OUT_OF_BOUNDS", {
    reason: "the consent is valid for too long",
  });

  const { key, status } = ctx.require(participants, consenter);
  // A suspended participant may not create an affiliation, so it may not consent to one either.
  check(status !== "SUSPENDED", "NOT_VERIFIED");
  const message = consentDigest(ctx.chain, ctx.acting, consenter, until);
  const isSigned = ctx.chain.verifier.verify({ algorithm: "ed25519", publicKey: key, message, signature });
  check(isSigned, "CONSENT_UNPROVEN");
}

/** I-4: one registrar could otherwise make a side's affiliate eligible as its arbiter. */
function completesSeparation(ctx: Context, a: Id<"acct">, b: Id<"acct">): boolean {
  const recorder = soleRegistrar(ctx, "unconfirmedAffiliates", a, b);
  if (recorder !== undefined && (equalBytes(recorder, ctx.acting) || !isRegistrar(ctx, recorder))) {
    return true;
  }
  const first = soleRegistrar(ctx, "endingAffiliates", a, b);
  return first !== undefined && isRegistrar(ctx, first) && isImpartial(ctx, first, ctx.acting, ctx.now);
}

export const separate = operation({
  name: "participant.separate",
  number: 105,
  fields: { participant: acct, other: acct },
  who: "A registrar other than the two participants",
  rights: { staff: [], session: "never", essential: false },
  description:
    "End the affiliation between two participants. Unless you alone recorded it, it ends only when an independent registrar has sent this too.",
  events: [separated],
  by: ["key"],
  run(ctx, { participant, other }) {
    requireRole(ctx, ctx.acting, "registrar");
    check(!includesId([participant, other], ctx.acting), "NOT_INDEPENDENT");
    ctx.require(participants, other);
    check(includesId(ctx.require(participants, participant).affiliates, other), "NOT_FOUND");
    if (!completesSeparation(ctx, participant, other)) {
      setSoleRegistrar(ctx, "endingAffiliates", participant, other, ctx.acting);
      return;
    }
    setSoleRegistrar(ctx, "endingAffiliates", participant, other);
    setSoleRegistrar(ctx, "unconfirmedAffiliates", participant, other);
    removeAffiliate(ctx, participant, other);
    removeAffiliate(ctx, other, participant);
    ctx.emit(separated, { participant, other, by: ctx.acting });
  },
});

// I-5: a participant's registrar can suspend it for a fixed period. Only a proposal can suspend it
// indefinitely. Suspended participants can still send always-allowed operations (L-18), so their money is
// never locked in.

/** `until` is absent if a proposal made the suspension indefinite. */
export const participantSuspended = event(
  "participant.suspended",
  106,
  { participant: acct, until: optional(Nanos.schema), by: optional(acct) },
  "public",
);
export const participantReinstated = event(
  "participant.reinstated",
  107,
  { participant: acct, by: optional(acct) },
  "public",
);

function requireActingRegistrarOf(ctx: Context, id: Id<"acct">): Participant {
  requireRole(ctx, ctx.acting, "registrar");
  const participant = ctx.require(participants, id);
  requireActing(ctx, participant.registrar);
  return participant;
}

function liftSuspension(ctx: Context, id: Id<"acct">, by: Id<"acct"> | undefined): void {
  const { suspendedFrom } = ctx.require(participants, id);
  // Reinstatement must not verify a participant that was never verified.
  const status = suspendedFrom ?? "UNVERIFIED";
  updateParticipant(ctx, id, {
    status,
    suspendedFrom: undefined,
    suspendedUntil: undefined,
  });
  ctx.emit(participantReinstated, { participant: id, by });
}

export const suspensionEnds = timer({
  name: "participant.suspensionEnds",
  number: 100,
  fields: { participant: acct },
  description: "Reinstate a participant when its suspension expires, unless a proposal made it indefinite.",
  events: [participantReinstated],
  run(ctx, { participant: id }) {
    liftSuspension(ctx, id, undefined);
  },
});

function imposeSuspension(
  ctx: Context,
  id: Id<"acct">,
  until: Nanos | undefined,
  by: Id<"acct"> | undefined,
): void {
  const { status } = ctx.require(participants, id);
  check(status === "VERIFIED" || status === "UNVERIFIED" || status === "ADMITTED", "WRONG_STATUS", {
    expected: "VERIFIED or UNVERIFIED or ADMITTED",
  });
  updateParticipant(ctx, id, {
    status: "SUSPENDED",
    suspendedFrom: status,
    suspendedUntil: until,
  });
  revokeSessions(ctx, id);
  ctx.emit(participantSuspended, { participant: id, until, by });
}

export const suspendParticipant = operation({
  name: "participant.suspend",
  number: 106,
  fields: { participant: acct },
  who: "The participant's registrar",
  rights: { staff: [], session: "never", essential: true },
  description:
    "Suspend a verified or admitted participant, except an arbiter, for the period in the `suspensionTerm` parameter and revoke its sessions. You cannot suspend it again until the same period has passed after the scheduled end.",
  codes: ["COOLDOWN"],
  events: [participantSuspended],
  by: ["key"],
  run(ctx, { participant: id }) {
    const { status, roles, suspensionBarredUntil } = requireActingRegistrarOf(ctx, id);
    check(isCustomer({ status }), "WRONG_STATUS", { expected: "VERIFIED or ADMITTED" });
    // AR-4: one registrar could otherwise choose who decides a case, or let it end by default.
    check(!roles.some((it) => it.role === "arbiter"), "WRONG_STATUS", {
      reason: "only a proposal can suspend an arbiter",
    });
    // Otherwise back-to-back suspensions would amount to an indefinite one without a proposal.
    const isCooledDown = suspensionBarredUntil === undefined || ctx.now > suspensionBarredUntil;
    check(isCooledDown, "COOLDOWN");

    const term = ctx.parameter("suspensionTerm");
    const until = addNanos(ctx.now, term);
    imposeSuspension(ctx, id, until, ctx.acting);
    updateParticipant(ctx, id, { suspensionBarredUntil: addNanos(until, term) });
    ctx.setTimer(suspensionEnds, until, { participant: id });
  },
});

export const reinstateParticipant = operation({
  name: "participant.reinstate",
  number: 107,
  fields: { participant: acct },
  who: "The participant's registrar",
  rights: { staff: [], session: "never", essential: false },
  description:
    "Lift a participant's suspension early. A suspension imposed or confirmed by a proposal can only be lifted by a proposal.",
  events: [participantReinstated],
  by: ["key"],
  run(ctx, { participant: id }) {
    const { suspendedUntil } = requireActingRegistrarOf(ctx, id);
    check(suspendedUntil !== undefined, "WRONG_STATUS", {
      reason: "no registrar has suspended the participant",
    });
    ctx.cancelTimer(suspensionEnds, suspendedUntil, { participant: id });
    liftSuspension(ctx, id, ctx.acting);
  },
});

/** Executes `participant.suspend`: suspends indefinitely, or makes a current suspension indefinite. */
export function confirmSuspension(ctx: Context, id: Id<"acct">): void {
  const { status, suspendedUntil } = ctx.require(participants, id);
  if (status !== "SUSPENDED") {
    imposeSuspension(ctx, id, undefined, undefined);
    return;
  }
  check(suspendedUntil !== undefined, "WRONG_STATUS", {
    reason: "no registrar has suspended the participant",
  });
  ctx.cancelTimer(suspensionEnds, suspendedUntil, { participant: id });
  updateParticipant(ctx, id, { suspendedUntil: undefined });
  ctx.emit(participantSuspended, { participant: id, until: undefined, by: undefined });
}

/** Executes `participant.reinstate`, which lifts any suspension. */
export function endSuspension(ctx: Context, id: Id<"acct">): void {
  const { status, suspendedUntil } = ctx.require(participants, id);
  check(status === "SUSPENDED", "WRONG_STATUS", { expected: "SUSPENDED" });
  if (suspendedUntil !== undefined) ctx.cancelTimer(suspensionEnds, suspendedUntil, { participant: id });
  liftSuspension(ctx, id, undefined);
}

// I-12: closing is permanent, so no money or unfinished business may be left on the account.

const participantClosed = event("participant.closed", 116, { participant: acct }, "public");

export const closeParticipant = operation({
  name: "participant.close",
  number: 113,
  fields: {},
  who: "The participant, with its recovery key if it has one",
  rights: { staff: [], session: "never", essential: true },
  description:
    "Close your account permanently and revoke its delegations. You must have no balances, unfinished records, validator or recovery in progress. No other record, such as a hold payable to you, may depend on the account.",
  codes: ["STILL_OPEN"],
  events: [participantClosed, delegationRevoked],
  by: ["key", "recovery"],
  run(ctx) {
    const id = ctx.acting;
    const { recovery, recoveryKey, status } = requireNotClosed(ctx, id);
    // A thief could otherwise close the account before its owner can replace the key.
    check(recoveryKey === undefined || ctx.via === "recovery", "NOT_PERMITTED", {
      reason: "the account has a recovery key, which must sign this",
    });
    // The engine lets a recovery key sign during a suspension (I-5).
    check(status !== "SUSPENDED", "NOT_PERMITTED", { reason: "the account is suspended" });

    const { openObjects, dependents } = usageOf(ctx, id);
    const balances = countBalances(ctx, id);
    const isUnused = openObjects === 0 && balances === 0 && dependents === 0 && recovery === undefined;
    const isValidator = readMembers(ctx).some((it) => equalBytes(it.participant, id));
    check(isUnused && !isValidator, "STILL_OPEN", { openObjects, balances, dependents });

    clearPreviousKey(ctx, id);
    dropPendingRecoveryKey(ctx, id);
    revokeDelegationsOf(ctx, id);
    updateParticipant(ctx, id, { status: "CLOSED" });
    ctx.emit(participantClosed, { participant: id });
  },
});
