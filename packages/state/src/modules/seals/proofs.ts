/**
 * SE-4: challenge-response proofs. The challenge covers a recent block hash, the requester and the purpose,
 * so a response cannot be precomputed, stolen or used for something else.
 *
 * Replay protection needs no list of past challenges (ADR 18). A counter chip must report a higher counter
 * each time, and any other chip must respond to a newer block each time.
 *
 * SE-5: attested chips share a secret with their verifiers instead of having a key. A threshold of matching
 * attestations counts as a signature.
 */

import {
  addNanos,
  binary,
  boolean,
  type Digest,
  digestSchema,
  equalBytes,
  Height,
  type Id,
  integer,
  SIGNATURE_BYTES,
  subtractNanos,
  tuple,
  type ValueOf,
  variant,
  withEncoded,
} from "@touchmark/core";
import { blocks } from "../../engine/block-ring.ts";
import { type ChainHasher, type Context, chainDigest, operation, timer } from "../../engine/module.ts";
import { check, refuse } from "../../engine/refusal.ts";
import type { RefusalCode } from "../../records/all.ts";
import { acct } from "../../records/identity.ts";
import { orderId, orders } from "../../records/orders.ts";
import { attestations, type Seal, sealId, seals } from "../../records/seals.ts";
import { units } from "../../records/units.ts";
import {
  closeObject,
  openObject,
  requireIndependent,
  requireRole,
  requireVerified,
} from "../identity/guards.ts";
import { ORDER_HOOK_EVENTS } from "../orders/events.ts";
import { isOrderOpen, sealProven, sealSuspected } from "../orders/hooks.ts";
import { emitUnitEvent } from "../unit-lifecycle/digital-thread.ts";
import { holdersOf } from "../unit-lifecycle/guards.ts";
import { activated, proven, suspected, tampered } from "../unit-lifecycle/seal-events.ts";
import {
  type ChipResponse,
  chipResponseSchema,
  counterDigest,
  tryVerifyChipResponse,
  type VerifiedResponse,
} from "./chip.ts";

const purposeSchema = variant({
  /** Check that the chip is present. */
  check: [1, {}],
  /** Confirm that the seal is on the right unit. */
  activate: [2, {}],
  /** The buyer's proof of receipt. Requires custody. */
  receive: [3, { order: orderId }],
});
export type ProofPurpose = ValueOf<typeof purposeSchema>;

/** The parameters of a challenge, shared by `seal.prove` and `seal.attest`. */
const challengeFields = {
  seal: sealId,
  height: Height.schema,
  salt: binary(16),
  purpose: purposeSchema,
} as const;
type ChallengeRequest = ValueOf<ReturnType<typeof tuple<typeof challengeFields>>>;

const challengeSchema = tuple({ ...challengeFields, block: digestSchema, by: acct });

/** The digest that the chip signs in a proof. */
export function challengeDigest(chain: ChainHasher, challenge: ValueOf<typeof challengeSchema>): Digest {
  return withEncoded(challengeSchema, challenge, (bytes) => chainDigest(chain, "seal-proof", bytes));
}

/** Refuses with CHALLENGE_EXPIRED if the block is unknown or older than `proofAge`. */
function freshChallenge(
  ctx: Context,
  { seal, height, salt, purpose }: ChallengeRequest,
  by: Id<"acct">,
): Digest {
  const block = ctx.get(blocks, height);
  const isFresh = block !== undefined && subtractNanos(ctx.now, block.time) <= ctx.parameter("proofAge");
  if (!isFresh) return refuse("CHALLENGE_EXPIRED");
  return challengeDigest(ctx.chain, { seal, height, salt, purpose, block: block.hash, by });
}

const PROOF_CODES: readonly RefusalCode[] = ["CHALLENGE_EXPIRED", "COUNTER_STALE", "NOT_RECEIVED"];
const PROOF_EVENTS = [proven, activated, tampered, suspected, ...ORDER_HOOK_EVENTS] as const;

/** A BOUND or ACTIVE seal, which is the only kind that accepts proofs. */
type LiveSeal = Seal & { readonly unit: Id<"unit"> };

function isLive(seal: Seal): seal is LiveSeal {
  return seal.unit !== undefined && (seal.status === "BOUND" || seal.status === "ACTIVE");
}

function requireLiveSeal(ctx: Context, id: Id<"seal">): LiveSeal {
  const seal = ctx.require(seals, id);
  return isLive(seal) ? seal : refuse("WRONG_STATUS", { status: seal.status });
}

/** A signature shares its first half only with its malleated form (W-24), so this detects both. */
function requireUnusedSignature({ signature: last }: Seal, signature: Uint8Array): void {
  const half = SIGNATURE_BYTES / 2;
  if (last === undefined || !equalBytes(last.slice(0, half), signature.slice(0, half))) return;
  refuse(equalBytes(last, signature) ? "RESPONSE_REPLAYED" : "RESPONSE_MALLEATED");
}

/**
 * Refuses a replayed or late response. A lower counter proves a clone only if the challenge's block is newer
 * than the block that recorded the last counter. Otherwise it may be an old response that arrived late.
 */
function checkFreshness(
  seal: Seal,
  height: Height,
  { reading, signature }: VerifiedResponse,
): "newer" | "cloned" {
  if (signature !== undefined) requireUnusedSignature(seal, signature);
  if (reading === undefined) check(height > seal.challengeHeight, "CHALLENGE_USED");
  if (reading === undefined || reading.counter > seal.counter) return "newer";
  // Two different signatures with the same counter always prove a clone.
  const isDuplicateCounter = signature !== undefined && reading.counter === seal.counter;
  if (!isDuplicateCounter && height <= seal.counterHeight) refuse("COUNTER_STALE", { counter: seal.counter });
  return "cloned";
}

/** Applies an authenticated response to a fresh challenge. */
function applyProof(
  ctx: Context,
  request: ChallengeRequest,
  by: Id<"acct">,
  verified: VerifiedResponse,
): void {
  const { seal: id, height } = request;
  const seal = requireLiveSeal(ctx, id);
  if (checkFreshness(seal, height, verified) === "cloned") {
    markSuspect(ctx, id, by, true);
    return;
  }
  const { reading, signature } = verified;
  const { unit } = seal;
  const counter = reading?.counter ?? seal.counter;
  const challengeHeight = height > seal.challengeHeight ? height : seal.challengeHeight;
  const updated = {
    ...seal,
    counter,
    challengeHeight,
    counterHeight: ctx.height,
    signature,
    lastProof: { at: ctx.now, by },
  };
  if (reading?.tampered === true) {
    ctx.put(seals, id, { ...updated, status: "TAMPERED" });
    emitUnitEvent(ctx, tampered, { seal: id, unit, by });
    sealSuspected(ctx, ctx.require(units, unit).order, unit, "TAMPERED");
    return;
  }
  ctx.put(seals, id, updated);
  applyPurpose(ctx, request, by);
}

/** Marks the seal SUSPECT and notifies the order. Can emit `suspected` and `ORDER_HOOK_EVENTS`. */
export function markSuspect(ctx: Context, id: Id<"seal">, by: Id<"acct">, isCloned: boolean): void {
  const seal = ctx.require(seals, id);
  const { unit } = seal;
  if (unit === undefined) return refuse("WRONG_STATUS");
  ctx.put(seals, id, { ...seal, suspendedBy: undefined, status: "SUSPECT" });
  emitUnitEvent(ctx, suspected, { seal: id, unit, by, isCloned });
  sealSuspected(ctx, ctx.require(units, unit).order, unit, isCloned ? "CLONED" : "REPORTED");
}

function applyPurpose(ctx: Context, { seal: id, height, purpose }: ChallengeRequest, by: Id<"acct">): void {
  const seal = requireLiveSeal(ctx, id);
  const { unit } = seal;
  if (purpose.kind === "activate") {
    check(seal.status === "BOUND", "WRONG_STATUS");
    requireActivator(ctx, seal, by);
    ctx.put(seals, id, { ...seal, status: "ACTIVE" });
    emitUnitEvent(ctx, activated, { seal: id, unit, by });
    return;
  }
  check(seal.status === "ACTIVE", "WRONG_STATUS");
  const order = purpose.kind === "receive" ? purpose.order : undefined;
  if (order !== undefined) requireReceiver(ctx, unit, order, by);
  if (order !== undefined) ctx.put(seals, id, { ...seal, receivedFor: order });
  emitUnitEvent(ctx, proven, { seal: id, unit, by, height, order });
  if (order !== undefined) sealProven(ctx, order);
}

/** A receipt proof can release payment, so only the buyer can give it, and only with custody of the unit. */
function requireReceiver(ctx: Context, id: Id<"unit">, order: Id<"ordr">, by: Id<"acct">): void {
  const unit = ctx.require(units, id);
  const isBuyer = equalBytes(ctx.require(orders, order).terms.buyer, by);
  const belongsToOrder = unit.order !== undefined && equalBytes(unit.order, order);
  check(isBuyer && belongsToOrder && equalBytes(holdersOf(ctx, unit).custodian, by), "NOT_RECEIVED");
}

/** Tries the other purposes (at most two verifications) in order to refuse with a more helpful code. */
function refuseResponse(ctx: Context, request: ChallengeRequest, response: ChipResponse): never {
  const { chip, unit } = requireLiveSeal(ctx, request.seal);
  const { order } = ctx.require(units, unit);
  const purposes: readonly ProofPurpose[] = [
    { kind: "check" },
    { kind: "activate" },
    ...(order === undefined ? [] : [{ kind: "receive", order } as const]),
  ];
  const matchesOtherPurpose = purposes.some((purpose) => {
    if (purpose.kind === request.purpose.kind) return false;
    const challenge = freshChallenge(ctx, { ...request, purpose }, ctx.acting);
    return tryVerifyChipResponse(ctx, chip, challenge, response) !== undefined;
  });
  return refuse(matchesOtherPurpose ? "PURPOSE_MISMATCH" : "PROOF_INVALID");
}

export const prove = operation({
  name: "seal.prove",
  number: 902,
  fields: { ...challengeFields, response: chipResponseSchema },
  who: "Any participant",
  guard:
    "Submit a chip's response to a challenge from a recent block, to check a seal, activate it or prove receipt. A response that shows tampering or a clone marks the seal accordingly.",
  codes: [
    ...PROOF_CODES,
    "CHALLENGE_USED",
    "RESPONSE_REPLAYED",
    "RESPONSE_MALLEATED",
    "PROFILE_MISMATCH",
    "PURPOSE_MISMATCH",
    "PROOF_INVALID",
  ],
  events: PROOF_EVENTS,
  by: ["key", "session", "delegation", "machine"],
  objects: (fields) => [fields.seal],
  since: 1,
  verifiesChip: true,
  run(ctx, { seal, height, salt, purpose, response }) {
    const request = { seal, height, salt, purpose };
    const { chip } = requireLiveSeal(ctx, seal);
    const by = ctx.acting;
    const challenge = freshChallenge(ctx, request, by);
    const verified =
      tryVerifyChipResponse(ctx, chip, challenge, response) ?? refuseResponse(ctx, request, response);
    applyProof(ctx, request, by, verified);
  },
});

/**
 * SE-3: during an order, its terms name the activator. Otherwise the activator must be independent of the
 * binder. If the binder is not the maker, it must also be a certifier, because any holder of a unit could
 * attach a new seal.
 */
function requireActivator(
  ctx: Context,
  { boundBy, unit: id }: Pick<Seal, "boundBy"> & { readonly unit: Id<"unit"> },
  by: Id<"acct">,
): void {
  const { order, maker } = ctx.require(units, id);
  if (order !== undefined && isOrderOpen(ctx, order)) {
    const { activation, inspector, buyer } = ctx.require(orders, order).terms;
    const activator = { inspector, buyer, maker }[activation];
    check(activator !== undefined && equalBytes(activator, by), "NOT_YOURS");
    return;
  }
  if (boundBy === undefined) return;
  if (equalBytes(boundBy, maker)) requireVerified(ctx, by);
  else requireRole(ctx, by, "certifier");
  requireIndependent(ctx, by, boundBy);
}

interface AttestationKey {
  readonly seal: Id<"seal">;
  readonly statement: Digest;
}

export const attestationEnds = timer({
  name: "seal.attestationEnds",
  number: 900,
  fields: { seal: sealId, statement: digestSchema },
  guard: "Discard an attestation that did not reach the seal's threshold within proofAge.",
  events: [],
  run(ctx, key) {
    removeAttestation(ctx, key);
  },
});

function removeAttestation(ctx: Context, key: AttestationKey): void {
  const { verifiers, until } = ctx.require(attestations, key);
  ctx.cancelTimer(attestationEnds, until, key);
  ctx.remove(attestations, key);
  const [first] = verifiers;
  if (first !== undefined) closeObject(ctx, first);
}

/** Adds the acting verifier to the statement. Returns the number of verifiers that have made it. */
function addAttestation(ctx: Context, key: AttestationKey): number {
  const before = ctx.get(attestations, key);
  const verifier = ctx.acting;
  if (before !== undefined) {
    check(!before.verifiers.some((it) => equalBytes(it, verifier)), "DUPLICATE");
    ctx.put(attestations, key, { ...before, verifiers: [...before.verifiers, verifier] });
    return before.verifiers.length + 1;
  }
  // The challenge expires within `proofAge`, so later attestations could not count.
  const until = addNanos(ctx.now, ctx.parameter("proofAge"));
  openObject(ctx, verifier);
  ctx.put(attestations, key, { verifiers: [verifier], until });
  ctx.setTimer(attestationEnds, until, key);
  return 1;
}

export const attest = operation({
  name: "seal.attest",
  number: 903,
  fields: {
    ...challengeFields,
    by: acct,
    counter: integer(0, Number.MAX_SAFE_INTEGER),
    tampered: boolean,
  },
  who: "One of the seal's verifiers",
  guard:
    "Attest what a chip without its own key returned for a challenge. When enough verifiers attest the same reading within proofAge, it counts as a proof.",
  codes: [...PROOF_CODES, "PROFILE_MISMATCH"],
  events: PROOF_EVENTS,
  objects: (fields) => [fields.seal],
  since: 1,
  run(ctx, { seal, height, salt, purpose, by, counter, tampered: isTampered }) {
    const request = { seal, height, salt, purpose };
    const { chip } = requireLiveSeal(ctx, seal);
    check(chip.kind === "attested", "PROFILE_MISMATCH");
    const isVerifier = chip.verifiers.some((it) => equalBytes(it, ctx.acting));
    check(isVerifier, "NOT_YOURS");
    requireRole(ctx, ctx.acting, "sealVerifier");
    const challenge = freshChallenge(ctx, request, by);
    const reading = { counter, tampered: isTampered };
    const key = { seal, statement: counterDigest(ctx.chain, challenge, reading) };
    if (addAttestation(ctx, key) < chip.threshold) return;
    removeAttestation(ctx, key);
    applyProof(ctx, request, by, { reading, signature: undefined });
  },
});
