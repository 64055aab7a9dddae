/**
 * Resolves a transaction's signing key to the participant it acts for (L-7), and checks whether that key may
 * run an operation (L-8). Such a signature is the participant's consent (CN-1).
 *
 * A closed participant cannot act. A suspended participant can only run operations marked `alwaysAllowed`, or
 * sign with its recovery key.
 */

import {
  bytesToKey,
  equalBytes,
  type Id,
  isRejection,
  type Nanos,
  type Result,
  reject,
} from "@touchmark/core";
import type { RefusalCode } from "../records/catalog.ts";
import {
  activeDelegation,
  currentDelegation,
  delegations,
  keys,
  machines,
  type Participant,
  participants,
  type Scope,
  type Session,
  sessions,
} from "../records/identity.ts";
import { type ApprovalRequest, managedAccounts } from "../records/staff.ts";
import type { StateView } from "../store/keyspace.ts";
import { staffAccess } from "../store/rights.ts";
import type { StaffRole } from "../store/staff-roles.ts";
import { isSameId } from "./checks.ts";
import type { Payer } from "./limits/quota.ts";
import { DEFAULT_VIA, type Operation, type Via } from "./module.ts";
import { validators } from "./validators.ts";

export interface Actor {
  readonly via: Via;
  readonly sender: Uint8Array;
  /** Undefined for an unregistered key. */
  readonly participant: Id<"acct"> | undefined;
  readonly isSuspended: boolean;
  readonly machine: Id<"mach"> | undefined;
  /** The participant that signed under a delegation from `participant`. */
  readonly delegate: Id<"acct"> | undefined;
  /** The session that signed. With a `delegate`, it is the delegate's session, and both scopes apply. */
  readonly session: Id<"sess"> | undefined;
  /** I-20: the roles that decide which operations are allowed. After an approval, they are the requester's. */
  readonly staffRoles: readonly StaffRole[] | undefined;
  /** I-22: the request that the transaction has approved. */
  readonly approval: ApprovalRequest | undefined;
}

type ActorCode = Extract<
  RefusalCode,
  "UNKNOWN_SENDER" | "NOT_DELEGATED" | "NOT_PERMITTED" | "CLOSED" | "SESSION_OVER" | "SUSPENDED"
>;

/**
 * L-9: the quota that a key's transactions are charged to. Undefined for a revoked or replaced key, so that a
 * stolen key cannot keep draining its former owner's quota.
 */
export function payerOf(state: StateView, sender: Uint8Array): Payer | undefined {
  const record = state.get(keys, sender);
  switch (record?.kind) {
    case "participant": {
      const by = participantKeyKind(state.get(participants, record.id), sender);
      return by && { account: record.id, by };
    }
    case "machine": {
      const machine = state.get(machines, record.id);
      const isActive = machine?.status === "ACTIVE" && equalBytes(machine.key, sender);
      return isActive ? { account: machine.owner, by: "machine" } : undefined;
    }
    case "session": {
      const session = state.get(sessions, record.id);
      const isActive = session !== undefined && isSessionCurrent(state, session);
      return isActive ? { account: session.grantor, by: "session" } : undefined;
    }
    case "validator":
      return state.get(validators, sender) === undefined
        ? undefined
        : { account: record.id, by: "validator" };
    case "device": {
      const device = deviceOf(state, sender, record.id);
      const staff = device && currentDelegation(state, device.company, record.id)?.staff;
      // Appointees must not be able to use up the budget of the administrator that removes them.
      return device && staff && { account: device.company, by: staff.appointedBy ? "appointee" : "staff" };
    }
    default:
      // Seal keys only sign proofs of presence, never transactions.
      return undefined;
  }
}

function deviceOf(state: StateView, key: Uint8Array, id: Id<"acct">) {
  const account = state.get(managedAccounts, id);
  const device = account?.devices.find((it) => !it.isExpired && equalBytes(it.key, key));
  return account && device && { company: account.company, until: device.until };
}

function participantKeyKind(
  participant: Participant | undefined,
  sender: Uint8Array,
): Payer["by"] | undefined {
  // I-13: the community fund's key cannot act.
  if (participant === undefined || participant.status === "FUND") return undefined;
  const { key, recoveryKey, previousKey } = participant;
  if (isSameId(key, sender)) return "key";
  if (isSameId(recoveryKey, sender)) return "recovery";
  return isSameId(previousKey, sender) ? "previous" : undefined;
}

/** Key rotation and suspension revoke all sessions by incrementing the participant's session generation. */
function isSessionCurrent(state: StateView, { grantor, generation, revoked }: Session): boolean {
  return !revoked && generation === state.get(participants, grantor)?.sessionGeneration;
}

/**
 * L-7: resolves the actor, or returns the refusal code. Only a participant's current key, or a staff member's
 * session or device, can act for another participant (`actsFor`), so a delegate cannot pass its delegation on.
 */
export function resolveActor(
  state: StateView,
  now: Nanos,
  sender: Uint8Array,
  actsFor: Id<"acct"> | undefined,
): Result<Actor, ActorCode> {
  const record = state.get(keys, sender);
  if (record === undefined) {
    return actsFor === undefined ? unregisteredActor(sender) : reject("UNKNOWN_SENDER");
  }
  if (record.kind === "participant") return resolveParticipantKey(state, now, sender, record.id, actsFor);
  if (record.kind === "seal") return reject("UNKNOWN_SENDER");
  if (record.kind === "device") return resolveDeviceKey(state, now, sender, record.id, actsFor);
  if (actsFor !== undefined) {
    return record.kind === "session"
      ? resolveStaffSession(state, now, resolveSessionKey(state, now, sender, record.id), actsFor)
      : reject("NOT_DELEGATED");
  }
  switch (record.kind) {
    case "machine":
      return resolveMachineKey(state, sender, record.id);
    case "session":
      return resolveSessionKey(state, now, sender, record.id);
    case "validator":
      return resolveValidatorKey(state, sender, record.id);
  }
}

function unregisteredActor(sender: Uint8Array): Actor {
  return {
    via: "unregistered",
    sender,
    participant: undefined,
    isSuspended: false,
    machine: undefined,
    delegate: undefined,
    session: undefined,
    staffRoles: undefined,
    approval: undefined,
  };
}

type Authority = Partial<Pick<Actor, "machine" | "delegate" | "session" | "staffRoles">> & {
  readonly via: Via;
};

function actorFor(
  state: StateView,
  sender: Uint8Array,
  id: Id<"acct">,
  authority: Authority,
): Result<Actor, ActorCode> {
  const participant = state.get(participants, id);
  return participant === undefined ? reject("UNKNOWN_SENDER") : toActor(sender, id, participant, authority);
}

function toActor(
  sender: Uint8Array,
  id: Id<"acct">,
  participant: Participant,
  authority: Authority,
): Result<Actor, ActorCode> {
  if (participant.status === "CLOSED") return reject("CLOSED");
  if (participant.status === "FUND") return reject("NOT_PERMITTED");
  return {
    via: authority.via,
    sender,
    participant: id,
    isSuspended: participant.status === "SUSPENDED",
    machine: authority.machine,
    delegate: authority.delegate,
    session: authority.session,
    staffRoles: authority.staffRoles,
    approval: undefined,
  };
}

function viaOfKey(participant: Participant, sender: Uint8Array, now: Nanos): Via | undefined {
  const { key, recoveryKey, previousKey, previousKeyUntil } = participant;
  if (isSameId(key, sender)) return "key";
  if (isSameId(recoveryKey, sender)) return "recovery";
  const mayObject = previousKeyUntil !== undefined && now <= previousKeyUntil;
  return mayObject && isSameId(previousKey, sender) ? "previous" : undefined;
}

function resolveParticipantKey(
  state: StateView,
  now: Nanos,
  sender: Uint8Array,
  id: Id<"acct">,
  actsFor: Id<"acct"> | undefined,
): Result<Actor, ActorCode> {
  const participant = state.get(participants, id);
  const via = participant && viaOfKey(participant, sender, now);
  if (participant === undefined || via === undefined) return reject("UNKNOWN_SENDER");
  if (actsFor === undefined) return toActor(sender, id, participant, { via });
  if (via !== "key") return reject("NOT_DELEGATED");
  if (participant.status === "SUSPENDED") return reject("SUSPENDED");
  if (participant.status === "CLOSED") return reject("CLOSED");
  return resolveDelegate(state, now, { sender, delegate: id, session: undefined }, actsFor);
}

function resolveDelegate(
  state: StateView,
  now: Nanos,
  { sender, delegate, session }: Pick<Actor, "sender" | "session"> & { readonly delegate: Id<"acct"> },
  from: Id<"acct">,
): Result<Actor, ActorCode> {
  const delegation = activeDelegation(state, from, delegate, now);
  if (delegation === undefined) return reject("NOT_DELEGATED");
  const staffRoles = delegation.staff?.roles;
  if (session !== undefined && staffRoles === undefined) return reject("NOT_DELEGATED");
  return actorFor(state, sender, from, { via: "delegation", delegate, session, staffRoles });
}

/** I-19: people work in a browser, which signs with a session. */
function resolveStaffSession(
  state: StateView,
  now: Nanos,
  own: Result<Actor, ActorCode>,
  company: Id<"acct">,
): Result<Actor, ActorCode> {
  if (isRejection(own)) return own;
  if (own.participant === undefined) return reject("NOT_DELEGATED");
  return resolveDelegate(state, now, { ...own, delegate: own.participant }, company);
}

/** I-30: a managed account acts only for its company. */
function resolveDeviceKey(
  state: StateView,
  now: Nanos,
  sender: Uint8Array,
  delegate: Id<"acct">,
  actsFor: Id<"acct"> | undefined,
): Result<Actor, ActorCode> {
  const device = deviceOf(state, sender, delegate);
  if (device === undefined || now > device.until) return reject("SESSION_OVER");
  if (!isSameId(actsFor, device.company)) return reject("NOT_DELEGATED");
  return resolveDelegate(state, now, { sender, delegate, session: undefined }, device.company);
}

/** The actor of a key that names no company. A device key then acts for the company of its managed account. */
export function resolveOwnActor(state: StateView, now: Nanos, key: Uint8Array): Result<Actor, ActorCode> {
  const record = state.get(keys, key);
  const account = record?.kind === "device" ? state.get(managedAccounts, record.id) : undefined;
  return resolveActor(state, now, key, account?.company);
}

function resolveMachineKey(state: StateView, sender: Uint8Array, id: Id<"mach">): Result<Actor, ActorCode> {
  const machine = state.get(machines, id);
  const isActiveKey = machine !== undefined && equalBytes(machine.key, sender) && machine.status === "ACTIVE";
  return isActiveKey
    ? actorFor(state, sender, machine.owner, { via: "machine", machine: id })
    : reject("UNKNOWN_SENDER");
}

/** A validator key can act only while it has an entry in the `validators` keyspace. */
function resolveValidatorKey(state: StateView, sender: Uint8Array, id: Id<"acct">): Result<Actor, ActorCode> {
  const isMember = state.get(validators, sender) !== undefined;
  return isMember ? actorFor(state, sender, id, { via: "validator" }) : reject("UNKNOWN_SENDER");
}

function resolveSessionKey(
  state: StateView,
  now: Nanos,
  sender: Uint8Array,
  id: Id<"sess">,
): Result<Actor, ActorCode> {
  const session = state.get(sessions, id);
  if (session === undefined) return reject("UNKNOWN_SENDER");
  if (!isSessionCurrent(state, session) || now > session.until) return reject("SESSION_OVER");
  return actorFor(state, sender, session.grantor, { via: "session", session: id });
}

/**
 * N-167: the account for which a key may read private records. Only the current key, devices and sessions with the
 * `read` scope qualify. The other kinds of key have narrow purposes, and machine and validator keys are stored
 * on exposed hosts.
 */
export function resolveReader(
  state: StateView,
  now: Nanos,
  key: Uint8Array,
): Result<Id<"acct">, ActorCode | "OUT_OF_SCOPE"> {
  const actor = resolveOwnActor(state, now, key);
  if (isRejection(actor)) return actor;
  const { participant, via, session } = actor;
  if (participant === undefined) return reject("UNKNOWN_SENDER");
  // I-5: a suspended participant needs its own records to meet its deadlines.
  if (actor.isSuspended && via !== "key") return reject("SUSPENDED");
  if (actor.delegate !== undefined) return actor.delegate;
  if (session !== undefined) {
    return state.get(sessions, session)?.read === true ? participant : reject("OUT_OF_SCOPE");
  }
  return via === "key" ? participant : reject("NOT_PERMITTED");
}

/** L-8: returns the refusal code if the actor may not run the operation. */
export function checkPermission(
  state: StateView,
  actor: Actor,
  operation: Operation,
  fields: { readonly kind: string },
): "NOT_PERMITTED" | "OUT_OF_SCOPE" | "SUSPENDED" | undefined {
  if (!isAllowedVia(actor.via, operation)) return "NOT_PERMITTED";
  // I-5: a thief could still vote with a suspended participant's key, so the recovery key must keep working.
  const isBlocked = actor.isSuspended && actor.via !== "recovery";
  if (isBlocked && operation.alwaysAllowed !== true) return "SUSPENDED";
  const { via, participant: from, delegate: to, session, staffRoles } = actor;
  if (via !== "session" && via !== "delegation") return undefined;
  // A session may always revoke itself, because that grants it nothing.
  if (via === "session" && operation.name === "session.revoke") return undefined;
  if (session !== undefined) {
    if (!isAllowedVia("session", operation)) return "NOT_PERMITTED";
    if (!isInScope(state.get(sessions, session), operation, fields)) return "OUT_OF_SCOPE";
  }
  if (via === "session") return undefined;
  const isAllowed =
    staffRoles === undefined
      ? isInScope(from && to && state.get(delegations, { from, to }), operation, fields)
      : staffAccess(staffRoles, operation.rights) !== "denied";
  return isAllowed ? undefined : "OUT_OF_SCOPE";
}

function isAllowedVia(via: Via, operation: Operation): boolean {
  return (operation.by ?? DEFAULT_VIA).includes(via);
}

function isInScope(
  scope: Scope | undefined,
  operation: Operation,
  fields: { readonly kind: string },
): boolean {
  if (scope === undefined || !scope.ops.includes(operation.number)) return false;
  if (scope.objects === undefined) return true;
  const touched = operation.objects?.(fields) ?? [];
  const allowed = new Set(scope.objects.map(bytesToKey));
  return touched.length > 0 && touched.every((id) => allowed.has(bytesToKey(id)));
}
