/** Counts signatures. Separate from the counters, so that the database thread loads no cryptography. */
import type { SignatureVerifier, Signer } from "@touchmark/core";
import { nativeVerifier } from "@touchmark/core/native";
import { countWork } from "./work-counters.ts";

export const countingVerifier: SignatureVerifier = {
  verify(item) {
    countWork("signature_verified");
    return nativeVerifier.verify(item);
  },
  verifyBatch(items) {
    countWork("signature_verified", BigInt(items.length));
    return nativeVerifier.verifyBatch(items);
  },
};

export function countingSigner(signer: Signer): Signer {
  return {
    algorithm: signer.algorithm,
    publicKey: signer.publicKey,
    sign(message) {
      countWork("signature_made");
      return signer.sign(message);
    },
  };
}
