/** I-2: key registration. A key must be valid and new, and its holder must prove possession by signing. */
import {
  binary,
  concatBytes,
  encode,
  type Id,
  optional,
  SIGNATURE_BYTES,
  type SignatureAlgorithm,
  text,
  tuple,
  utf8ToBytes,
  type ValueOf,
} from "@touchmark/core";
import { type ChainHasher, type Context, chainDigest } from "../../execution/module.ts";
import { check } from "../../execution/refusal.ts";
import { keys, publicKey } from "../../records/identity.ts";

/**
 * The digest signed in a proof of possession. It binds the key to its purpose and to `binding` (usually the
 * participant's id), so the proof cannot be replayed to register the key for anything else.
 */
export function possessionDigest(
  chain: ChainHasher,
  keyKind: ValueOf<(typeof keys)["value"]>["kind"],
  key: Uint8Array,
  binding: Uint8Array,
): Uint8Array {
  const fields = concatBytes(encode(keys.key, key), binding);
  return chainDigest(chain, `possession-${keyKind}`, fields);
}

interface KeyRegistration {
  readonly algorithm: SignatureAlgorithm;
  readonly key: Uint8Array;
  readonly record: ValueOf<(typeof keys)["value"]>;
}

/** Registers a key. The caller checks possession. Refuses with KEY_USED or KEY_INVALID. */
export function addKey(ctx: Context, { algorithm, key, record }: KeyRegistration): void {
  check(ctx.get(keys, key) === undefined, "KEY_USED");
  check(ctx.chain.isRegistrableKey(algorithm, key), "KEY_INVALID");
  ctx.put(keys, key, record);
}

interface ProvenKeyRegistration extends KeyRegistration {
  /** What the proof binds the key to: the participant's id, or its legal digest if it has no id yet. */
  readonly binding: Uint8Array;
  readonly proof: Uint8Array;
}

/** Like `addKey`, and verifies the proof of possession. Refuses with POSSESSION_UNPROVEN. */
export function claimKey(
  ctx: Context,
  { algorithm, key, record, binding, proof }: ProvenKeyRegistration,
): void {
  const { chain } = ctx;
  addKey(ctx, { algorithm, key, record });
  const message = possessionDigest(chain, record.kind, key, binding);
  const item = { algorithm, publicKey: key, message, signature: proof };
  check(chain.verifier.verify(item), "POSSESSION_UNPROVEN");
}

export const proofSchema = binary(SIGNATURE_BYTES);

export const profileSchema = tuple({ name: optional(text(1, 64)), country: text(2, 2) });

/** I-1: a recovery key that is active from the registration. */
export const firstRecoveryKey = tuple({ key: publicKey, proof: proofSchema });

/** What an applicant asks to be registered as. */
export interface Applicant extends ValueOf<typeof profileSchema> {
  readonly legalDigest: Uint8Array;
  readonly recovery?: ValueOf<typeof firstRecoveryKey> | undefined;
}

/**
 * I-2: the proof binding for a participant's first key. It covers every registered field, so the registrar cannot
 * change one. It includes the registrar, so another registrar cannot copy the proof from the mempool and use it
 * to become the participant's registrar.
 */
export function firstKeyBinding(
  { legalDigest, name, country, recovery }: Applicant,
  registrar: Id<"acct"> | undefined,
): Uint8Array {
  const optionalParts = [registrar, recovery?.key].filter((it) => it !== undefined);
  return concatBytes(legalDigest, encode(profileSchema, { name, country }), ...optionalParts);
}

/** Part of the signed bytes: do not change. */
const RECOVERY_KEY_SUFFIX = utf8ToBytes("cold");

/**
 * I-2: the proof binding for a recovery key. The suffix stops the proof being reused for a signing key.
 * `holder` is the participant's id, or its first key if it has no id yet.
 */
export function recoveryKeyBinding(holder: Uint8Array): Uint8Array {
  return concatBytes(holder, RECOVERY_KEY_SUFFIX);
}
