import { sign, verify } from "node:crypto";
import { p256 } from "@noble/curves/nist.js";
import { certificateVerifier } from "@touchmark/client/light";
import { SECRET_KEY_BYTES } from "@touchmark/core";
import { nativeHasher, nativeIsRegistrableKey, nativeVerifier } from "@touchmark/core/native";
import { counterDigest, verifyChipResponse, ZERO_SECRET } from "@touchmark/state";
import { againstBaseline, atTurn, type Bench } from "../figure.ts";
import { parseSecretKey, publicKeyPem } from "./node-p256.ts";

const chain = {
  chainId: "bench-0011223344556677",
  secret: ZERO_SECRET,
  hasher: nativeHasher,
  verifier: nativeVerifier,
  isRegistrableKey: nativeIsRegistrableKey,
  certificates: certificateVerifier({ hasher: nativeHasher, verifier: nativeVerifier }),
};

/**
 * Verifying a chip response on the executor thread. Each response is from a different chip and is DER
 * encoded.
 */
export const sealBenches: readonly Bench[] = [
  againstBaseline(
    {
      bench: "micro.seal.response",
      unit: "verify/s",
      baselineLabel: "node:crypto, key parsed each time",
      target: { of: "ratio", min: 0.7 },
    },
    ({ prng, inputs }) => {
      const responses = Array.from({ length: inputs }, (_, counter) => {
        const secret = prng.bytes(SECRET_KEY_BYTES);
        const key = p256.getPublicKey(secret, true);
        const [digest, reading] = [prng.bytes(32), { counter, tampered: false }];
        const message = counterDigest(chain, digest, reading);
        const signature = new Uint8Array(sign("sha256", message, parseSecretKey(secret)));
        const chip = { kind: "counter", algorithm: "p256", key } as const;
        return { chip, digest, message, response: { kind: "counter", signature, ...reading } as const };
      });
      return {
        work(turn) {
          const { chip, digest, response } = atTurn(responses, turn);
          return verifyChipResponse({ chain }, chip, digest, response);
        },
        baseline(turn) {
          const { chip, message, response } = atTurn(responses, turn);
          return verify("sha256", message, publicKeyPem(chip.key), response.signature);
        },
      };
    },
  ),
];
