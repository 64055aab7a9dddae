/** H-6: verifies another chain's finality certificates for the ledger, with the rules of consensus. */
import {
  Committee,
  finalityCertificate,
  isValidatorKey,
  isValidatorSet,
  MessageVerifier,
  namesNextSet,
  omitsParent,
} from "@touchmark/consensus";
import { decode, encode, isRejection } from "@touchmark/core";
import { type CertificateVerifier, chainCertificate } from "@touchmark/engine";
import type { LightCrypto } from "./trusted-set.ts";

export function certificateVerifier({ hasher, verifier }: LightCrypto): CertificateVerifier {
  return {
    isSigned({ chainId, epoch, validators }, certificate) {
      const keys = validators.filter(isValidatorKey);
      const finality = decode(finalityCertificate, encode(chainCertificate, certificate));
      if (keys.length < validators.length || !isValidatorSet(keys) || isRejection(finality)) return false;
      const committeeOf = () => new Committee(epoch, keys);
      const messages = new MessageVerifier({ chainId, hasher }, committeeOf, verifier);
      return !isRejection(messages.verify({ kind: "finality", finality }));
    },
    isNextSet({ chainId, validators }, certificate) {
      const keys = validators.filter(isValidatorKey);
      return keys.length === validators.length && namesNextSet({ chainId, hasher }, certificate, keys);
    },
    omitsParent(chainId, manifest, parentBlockHash) {
      const finality = decode(finalityCertificate, encode(chainCertificate, manifest));
      return isRejection(finality) || omitsParent({ chainId, hasher }, finality, parentBlockHash);
    },
  };
}
