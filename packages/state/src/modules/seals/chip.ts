/**
 * What a chip says, and whether it was that chip (SE-2). One rule for whatever it signs: a chip with a counter never signs
 * a digest alone, but always with its counter and its tamper bit. If it did both, whoever had it in hand for a moment
 * could have it sign tomorrow's counter as a plain digest.
 */
import {
  binary,
  boolean,
  concatBytes,
  type Digest,
  domainDigest,
  Epoch,
  integer,
  p256SignatureFromDer,
  SIGNATURE_BYTES,
  type SignatureAlgorithm,
  u64ToBytes,
  type ValueOf,
  variant,
} from "@touchmark/core";
import type { Chain, Context } from "../../engine/module.ts";
import { refuse } from "../../engine/refusal.ts";
import type { Chip } from "./records.ts";

/** P-256 also as DER, as most chips give it. */
const signatureSchema = binary(SIGNATURE_BYTES, 72);
const count = integer(0, Number.MAX_SAFE_INTEGER);

/** What a chip answers, by its profile. */
export const answerSchema = variant({
  challenge: [1, { signature: signatureSchema }],
  counter: [2, { signature: signatureSchema, counter: count, tampered: boolean }],
});
export type Answer = ValueOf<typeof answerSchema>;

/** What a chip shows beside its signature. */
export interface Reading {
  readonly counter: number;
  readonly tampered: boolean;
}

const NO_EPOCH = Epoch.of(0);

/** What a chip with a counter signs: the digest, together with what it shows. */
export function countedDigest(
  { hasher, chainId }: Pick<Chain, "hasher" | "chainId">,
  digest: Uint8Array,
  { counter, tampered }: Reading,
): Digest {
  const fields = concatBytes(digest, u64ToBytes(BigInt(counter)), Uint8Array.of(tampered ? 1 : 0));
  return domainDigest(hasher, { type: "seal-counter", chainId, epoch: NO_EPOCH }, fields);
}

/** What was said, by a chip or by those who speak for it. */
export interface Heard {
  /** Of a chip with a counter. */
  readonly reading: Reading | undefined;
  /** As it came, but raw. None where verifiers speak. */
  readonly signature: Uint8Array | undefined;
}

type Hearing = Pick<Context, "chain">;

/** What the chip answered to this digest, signed by its key; else PROOF_INVALID. */
export function hear(ctx: Hearing, chip: Chip, digest: Uint8Array, answer: Answer | undefined): Heard {
  return listen(ctx, chip, digest, answer) ?? refuse("PROOF_INVALID");
}

/** The same, and nothing where its key didn't sign that. */
export function listen(
  ctx: Hearing,
  chip: Chip,
  digest: Uint8Array,
  answer: Answer | undefined,
): Heard | undefined {
  if (chip.kind === "attested" || answer?.kind !== chip.kind) return refuse("PROFILE_DIFFERS");
  const { algorithm, key: publicKey } = chip;
  const reading = answer.kind === "counter" ? answer : undefined;
  const message = reading === undefined ? digest : countedDigest(ctx.chain, digest, reading);
  const signature = rawSignature(algorithm, answer.signature);
  if (signature === undefined) return undefined;
  const isIts = ctx.chain.verifier.verify({ algorithm, publicKey, message, signature });
  return isIts ? { reading, signature } : undefined;
}

/** W-23, W-25: DER or raw, high s or low. */
function rawSignature(algorithm: SignatureAlgorithm, given: Uint8Array): Uint8Array | undefined {
  const isRaw = algorithm === "ed25519" || given.length === SIGNATURE_BYTES;
  return isRaw ? given : p256SignatureFromDer(given);
}
