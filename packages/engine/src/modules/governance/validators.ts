/**
 * G-4: changes to the validator set. Each legal entity operates at most one validator. Adding or removing a
 * validator takes a proposal, but a validator can rotate its own key without a proposal.
 *
 * A validator cannot escape removal by rotating its key. The proposal names the participant, not the key, and
 * a pending replacement key is dropped when the validator is removed or suspended.
 */

import {
  addNanos,
  binary,
  DAY,
  type Duration,
  digestSchema,
  Epoch,
  equalBytes,
  Height,
  HOUR,
  type Id,
  Nanos,
  optional,
  SIGNATURE_BYTES,
  type SignedItem,
  variant,
} from "@touchmark/core";
import { includesId, isSameId, requireActing } from "../../execution/checks.ts";
import { type Context, chainDigest, DEFAULT_VIA, event, operation, timer } from "../../execution/module.ts";
import { check, refuse } from "../../execution/refusal.ts";
import {
  laterSecretDigest,
  SECRET_ROTATIONS_MAX,
  secretRotations,
  wasSecretUsed,
} from "../../execution/secret-rotation.ts";
import {
  admitValidator,
  type Member,
  markReady,
  quorumOf,
  readMembers,
  readValidatorSet,
  recoveryKeyOf,
  removeValidator,
  suspendValidator,
  validators,
} from "../../execution/validators.ts";
import { ZERO_SECRET } from "../../merkle/ledger-secret.ts";
import { choice } from "../../records/fields.ts";
import { deposits } from "../../records/governance.ts";
import { acct, hasRole, participants, publicKey } from "../../records/identity.ts";
import { SINGLETON_KEY } from "../../store/keyspace.ts";
import { closeObject, ESSENTIAL_OBJECTS, openObject, requireCandidate } from "../identity/guards.ts";
import { claimKey } from "../identity/key-registry.ts";
import {
  batchDigest,
  type DoubleVote,
  doubleVote,
  hasInvalidTimestamps,
  type SignedBatch,
  signedBatch,
  voteDigest,
} from "./consensus-messages.ts";
import { dropFollowers, followerRemoved } from "./followers.ts";

const validatorFields = { key: publicKey, participant: acct } as const;

export const validatorAdmitted = event(
  "validator.admitted",
  1010,
  { ...validatorFields, replaces: optional(publicKey) },
  "public",
);
const validatorReady = event("validator.ready", 1011, validatorFields, "public");
export const validatorLeaving = event("validator.leaving", 1012, validatorFields, "public");
/** A joining validator was removed or did not become ready in time. */
export const validatorDropped = event("validator.dropped", 1013, validatorFields, "public");

/** A joining validator is dropped if it is not ready this long after its lane starts. */
export const JOINING_TERM: Duration = DAY;

function validatorKeysOf(ctx: Context, participant: Id<"acct">): readonly Member[] {
  return readMembers(ctx).filter((it) => equalBytes(it.participant, participant));
}

function isCurrent(ctx: Context, { key }: Member): boolean {
  return includesId(readValidatorSet(ctx).current, key);
}

interface NewValidator {
  readonly participant: Id<"acct">;
  readonly key: Uint8Array;
  readonly proof: Uint8Array;
  readonly replaces?: Uint8Array | undefined;
}

function admit(ctx: Context, { participant, key, proof, replaces }: NewValidator): void {
  const record = { kind: "validator", id: participant } as const;
  claimKey(ctx, { algorithm: "ed25519", key, record, binding: participant, proof });
  admitKey(ctx, { participant, key, replaces });
}

/** Admits a key that the caller has registered. */
export function admitKey(ctx: Context, { participant, key, replaces }: Omit<NewValidator, "proof">): void {
  const { now } = ctx;
  admitValidator(ctx, { key, participant, now, replaces });
  // G-8: otherwise a promoted follower would keep its access after it has left the set.
  dropFollowers(ctx, "key", key);
  ctx.setTimer(joiningEnds, addNanos(now, JOINING_TERM), { key });
  ctx.emit(validatorAdmitted, { key, participant, replaces });
}

export function executeValidatorAdd(ctx: Context, candidate: Omit<NewValidator, "replaces">): void {
  const participant = requireCandidate(ctx, candidate.participant);
  const mayValidate = (["registrar", "certifier"] as const).some((it) => hasRole(participant, it, ctx.now));
  check(mayValidate, "ROLE_MISSING", { role: "registrar or certifier" });
  const [existing, ...others] = readMembers(ctx).filter((it) =>
    equalBytes(ctx.require(participants, it.participant).legalDigest, participant.legalDigest),
  );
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

  dropFollowers(ctx, "participant", participant);
  const current = entries.find((it) => isCurrent(ctx, it));
  if (current === undefined) {
    for (const entry of entries) dropJoiner(ctx, entry);
    return;
  }

  check(current.status !== "LEAVING", "WRONG_STATUS", { reason: "the validator is already leaving" });
  const staying = readMembers(ctx).filter(
    (it) => isCurrent(ctx, it) && it.status !== "LEAVING" && !equalBytes(it.key, current.key),
  );
  const voters = staying.filter((it) => it.suspendedAt === undefined).length;
  // A set without a quorum of voters could never be changed again.
  check(voters > 0 && voters >= quorumOf(staying.length), "LAST_VALIDATOR");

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
  description:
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
  who: "The participant that operates the joining validator, or the joining key itself",
  rights: { staff: [], session: "never", essential: true },
  description:
    "Declare a joining validator ready, so that it enters the set in the next epoch. Its lane must have run for 5 minutes, so that any transaction it missed has expired.",
  codes: ["NOT_YET_VALID"],
  events: [validatorReady],
  alwaysAllowed: true,
  by: ["key", "validator"],
  run(ctx, { key }) {
    const { participant } = ctx.require(validators, key);
    requireActing(ctx, participant);
    // E-2: only the joining node knows that it has caught up, so the key that it replaces may not sign this.
    check(ctx.via !== "validator" || equalBytes(ctx.sender, key), "NOT_YOURS");
    markReady(ctx, key, ctx.now);
    ctx.emit(validatorReady, { key, participant });
  },
});

/** G-4: every new node and every proof file needs all set changes, so one validator must not add them freely. */
const ROTATION_BURST = 32n;
const ROTATION_INTERVAL = 7n * DAY;

export const rotateValidatorKey = operation({
  name: "validator.rotate",
  number: 1011,
  fields: { key: publicKey, newKey: publicKey, proof: binary(SIGNATURE_BYTES) },
  who: "The participant that operates the validator",
  rights: { staff: [], session: "never", essential: true },
  description:
    "Replace an active validator's key without a vote. The new key joins like any new validator and takes over in the epoch after it is ready. A validator can rotate 32 times in a row, and regains one rotation per week.",
  codes: ["ALREADY_VALIDATOR", "STILL_WAITING"],
  events: [validatorAdmitted, followerRemoved],
  alwaysAllowed: true,
  by: ["key"],
  run(ctx, { key, newKey, proof }) {
    const { participant, status, rotationsRefillAt = ctx.now } = ctx.require(validators, key);
    requireActing(ctx, participant);
    // Otherwise a validator suspended for misbehaviour could return without a vote by rotating its key.
    check(status === "ACTIVE", "WRONG_STATUS", { expected: "ACTIVE" });
    if (validatorKeysOf(ctx, participant).length > 1) refuse("ALREADY_VALIDATOR");

    const refillAt = Nanos.of(
      (rotationsRefillAt > ctx.now ? rotationsRefillAt : ctx.now) + ROTATION_INTERVAL,
    );
    const allowedAt = refillAt - ROTATION_BURST * ROTATION_INTERVAL;
    if (ctx.now < allowedAt) refuse("STILL_WAITING", { until: Nanos.of(allowedAt) });

    admit(ctx, { participant, key: newKey, proof, replaces: key });
    // A rotation that never completes counts too, because every node keeps the lane of its key.
    for (const rotatedKey of [key, newKey]) {
      ctx.put(validators, rotatedKey, {
        ...ctx.require(validators, rotatedKey),
        rotationsRefillAt: refillAt,
      });
    }
  },
});

const recoveryKeySet = event(
  "validator.recoveryKeySet",
  1015,
  { ...validatorFields, recoveryKey: publicKey },
  "public",
);

export const setRecoveryKey = operation({
  name: "validator.setRecoveryKey",
  number: 1012,
  fields: { recoveryKey: publicKey, endorsement: binary(SIGNATURE_BYTES) },
  who: "A validator key",
  rights: { staff: [], session: "never", essential: true },
  description:
    "Register the offline key that signs for this validator if the chain loses its quorum. A validator key can do this only once. Its node sends the operation by itself.",
  codes: ["KEY_INVALID", "KEY_USED", "POSSESSION_UNPROVEN"],
  events: [recoveryKeySet],
  alwaysAllowed: true,
  by: ["validator"],
  run(ctx, { recoveryKey, endorsement }) {
    const { sender: key, chain } = ctx;
    const record = ctx.require(validators, key);
    // K-1: an endorsement stays valid while its validator key is in the set, so a second one could not revoke it.
    check(record.recovery === undefined, "DUPLICATE");
    check(chain.isRegistrableKey("ed25519", recoveryKey), "KEY_INVALID");

    // K-1: a recovery identifies each operator by its recovery key.
    const others = readMembers(ctx).filter((it) => !equalBytes(it.participant, record.participant));
    check(!others.some((it) => isSameId(recoveryKeyOf(it), recoveryKey)), "KEY_USED");

    const message = chainDigest(chain, "endorsement", recoveryKey);
    const item = { algorithm: "ed25519", publicKey: key, message, signature: endorsement } as const;
    check(chain.verifier.verify(item), "POSSESSION_UNPROVEN");

    ctx.put(validators, key, {
      ...record,
      recovery: { key: recoveryKey, endorsement },
      formerRecoveryKey: undefined,
    });
    ctx.emit(recoveryKeySet, { key, participant: record.participant, recoveryKey });
  },
});

const nextSecretSet = event(
  "validator.nextSecretSet",
  1016,
  { ...validatorFields, digest: digestSchema },
  "public",
);

export const setNextSecret = operation({
  name: "validator.setNextSecret",
  number: 1013,
  fields: { digest: digestSchema },
  who: "A validator key",
  rights: { staff: [], session: "never", essential: true },
  description:
    "Announce that this validator's node holds a new ledger secret. The secret changes after the block in which all validators, except suspended ones, have announced the same digest. A node sends the operation by itself.",
  events: [nextSecretSet],
  alwaysAllowed: true,
  by: ["validator"],
  run(ctx, { digest }) {
    const { sender: key, chain } = ctx;
    const record = ctx.require(validators, key);
    check(!equalBytes(chain.secret, ZERO_SECRET), "WRONG_STATUS", { reason: "a public chain has no secret" });
    // L-59: a former operator knows all of these.
    const isKnown = [chain.secret, ZERO_SECRET].some((it) =>
      equalBytes(laterSecretDigest(chain, it), digest),
    );
    check(!isKnown && !wasSecretUsed(ctx, digest), "DUPLICATE");
    check((ctx.get(secretRotations, SINGLETON_KEY)?.length ?? 0) < SECRET_ROTATIONS_MAX, "OVERFLOW");
    ctx.put(validators, key, { ...record, nextSecret: digest });
    ctx.emit(nextSecretSet, { key, participant: record.participant, digest });
  },
});

// G-6: evidence of validator misbehaviour. Any participant can submit it. Signatures cannot be forged, so
// valid evidence suspends the validator without a vote.
//
// Two maximum-size batches do not fit in one transaction. The submitter deposits the first, whose digest is
// kept for an hour, and then submits the second. Submitters cannot overwrite each other's deposits.
//
// Evidence against a key that has left the set is refused: a stolen key that was rotated out must not harm
// its owner.

const OFFENCES = ["doubleBatch", "invalidBatch", "doubleVote"] as const;
const validatorSuspended = event(
  "validator.suspended",
  1014,
  { ...validatorFields, offence: choice(OFFENCES), height: Height.schema },
  "public",
);

const evidenceDeposited = event(
  "evidence.deposited",
  1030,
  { lane: publicKey, by: acct, epoch: Epoch.schema, until: Nanos.schema },
  "members",
);

export const DEPOSIT_TERM: Duration = HOUR;

type Offence = (typeof OFFENCES)[number];

/** Call this before verifying signatures, so that repeated evidence is refused cheaply. */
function requireUnsuspendedValidator(ctx: Context, key: Uint8Array): void {
  check(ctx.require(validators, key).suspendedAt === undefined, "DUPLICATE");
}

function requireSignatures(ctx: Context, items: readonly SignedItem[]): void {
  for (const item of items) check(ctx.chain.verifier.verify(item), "EVIDENCE_UNSIGNED");
}

function signedItem(ctx: Context, batch: SignedBatch): SignedItem {
  const message = batchDigest(ctx.chain, batch);
  return { algorithm: "ed25519", publicKey: batch.lane, message, signature: batch.signature };
}

function suspendOffender(ctx: Context, key: Uint8Array, offence: Offence): void {
  const { participant } = ctx.require(validators, key);
  const before = readValidatorSet(ctx).members;
  const { height } = ctx;
  suspendValidator(ctx, key, height);
  ctx.emit(validatorSuspended, { key, participant, offence, height });
  // Suspension also drops any key that was joining to replace this one.
  const after = readValidatorSet(ctx).members;
  const replacement = before.find((it) => !equalBytes(it, key) && !includesId(after, it));
  if (replacement !== undefined) ctx.emit(validatorDropped, { key: replacement, participant });
}

export const depositEnds = timer({
  name: "evidence.depositEnds",
  number: 1003,
  fields: { lane: publicKey, by: acct },
  description: "Remove a deposited batch that was not used as evidence within an hour.",
  run(ctx, depositKey) {
    ctx.remove(deposits, depositKey);
    closeObject(ctx, depositKey.by);
  },
});

export const depositEvidence = operation({
  name: "evidence.deposit",
  number: 1020,
  fields: { batch: signedBatch },
  who: "Any participant",
  rights: { staff: [], session: "scoped", essential: true },
  description:
    "Deposit a validator's signed batch for an hour, so that a conflicting batch can be submitted in a second transaction. Replaces your earlier deposit against that validator.",
  codes: ["EVIDENCE_UNSIGNED"],
  events: [evidenceDeposited],
  by: [...DEFAULT_VIA, "validator"],
  run(ctx, { batch }) {
    const { lane, epoch, seq } = batch;
    requireUnsuspendedValidator(ctx, lane);
    requireSignatures(ctx, [signedItem(ctx, batch)]);
    const depositKey = { lane, by: ctx.acting };
    const before = ctx.get(deposits, depositKey);
    if (before === undefined) openObject(ctx, ctx.acting, ESSENTIAL_OBJECTS);
    else ctx.cancelTimer(depositEnds, before.until, depositKey);
    const until = addNanos(ctx.now, DEPOSIT_TERM);
    ctx.put(deposits, depositKey, { epoch, seq, digest: batchDigest(ctx.chain, batch), until });
    ctx.setTimer(depositEnds, until, depositKey);
    ctx.emit(evidenceDeposited, { ...depositKey, epoch, until });
  },
});

export const evidenceSchema = variant({
  /** Two different batches with the same lane and sequence number, from any epochs. */
  batches: [1, { first: signedBatch, second: signedBatch }],
  /** One batch with invalid timestamps (S-1), or one that conflicts with the submitter's deposited batch. */
  batch: [2, { batch: signedBatch }],
  votes: [3, { votes: doubleVote }],
});

function applyDoubleBatch(ctx: Context, first: SignedBatch, second: SignedBatch): void {
  requireUnsuspendedValidator(ctx, first.lane);
  const a = signedItem(ctx, first);
  const b = signedItem(ctx, second);
  const conflicts = equalBytes(first.lane, second.lane) && first.seq === second.seq;
  check(conflicts && !equalBytes(a.message, b.message), "EVIDENCE_INVALID");
  requireSignatures(ctx, [a, b]);
  suspendOffender(ctx, first.lane, "doubleBatch");
}

function applySingleBatch(ctx: Context, batch: SignedBatch): void {
  requireUnsuspendedValidator(ctx, batch.lane);
  const item = signedItem(ctx, batch);
  const offence = hasInvalidTimestamps(batch) ? "invalidBatch" : offenceAgainstDeposit(ctx, batch);
  requireSignatures(ctx, [item]);
  suspendOffender(ctx, batch.lane, offence);
}

function offenceAgainstDeposit(ctx: Context, batch: SignedBatch): Offence {
  const depositKey = { lane: batch.lane, by: ctx.acting };
  const stored = ctx.get(deposits, depositKey);
  if (stored === undefined) return refuse("EVIDENCE_INVALID");
  const conflicts = stored.seq === batch.seq && !equalBytes(stored.digest, batchDigest(ctx.chain, batch));
  check(conflicts && ctx.now <= stored.until, "EVIDENCE_INVALID");
  ctx.remove(deposits, depositKey);
  ctx.cancelTimer(depositEnds, stored.until, depositKey);
  closeObject(ctx, ctx.acting);
  return "doubleBatch";
}

function applyDoubleVote(ctx: Context, votes: DoubleVote): void {
  const { key, first, second } = votes;
  requireUnsuspendedValidator(ctx, key);
  check(!equalBytes(first.digest, second.digest), "EVIDENCE_INVALID");
  const signedVotes = [first, second].map(({ digest, signature }) => {
    const message = voteDigest(ctx.chain, votes, digest);
    return { algorithm: "ed25519", publicKey: key, message, signature } as const;
  });
  requireSignatures(ctx, signedVotes);
  suspendOffender(ctx, key, "doubleVote");
}

export const submitEvidence = operation({
  name: "evidence.submit",
  number: 1021,
  fields: { proof: evidenceSchema },
  who: "Any participant",
  rights: { staff: [], session: "scoped", essential: true },
  description:
    "Submit signed proof of misbehaviour: two conflicting batches, two conflicting votes, or one invalid batch. The offender is suspended, or dropped if it has not joined the validator set yet.",
  codes: ["EVIDENCE_INVALID", "EVIDENCE_UNSIGNED"],
  events: [validatorSuspended, validatorDropped],
  by: [...DEFAULT_VIA, "validator"],
  run(ctx, { proof: evidence }) {
    switch (evidence.kind) {
      case "batches":
        return applyDoubleBatch(ctx, evidence.first, evidence.second);
      case "batch":
        return applySingleBatch(ctx, evidence.batch);
      case "votes":
        return applyDoubleVote(ctx, evidence.votes);
    }
  },
});
