/**
 * G-4: changes to the validator set. Each legal entity has at most one validator slot. Adding or removing a
 * validator takes a proposal, but a validator can rotate its own key without one.
 *
 * Rotation cannot be used to escape a vote: removal names the participant, a joining replacement key is
 * dropped when its validator is removed or suspended, and no key can be registered twice.
 */
import {
  addNanos,
  binary,
  bytesToKey,
  DAY,
  equalBytes,
  type Id,
  type Nanos,
  optional,
  SIGNATURE_BYTES,
} from "@touchmark/core";
import { type Context, event, operation, timer } from "../../engine/module.ts";
import { check, refuse } from "../../engine/refusal.ts";
import {
  admitValidator,
  type Member,
  markReady,
  readMembers,
  readValidatorSet,
  removeValidator,
  validators,
} from "../../engine/validators.ts";
import { acct, participants, publicKey } from "../../records/identity.ts";
import { hasRole, requireVerified } from "../identity/guards.ts";
import { claimKey } from "../identity/key-registry.ts";

export const validatorFields = { key: publicKey, participant: acct } as const;

export const validatorAdmitted = event("validator.admitted", 1010, {
  ...validatorFields,
  replaces: optional(publicKey),
});
const validatorReady = event("validator.ready", 1011, validatorFields);
export const validatorLeaving = event("validator.leaving", 1012, validatorFields);
/** A joining validator was removed or did not become ready in time. */
export const validatorDropped = event("validator.dropped", 1013, validatorFields);

/** A joining validator is dropped if it is not ready this long after its lane starts. */
export const JOINING_TERM: Nanos = DAY;

function validatorKeysOf(ctx: Context, participant: Id<"acct">): readonly Member[] {
  return readMembers(ctx).filter((it) => equalBytes(it.participant, participant));
}

function isCurrent(ctx: Context, { key }: Member): boolean {
  const name = bytesToKey(key);
  return readValidatorSet(ctx).current.some((it) => bytesToKey(it) === name);
}

interface NewValidator {
  readonly participant: Id<"acct">;
  readonly key: Uint8Array;
  readonly proof: Uint8Array;
  readonly replaces?: Uint8Array;
}

function admit(ctx: Context, { participant, key, proof, replaces }: NewValidator): void {
  const record = { kind: "validator", id: participant } as const;
  claimKey(ctx, { algorithm: "ed25519", key, record, binding: participant, proof });
  const { now } = ctx;
  admitValidator(ctx, { key, participant, now, ...(replaces === undefined ? {} : { replaces }) });
  ctx.setTimer(joiningEnds, addNanos(now, JOINING_TERM), { key });
  ctx.emit(validatorAdmitted, { key, participant, replaces });
}

/** Executes `validator.add`. */
export function executeValidatorAdd(ctx: Context, candidate: Omit<NewValidator, "replaces">): void {
  const participant = requireVerified(ctx, candidate.participant);
  const mayValidate = (["registrar", "certifier"] as const).some((it) => hasRole(participant, it, ctx.now));
  check(mayValidate, "ROLE_MISSING");
  const legalDigest = bytesToKey(participant.legalDigest);
  const sameEntity = readMembers(ctx).filter((it) => {
    const holder = ctx.require(participants, it.participant);
    return bytesToKey(holder.legalDigest) === legalDigest;
  });
  const [existing, ...others] = sameEntity;
  if (existing === undefined) {
    admit(ctx, candidate);
    return;
  }
  // A validator suspended by evidence can be voted back in with a new key.
  const isReadmission =
    equalBytes(existing.participant, candidate.participant) && existing.status === "SUSPENDED";
  check(isReadmission && others.length === 0, "ALREADY_VALIDATOR");
  admit(ctx, { ...candidate, replaces: existing.key });
}

/** Executes `validator.remove`. */
export function executeValidatorRemove(ctx: Context, participant: Id<"acct">): void {
  const entries = validatorKeysOf(ctx, participant);
  check(entries.length > 0, "NOT_FOUND");
  const current = entries.find((it) => isCurrent(ctx, it));
  if (current === undefined) {
    for (const entry of entries) dropJoiner(ctx, entry);
    return;
  }
  check(current.status !== "LEAVING", "WRONG_STATUS");
  const staying = readMembers(ctx).filter((it) => isCurrent(ctx, it) && it.status !== "LEAVING");
  // An empty validator set could never be changed again.
  check(staying.length > 1, "LAST_VALIDATOR");
  for (const entry of entries) if (entry !== current) dropJoiner(ctx, entry);
  removeValidator(ctx, current.key);
  ctx.emit(validatorLeaving, { key: current.key, participant });
}

function dropJoiner(ctx: Context, { key, participant }: Member): void {
  removeValidator(ctx, key);
  ctx.emit(validatorDropped, { key, participant });
}

export const joiningEnds = timer({
  name: "validator.joiningEnds",
  number: 1002,
  fields: { key: publicKey },
  guard:
    "Drop a joining validator that is not ready a day after its lane started. If its lane has not started, check again later.",
  events: [validatorDropped],
  run(ctx, { key }) {
    const record = ctx.get(validators, key);
    if (record === undefined) return;
    const { status, runsSince } = record;
    if (status !== "WAITING" && status !== "JOINING") return;
    const end = addNanos(runsSince ?? ctx.now, JOINING_TERM);
    if (end > ctx.now) ctx.setTimer(joiningEnds, end, { key });
    else dropJoiner(ctx, { key, ...record });
  },
});

export const declareValidatorReady = operation({
  name: "validator.ready",
  number: 1010,
  fields: { key: publicKey },
  who: "The joining validator's participant, or the joining key itself",
  guard:
    "Declare a joining validator ready, so that it enters the set in the next epoch. Its lane must have run for the lifetime of a receive timestamp.",
  codes: ["NOT_YET_VALID"],
  events: [validatorReady],
  alwaysAllowed: true,
  by: ["key", "validator"],
  since: 1,
  run(ctx, { key }) {
    const { participant } = ctx.require(validators, key);
    check(equalBytes(participant, ctx.acting), "NOT_YOURS");
    // E-2: only the joining node itself knows that it has caught up.
    check(ctx.via !== "validator" || equalBytes(ctx.sender, key), "NOT_YOURS");
    markReady(ctx, key, ctx.now);
    ctx.emit(validatorReady, { key, participant });
  },
});

export const rotateValidatorKey = operation({
  name: "validator.rotate",
  number: 1011,
  fields: { key: publicKey, newKey: publicKey, proof: binary(SIGNATURE_BYTES) },
  who: "The validator's participant",
  guard:
    "Replace an active validator's key without a vote. The new key joins like any new validator and takes over in the epoch after it is ready.",
  codes: ["ALREADY_VALIDATOR"],
  events: [validatorAdmitted],
  alwaysAllowed: true,
  by: ["key"],
  since: 1,
  run(ctx, { key, newKey, proof }) {
    const { participant, status } = ctx.require(validators, key);
    check(equalBytes(participant, ctx.acting), "NOT_YOURS");
    // Otherwise a validator suspended by evidence could clear its record by rotating.
    check(status === "ACTIVE", "WRONG_STATUS");
    if (validatorKeysOf(ctx, participant).length > 1) refuse("ALREADY_VALIDATOR");
    admit(ctx, { participant, key: newKey, proof, replaces: key });
  },
});
