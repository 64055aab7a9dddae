import { verify } from "node:crypto";
import {
  createVerifier,
  isRegistrableKey,
  type KeyCheck,
  PUBLIC_KEY_BYTES,
  p256SignatureToDer,
  type SignatureEquation,
} from "@touchmark/core";
import { ParsedKeys } from "./parsed-keys.ts";
import { sodium } from "./sodium.ts";

/** W-22: libsodium compares bytes and has no cofactor. W-29: anything but `true` is a refusal. */
const sodiumEd25519: SignatureEquation = (publicKey, message, signature) =>
  sodium.crypto_sign_verify_detached(signature, message, publicKey) === true;

function openssl(digest: "sha256" | null, keys: ParsedKeys): SignatureEquation {
  return (publicKey, message, signature) => {
    try {
      // A Buffer lies outside the heap already, where native code reads it: an array of ours would have to move.
      return verify(digest, Buffer.from(message), keys.get(publicKey), Buffer.from(signature));
    } catch (error) {
      // OpenSSL throws where the key is no point of the curve. What else goes wrong is this machine's, and no verdict.
      if (error instanceof Error && "code" in error && String(error.code).startsWith("ERR_OSSL_"))
        return false;
      throw error;
    }
  };
}

const nodeEd25519 = openssl(null, new ParsedKeys("ed25519"));
const nodeP256Der = openssl("sha256", new ParsedKeys("p256"));

/** In DER, as OpenSSL has it: to be handed 64 plain bytes costs node:crypto nearly as much as the verification. */
const nodeP256: SignatureEquation = (publicKey, message, signature) =>
  nodeP256Der(publicKey, message, p256SignatureToDer(signature));

/** The fast path of nodes: libsodium for Ed25519, OpenSSL for P-256. */
export const nativeVerifier = createVerifier({ ed25519: sodiumEd25519, p256: nodeP256 });

/** W-29: a third opinion on Ed25519, OpenSSL's, at half the speed; its P-256 is `nativeVerifier`'s. */
export const nodeEd25519Verifier = createVerifier({ ed25519: nodeEd25519, p256: nodeP256 });

/** W-26: `isRegistrableKey` with libsodium's test of the subgroup. */
export const nativeIsRegistrableKey: KeyCheck = (algorithm, publicKey) => {
  if (algorithm !== "ed25519") return isRegistrableKey(algorithm, publicKey);
  if (publicKey.length !== PUBLIC_KEY_BYTES.ed25519) return false;
  return sodium.crypto_core_ed25519_is_valid_point(publicKey) === true;
};
