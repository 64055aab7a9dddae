import { sign, verify } from "node:crypto";
import { p256 } from "@noble/curves/nist.js";
import { SECRET_KEY_BYTES } from "@touchmark/core";
import { nativeHasher, nativeIsRegistrableKey, nativeVerifier } from "@touchmark/core/native";
import { countedDigest, hear } from "@touchmark/state";
import { atTurn, type Bench, duel } from "../figure.ts";
import { parseSecretKey, publicKeyText } from "./node-p256.ts";

const chain = {
  chainId: "bench-0011223344556677",
  hasher: nativeHasher,
  verifier: nativeVerifier,
  isRegistrableKey: nativeIsRegistrableKey,
};

/** What the ledger does to judge a chip's answer, on the one thread that executes: each of another chip, in DER. */
export const sealBenches: readonly Bench[] = [
  duel(
    {
      bench: "micro.seal.answer",
      unit: "verify/s",
      floorIs: "node:crypto, key parsed each time",
      target: { of: "ratio", least: 0.7 },
    },
    ({ prng, inputs }) => {
      const answers = Array.from({ length: inputs }, (_, counter) => {
        const secret = prng.bytes(SECRET_KEY_BYTES);
        const key = p256.getPublicKey(secret, true);
        const [digest, reading] = [prng.bytes(32), { counter, tampered: false }];
        const message = countedDigest(chain, digest, reading);
        const signature = new Uint8Array(sign("sha256", message, parseSecretKey(secret)));
        const chip = { kind: "counter", algorithm: "p256", key } as const;
        return { chip, digest, message, answer: { kind: "counter", signature, ...reading } as const };
      });
      return {
        work(turn) {
          const { chip, digest, answer } = atTurn(answers, turn);
          return hear({ chain }, chip, digest, answer);
        },
        floor(turn) {
          const { chip, message, answer } = atTurn(answers, turn);
          return verify("sha256", message, publicKeyText(chip.key), answer.signature);
        },
      };
    },
  ),
];
