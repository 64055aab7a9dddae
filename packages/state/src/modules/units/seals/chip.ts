/**
 * Verifies the responses of seal chips (SE-2). A "challenge" chip signs a digest. A "counter" chip also
 * reports a use counter and a tamper bit. An "attested" chip cannot sign, so verifiers vouch for it.
 *
 * A counter chip always signs the digest together with its counter and tamper bit. If it also signed plain
 * digests, anyone with brief access could obtain a response that is valid for a future counter value.
 */

import {
  binary,
  boolean,
  concatBytes,
  type Digest,
  p256SignatureFromDer,
  SIGNATURE_BYTES,
  type SignatureAlgorithm,
  u64ToBytes,
  type ValueOf,
  variant,
} from "@touchmark/core";
import { type ChainHasher, type Context, chainDigest, countSchema, refuse } from "@touchmark/engine";
import type { Chip } from "../../../records/seals.ts";

/** Raw, or DER as most P-256 chips return it. */
const signatureSchema = binary(SIGNATURE_BYTES, 72);

export const chipResponseSchema = variant({
  challenge: [1, { signature: signatureSchema }],
  counter: [2, { signature: signatureSchema, counter: countSchema, tampered: boolean }],
});
export type ChipResponse = ValueOf<typeof chipResponseSchema>;

/** The values that a counter chip reports with its signature. */
export interface ChipReading {
  readonly counter: number;
  readonly tampered: boolean;
}

/** The message that a counter chip signs. */
export function counterDigest(chain: ChainHasher, digest: Uint8Array, reading: ChipReading): Digest {
  const tamperBit = Uint8Array.of(reading.tampered ? 1 : 0);
  const fields = concatBytes(digest, u64ToBytes(BigInt(reading.counter)), tamperBit);
  return chainDigest(chain, "seal-counter", fields);
}

/** A response authenticated by the chip's signature or by its verifiers. */
export interface VerifiedResponse {
  /** Counter chips only. */
  readonly reading: ChipReading | undefined;
  /** The raw 64 bytes (r, s), with `s` not normalised. Absent for attested chips, which cannot sign. */
  readonly signature: Uint8Array | undefined;
}

type ChainContext = Pick<Context, "chain">;

export function verifyChipResponse(
  ctx: ChainContext,
  chip: Chip,
  digest: Uint8Array,
  response: ChipResponse | undefined,
): VerifiedResponse {
  return tryVerifyChipResponse(ctx, chip, digest, response) ?? refuse("PROOF_INVALID");
}

export function tryVerifyChipResponse(
  ctx: ChainContext,
  chip: Chip,
  digest: Uint8Array,
  response: ChipResponse | undefined,
): VerifiedResponse | undefined {
  if (chip.kind === "attested" || response?.kind !== chip.kind) return refuse("PROFILE_MISMATCH");
  const { algorithm, key: publicKey } = chip;
  const reading = response.kind === "counter" ? response : undefined;
  const message = reading === undefined ? digest : counterDigest(ctx.chain, digest, reading);
  const signature = rawSignature(algorithm, response.signature);
  if (signature === undefined) return undefined;
  const isValid = ctx.chain.verifier.verify({ algorithm, publicKey, message, signature });
  return isValid ? { reading, signature } : undefined;
}

/** W-23, W-25: accepts DER or raw signatures, with high or low s. */
function rawSignature(algorithm: SignatureAlgorithm, signature: Uint8Array): Uint8Array | undefined {
  const isRaw = algorithm === "ed25519" || signature.length === SIGNATURE_BYTES;
  return isRaw ? signature : p256SignatureFromDer(signature);
}
