/**
 * A participant's own keys: rotation and the recovery key (I-6), and recovery through a registrar (I-7).
 *
 * For a limited time after a rotation, the replaced ("previous") key can object to a recovery or to a new
 * recovery key. Rotating again in that time changes neither the previous key nor the deadline. A thief
 * therefore cannot use a second rotation to cancel the owner's right to object, or to prolong the thief's.
 */

import { addNanos, equalBytes, type Id, must, Nanos, trailing } from "@touchmark/core";
import { fromNow } from "../../execution/checks.ts";
import { type Context, event, operation, timer } from "../../execution/module.ts";
import { check } from "../../execution/refusal.ts";
import { choice } from "../../records/fields.ts";
import { acct, type Participant, participants, publicKey, type Recovery } from "../../records/identity.ts";
import { mayRecover } from "./customer-recovery.ts";
import { delegationRevoked, revokeDelegationsOf } from "./delegations.ts";
import {
  isRegistrar,
  requireImpartial,
  requireNotClosed,
  requireRole,
  revokeSessions,
  updateParticipant,
} from "./guards.ts";
import { claimKey, proofSchema, recoveryKeyBinding } from "./key-registry.ts";

const keyRotated = event("participant.rotated", 108, { participant: acct, key: publicKey }, "public");
const recoveryKeyPending = event(
  "participant.recoveryKeyPending",
  109,
  { participant: acct, key: publicKey, due: Nanos.schema },
  "public",
);
const recoveryKeySet = event(
  "participant.recoveryKeySet",
  110,
  { participant: acct, key: publicKey },
  "public",
);

export const previousKeyExpires = timer({
  name: "participant.previousKeyExpires",
  number: 101,
  fields: { participant: acct },
  description: "End the period in which a replaced key may object to a recovery or a new recovery key.",
  run(ctx, { participant: id }) {
    updateParticipant(ctx, id, { previousKey: undefined, previousKeyUntil: undefined });
  },
  postpone(ctx, { participant: id }, by) {
    const until = addNanos(must(ctx.require(participants, id).previousKeyUntil, "a previous key"), by);
    updateParticipant(ctx, id, { previousKeyUntil: until });
    return until;
  },
});

export function clearPreviousKey(ctx: Context, id: Id<"acct">): void {
  const { previousKeyUntil } = ctx.require(participants, id);
  if (previousKeyUntil === undefined) return;
  ctx.cancelTimer(previousKeyExpires, previousKeyUntil, { participant: id });
  updateParticipant(ctx, id, { previousKey: undefined, previousKeyUntil: undefined });
}

export const rotateKey = operation({
  name: "participant.rotate",
  number: 108,
  fields: { key: publicKey, proof: proofSchema },
  who: "The participant, with its current key or its recovery key",
  rights: { staff: [], session: "never", essential: true },
  description:
    "Replace your signing key with a new key, given a proof of possession. All sessions are revoked, and a pending recovery key is discarded. The recovery key also revokes all your delegations. For the period in the `rotationObjection` parameter, the old key can still send `participant.object`, but nothing else.",
  events: [keyRotated, delegationRevoked],
  by: ["key", "recovery"],
  run(ctx, { key, proof }) {
    const id = ctx.acting;
    const participant = requireNotClosed(ctx, id);
    const record = { kind: "participant", id } as const;
    claimKey(ctx, { algorithm: "ed25519", key, record, binding: id, proof });
    keepAsPreviousKey(ctx, id, participant);
    updateParticipant(ctx, id, { key });
    revokeSessions(ctx, id);
    // A thief may have named it with the replaced key, and could use it later to replace the new one.
    dropPendingRecoveryKey(ctx, id);
    // A thief may have appointed them. Their pending approval requests can then no longer be approved (I-22).
    if (ctx.via === "recovery") revokeDelegationsOf(ctx, id);
    ctx.emit(keyRotated, { participant: id, key });
  },
});

function keepAsPreviousKey(ctx: Context, id: Id<"acct">, { key, previousKeyUntil }: Participant): void {
  if (previousKeyUntil !== undefined && ctx.now <= previousKeyUntil) return;
  clearPreviousKey(ctx, id);
  const until = fromNow(ctx, "rotationObjection");
  updateParticipant(ctx, id, { previousKey: key, previousKeyUntil: until });
  ctx.setTimer(previousKeyExpires, until, { participant: id });
}

export const recoveryKeyActivates = timer({
  name: "participant.recoveryKeyActivates",
  number: 102,
  fields: { participant: acct },
  description: "Activate a pending recovery key that drew no objection, replacing the old recovery key.",
  events: [recoveryKeySet],
  run(ctx, { participant: id }) {
    const { pendingRecoveryKey } = ctx.require(participants, id);
    check(pendingRecoveryKey !== undefined, "WRONG_STATUS", { reason: "no recovery key is pending" });
    updateParticipant(ctx, id, { recoveryKey: pendingRecoveryKey.key, pendingRecoveryKey: undefined });
    ctx.emit(recoveryKeySet, { participant: id, key: pendingRecoveryKey.key });
  },
  postpone(ctx, { participant: id }, by) {
    const pending = must(ctx.require(participants, id).pendingRecoveryKey, "a pending recovery key");
    const due = addNanos(pending.due, by);
    updateParticipant(ctx, id, { pendingRecoveryKey: { ...pending, due } });
    return due;
  },
});

export const setRecoveryKey = operation({
  name: "participant.setRecoveryKey",
  number: 109,
  fields: { key: publicKey, proof: proofSchema },
  who: "The participant",
  rights: { staff: [], session: "never", essential: true },
  description:
    "Name a new recovery key, given a proof of possession. It activates after a delay (the `recoveryKeyDelay` parameter, or `recoveryDelay` if it replaces one) unless you object. Refused while another recovery key is pending or a recovery is in progress.",
  events: [recoveryKeyPending],
  by: ["key"],
  run(ctx, { key, proof }) {
    const id = ctx.acting;
    const { recoveryKey, pendingRecoveryKey, recovery } = requireNotClosed(ctx, id);
    check(pendingRecoveryKey === undefined && recovery === undefined, "WRONG_STATUS", {
      reason: "a recovery key or a recovery is pending",
    });
    const record = { kind: "participant", id } as const;
    claimKey(ctx, { algorithm: "ed25519", key, record, binding: recoveryKeyBinding(id), proof });
    // A thief that replaces the recovery key takes the account, so the owner has as long to object as in I-7.
    const due = fromNow(ctx, recoveryKey === undefined ? "recoveryKeyDelay" : "recoveryDelay");
    updateParticipant(ctx, id, { pendingRecoveryKey: { key, due } });
    ctx.setTimer(recoveryKeyActivates, due, { participant: id });
    ctx.emit(recoveryKeyPending, { participant: id, key, due });
  },
});

export function dropPendingRecoveryKey(ctx: Context, id: Id<"acct">): void {
  const { pendingRecoveryKey } = ctx.require(participants, id);
  if (pendingRecoveryKey === undefined) return;
  ctx.cancelTimer(recoveryKeyActivates, pendingRecoveryKey.due, { participant: id });
  updateParticipant(ctx, id, { pendingRecoveryKey: undefined });
}

// I-7: two independent registrars can give a participant a new key after the old one is lost.
//
// Both may be dishonest or deceived, so the delay starts only when the second has confirmed, and any key of
// the participant can veto the recovery until the end.
//
// Recovery discards whatever a thief may have set up: a pending recovery key when it starts, and the previous
// key, sessions and delegations when it completes.

const recoveryStarted = event(
  "participant.recoveryStarted",
  111,
  { participant: acct, key: publicKey, by: acct, due: Nanos.schema },
  "public",
);
const OBJECTION_TARGETS = ["recovery", "recoveryKey"] as const;
const objected = event(
  "participant.objected",
  112,
  { participant: acct, to: choice(OBJECTION_TARGETS) },
  "public",
);
const recoverySeconded = event(
  "participant.recoverySeconded",
  113,
  { participant: acct, by: acct, due: Nanos.schema },
  "public",
);
export const recoveryStopped = event("participant.recoveryStopped", 114, { participant: acct }, "public");
const recovered = event("participant.recovered", 115, { participant: acct, key: publicKey }, "public");

function requireRecovery(ctx: Context, id: Id<"acct">): Recovery {
  const { recovery } = ctx.require(participants, id);
  check(recovery !== undefined, "WRONG_STATUS", { reason: "no recovery is in progress" });
  return recovery;
}

export const recoveryDue = timer({
  name: "participant.recoveryDue",
  number: 103,
  fields: { participant: acct },
  description:
    "Complete a recovery that a second registrar has confirmed, if both registrars still hold the role. Otherwise cancel it.",
  events: [recovered, recoveryStopped, delegationRevoked],
  run(ctx, { participant: id }) {
    const { key, registrar, second } = requireRecovery(ctx, id);
    if (second === undefined || ![registrar, second].every((it) => isRegistrar(ctx, it))) {
      abandonRecovery(ctx, id);
      return;
    }
    clearPreviousKey(ctx, id);
    revokeSessions(ctx, id);
    revokeDelegationsOf(ctx, id);
    updateParticipant(ctx, id, {
      key,
      recovery: undefined,
      recoveryBarredUntil: fromNow(ctx, "recoveryCooldown"),
    });
    ctx.emit(recovered, { participant: id, key });
  },
  postpone(ctx, { participant: id }, by) {
    const recovery = requireRecovery(ctx, id);
    const due = addNanos(recovery.due, by);
    updateParticipant(ctx, id, { recovery: { ...recovery, due } });
    return due;
  },
});

/** Moves the recovery to its next stage and reschedules the timer. */
function advanceRecovery(ctx: Context, id: Id<"acct">, next: Recovery): void {
  const { recovery } = ctx.require(participants, id);
  if (recovery !== undefined) ctx.cancelTimer(recoveryDue, recovery.due, { participant: id });
  updateParticipant(ctx, id, { recovery: next });
  ctx.setTimer(recoveryDue, next.due, { participant: id });
}

/** Starts a cooldown. Otherwise a registrar could repeat recoveries to keep discarding new recovery keys. */
function abandonRecovery(ctx: Context, id: Id<"acct">): void {
  // A disqualified registrar cannot repeat it, and its false recovery must not delay a real one.
  const canRepeat = isRegistrar(ctx, requireRecovery(ctx, id).registrar);
  const recoveryBarredUntil = canRepeat ? fromNow(ctx, "recoveryCooldown") : undefined;
  updateParticipant(ctx, id, { recovery: undefined, recoveryBarredUntil });
  ctx.emit(recoveryStopped, { participant: id });
}

/** Stops a recovery at any stage. Also executes `recovery.stop`. Emits `recoveryStopped`. */
export function stopRecovery(ctx: Context, id: Id<"acct">): void {
  const { due } = requireRecovery(ctx, id);
  ctx.cancelTimer(recoveryDue, due, { participant: id });
  abandonRecovery(ctx, id);
}

export const recover = operation({
  name: "participant.recover",
  number: 110,
  fields: { participant: acct, key: publicKey, proof: proofSchema, codeProof: trailing(proofSchema) },
  who: "A registrar other than the participant",
  rights: { staff: [], session: "never", essential: true },
  description:
    "Start recovering a participant's account with a new key. A second registrar must confirm it within the `recoveryCooldown` parameter. Refused during another recovery, and for a period after it (`recoveryCooldown`). For an admitted customer, its recovery code (`codeProof`) or a payment from its known bank account must confirm the key.",
  codes: ["SAME_PARTY", "COOLDOWN", "RECOVERY_UNPROVEN"],
  events: [recoveryStarted],
  by: ["key"],
  run(ctx, { participant: id, key, proof, codeProof }) {
    requireRole(ctx, ctx.acting, "registrar");
    check(!equalBytes(id, ctx.acting), "SAME_PARTY");

    const { status, recovery, recoveryBarredUntil } = requireNotClosed(ctx, id);
    // I-13: recovering the fund's key would give a registrar control of the fund.
    check(status !== "FUND" && recovery === undefined, "WRONG_STATUS", {
      reason: "a recovery is in progress, or this is the fund",
    });
    check(recoveryBarredUntil === undefined || ctx.now > recoveryBarredUntil, "COOLDOWN");
    check(mayRecover(ctx, id, key, codeProof), "RECOVERY_UNPROVEN");

    // Register the key now so that it cannot be registered for anything else during the delay.
    const record = { kind: "participant", id } as const;
    claimKey(ctx, { algorithm: "ed25519", key, record, binding: id, proof });

    const due = fromNow(ctx, "recoveryCooldown");
    // A recovery key set by a thief would survive the recovery and could replace the new key.
    dropPendingRecoveryKey(ctx, id);
    advanceRecovery(ctx, id, { key, registrar: ctx.acting, second: undefined, due });
    ctx.emit(recoveryStarted, { participant: id, key, by: ctx.acting, due });
  },
});

export const raiseObjection = operation({
  name: "participant.object",
  number: 111,
  fields: { to: choice(OBJECTION_TARGETS) },
  who: "The participant, with its current, previous or recovery key",
  rights: { staff: [], session: "never", essential: true },
  description:
    "Object to a pending recovery key or to a recovery of your account. The pending key is discarded, or the recovery ends.",
  events: [objected, recoveryStopped],
  alwaysAllowed: true,
  by: ["key", "previous", "recovery"],
  run(ctx, { to }) {
    const id = ctx.acting;
    if (to === "recoveryKey") objectToRecoveryKey(ctx, id);
    else objectToRecovery(ctx, id);
  },
});

function objectToRecoveryKey(ctx: Context, id: Id<"acct">): void {
  const { pendingRecoveryKey } = ctx.require(participants, id);
  check(pendingRecoveryKey !== undefined, "WRONG_STATUS", { reason: "no recovery key is pending" });
  check(ctx.now <= pendingRecoveryKey.due, "DEADLINE_PASSED");
  dropPendingRecoveryKey(ctx, id);
  ctx.emit(objected, { participant: id, to: "recoveryKey" });
}

function objectToRecovery(ctx: Context, id: Id<"acct">): void {
  const recovery = requireRecovery(ctx, id);
  check(ctx.now <= recovery.due, "DEADLINE_PASSED");
  ctx.emit(objected, { participant: id, to: "recovery" });
  stopRecovery(ctx, id);
}

export const recoverSecond = operation({
  name: "participant.recoverSecond",
  number: 112,
  fields: { participant: acct, key: publicKey },
  who: "A second registrar, independent of the first and other than the participant",
  rights: { staff: [], session: "never", essential: true },
  description:
    "Confirm a recovery, naming the same key as the first registrar. The key takes effect after a delay (the `recoveryDelay` parameter) unless the participant objects.",
  codes: ["SAME_PARTY", "KEY_MISMATCH"],
  events: [recoverySeconded],
  by: ["key"],
  run(ctx, { participant: id, key }) {
    requireRole(ctx, ctx.acting, "registrar");
    check(!equalBytes(id, ctx.acting), "SAME_PARTY");

    const recovery = requireRecovery(ctx, id);
    check(recovery.second === undefined, "WRONG_STATUS", {
      reason: "the recovery is already confirmed",
    });
    check(ctx.now <= recovery.due, "DEADLINE_PASSED");
    // The second registrar vouches for this specific key, not for whichever recovery is in progress.
    check(equalBytes(recovery.key, key), "KEY_MISMATCH");

    // I-4: a third registrar must not be able to prevent every recovery by affiliating the other two.
    requireImpartial(ctx, recovery.registrar, ctx.acting);
    requireImpartial(ctx, ctx.acting, recovery.registrar);

    const due = fromNow(ctx, "recoveryDelay");
    advanceRecovery(ctx, id, { ...recovery, second: ctx.acting, due });
    ctx.emit(recoverySeconded, { participant: id, by: ctx.acting, due });
  },
});
