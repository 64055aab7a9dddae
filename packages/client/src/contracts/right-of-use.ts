/**
 * N-330: right-of-use files. A lock or a controller verifies one offline, with only a trust point and a clock.
 * N-331: if the lock issues a challenge, the file also proves that its holder has signed that challenge.
 */
import {
  binary,
  type Digest,
  encode,
  fromJson,
  type Id,
  idToText,
  isRejection,
  type Json,
  type Nanos,
  propertiesOf,
  SIGNATURE_BYTES,
  text,
  toJson,
  tuple,
} from "@touchmark/core";
import {
  type AsyncSigner,
  type LightCrypto,
  type LightSource,
  PORTABLE_CRYPTO,
  type TrustPoint,
} from "@touchmark/light";
import { chainDigest, type Keyspace, participants, storeKey, unitId } from "@touchmark/state";
import { type RightOfUse, rightsOfUse } from "@touchmark/state/contracts";
import { ClientError, InputError } from "../errors.ts";
import { fetchProof, verifyProofFile } from "../light/proof-file.ts";
import { timeToText } from "../text/time-text.ts";

export const RIGHT_CHALLENGE_BYTES_MAX = 128;

const challengeSchema = tuple({ unit: unitId, challenge: text(1, RIGHT_CHALLENGE_BYTES_MAX) });
const signatureSchema = binary(SIGNATURE_BYTES);

function challengeDigestOf(
  chainId: string,
  crypto: LightCrypto,
  unit: Id<"unit">,
  challenge: string,
): Digest {
  const bytes = encode(challengeSchema, { unit, challenge });
  return chainDigest({ chainId, hasher: crypto.hasher }, "right-of-use", bytes);
}

export interface ChallengeAnswer {
  readonly challenge: string;
  readonly holder: Id<"acct">;
  /** The holder's own key. A session key cannot answer. */
  readonly signer: AsyncSigner;
}

/** Builds a file from a node's responses, without verifying it. */
export async function fetchRightOfUse(
  source: LightSource,
  chainId: string,
  unit: Id<"unit">,
  answer?: ChallengeAnswer,
): Promise<Json> {
  const right = await fetchProof(source, chainId, storeKey(rightsOfUse, unit));
  if (answer === undefined) return { right };
  const holder = await fetchProof(source, chainId, storeKey(participants, answer.holder));
  const signature = await answer.signer.sign(
    challengeDigestOf(chainId, PORTABLE_CRYPTO, unit, answer.challenge),
  );
  return { right, holder, signature: toJson(signatureSchema, signature) };
}

export interface RightOfUseCheck {
  /** The unit that the lock controls. */
  readonly unit: Id<"unit">;
  /** The lock's clock. */
  readonly now: Nanos;
  /** A value that the lock never reuses. Without one, anyone who has a copy of the file passes. */
  readonly challenge?: string | undefined;
  /** Rejects older files, such as one from before an early termination. */
  readonly minHeight?: number | undefined;
}

export interface VerifiedRight extends RightOfUse {
  readonly height: number;
}

function denied(message: string, advice: string): InputError {
  return new InputError(message, advice, "NO_RIGHT_OF_USE");
}

function unproven(detail: string): ClientError {
  return new ClientError("UNPROVEN", "right-of-use file", detail);
}

/** The record that a proof shows under this key. Undefined if it shows that there is none. */
function provenRecord<K, V>(
  trusted: TrustPoint,
  crypto: LightCrypto,
  file: unknown,
  space: Keyspace<K, V>,
  key: K,
) {
  const entry = verifyProofFile(trusted, file, crypto);
  const expected = toJson(space.key, key);
  if (entry.space === space.name && space.name === rightsOfUse.name && entry.key !== expected) {
    throw denied(
      `the file is for ${String(entry.key)}, not for ${String(expected)}`,
      "Check which unit you named, or ask the customer for this unit's file.",
    );
  }
  if (entry.space !== space.name || entry.key !== expected) {
    throw unproven(`it proves another record than ${String(expected)}`);
  }
  const record = entry.record === undefined ? undefined : fromJson(space.value, entry.record);
  if (isRejection(record)) throw unproven(`${record}`);
  return { record, height: entry.height };
}

/** Returns the right if it is valid now. Throws UNPROVEN for a forged file, and NO_RIGHT_OF_USE otherwise. */
export function verifyRightOfUse(
  trusted: TrustPoint,
  json: unknown,
  { unit, now, challenge, minHeight = 0 }: RightOfUseCheck,
  crypto: LightCrypto = PORTABLE_CRYPTO,
): VerifiedRight {
  const file = propertiesOf(json);
  const { record: right, height } = provenRecord(trusted, crypto, file["right"], rightsOfUse, unit);

  const renew = "Ask the customer for a new file.";
  if (right === undefined) throw denied(`nobody has a right to use ${idToText("unit", unit)}`, renew);
  if (height < minHeight) throw denied(`the file is from height ${height}, before ${minHeight}`, renew);
  if (now > right.until) {
    throw denied(
      `the right of use expired at ${timeToText(right.until)}`,
      "The customer must add funds to the contract and export a new file.",
    );
  }
  if (challenge === undefined) return { ...right, height };

  const answer = "Export the file again with this challenge.";
  if (file["holder"] === undefined) throw denied("the file answers no challenge", answer);
  const holder = provenRecord(trusted, crypto, file["holder"], participants, right.holder);
  // Otherwise a key that the holder replaced long ago could answer for a new right.
  if (holder.record === undefined || holder.height < height) {
    throw unproven("the holder's key is out of date");
  }

  const signature = fromJson(signatureSchema, file["signature"]);
  const message = challengeDigestOf(trusted.chainId, crypto, unit, challenge);
  const item = { algorithm: "ed25519", publicKey: holder.record.key, message } as const;
  if (isRejection(signature) || !crypto.verifier.verify({ ...item, signature })) {
    throw denied("the holder has not signed this challenge", answer);
  }

  return { ...right, height };
}
