/**
 * G-6: evidence of validator misbehaviour. Any participant can submit it. Signatures cannot be forged, so
 * valid evidence suspends the validator without a vote.
 *
 * Two full batches do not fit in one transaction. The submitter deposits the first, whose digest is kept for
 * an hour, and then submits the second. Deposits are stored per submitter, so one cannot evict another's.
 *
 * Evidence against a key that has left the set is refused: a stolen key that was rotated out must not harm
 * its owner.
 */
import { addNanos, Epoch, equalBytes, Height, HOUR, Nanos, type SignedItem, variant } from "@touchmark/core";
import { type Context, DEFAULT_VIA, event, operation, timer } from "../../engine/module.ts";
import { check, refuse } from "../../engine/refusal.ts";
import { readValidatorSet, suspendValidator, validators } from "../../engine/validators.ts";
import { choice } from "../../records/fields.ts";
import { deposits } from "../../records/governance.ts";
import { acct, publicKey } from "../../records/identity.ts";
import { closeObject, openObject } from "../identity/guards.ts";
import {
  batchDigest,
  type DoubleVote,
  doubleVote,
  hasInvalidTimestamps,
  type SignedBatch,
  signedBatch,
  voteDigest,
} from "./consensus-messages.ts";
import { validatorDropped, validatorFields } from "./validators.ts";

const OFFENCES = ["doubleBatch", "invalidBatch", "doubleVote"] as const;
const validatorSuspended = event("validator.suspended", 1014, {
  ...validatorFields,
  offence: choice(OFFENCES),
  height: Height.schema,
});

const evidenceDeposited = event("evidence.deposited", 1030, {
  lane: publicKey,
  by: acct,
  epoch: Epoch.schema,
  until: Nanos.schema,
});

export const DEPOSIT_TERM: Nanos = HOUR;

type Offence = (typeof OFFENCES)[number];

/** Runs before signature verification, which is more expensive. */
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
  const replacement = before.find(
    (it) => !equalBytes(it, key) && !after.some((other) => equalBytes(it, other)),
  );
  if (replacement !== undefined) ctx.emit(validatorDropped, { key: replacement, participant });
}

export const depositEnds = timer({
  name: "evidence.depositEnds",
  number: 1003,
  fields: { lane: publicKey, by: acct },
  guard: "Remove a deposited batch that was not used as evidence within an hour.",
  events: [],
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
  guard:
    "Deposit a validator's signed batch for an hour, so that a conflicting batch can be submitted in a second transaction. Replaces your earlier deposit for that lane.",
  codes: ["EVIDENCE_UNSIGNED"],
  events: [evidenceDeposited],
  by: [...DEFAULT_VIA, "validator"],
  since: 1,
  run(ctx, { batch }) {
    const { lane, epoch, seq } = batch;
    requireUnsuspendedValidator(ctx, lane);
    requireSignatures(ctx, [signedItem(ctx, batch)]);
    const depositKey = { lane, by: ctx.acting };
    const before = ctx.get(deposits, depositKey);
    if (before === undefined) openObject(ctx, ctx.acting);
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
  /** One batch that violates S-1 or conflicts with the submitter's deposit. */
  batch: [2, { batch: signedBatch }],
  votes: [3, { votes: doubleVote }],
});

function applyDoubleBatch(ctx: Context, first: SignedBatch, second: SignedBatch): void {
  requireUnsuspendedValidator(ctx, first.lane);
  const [a, b] = [signedItem(ctx, first), signedItem(ctx, second)];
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
  guard:
    "Submit signed proof of misbehaviour: two conflicting batches, two conflicting votes, or one invalid batch. A validator is suspended and a joining validator is dropped.",
  codes: ["EVIDENCE_INVALID", "EVIDENCE_UNSIGNED"],
  events: [validatorSuspended, validatorDropped],
  by: [...DEFAULT_VIA, "validator"],
  since: 1,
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
