import { sign } from "node:crypto";
import { ed25519 } from "@noble/curves/ed25519.js";
import { p256 } from "@noble/curves/nist.js";
import {
  portableSigner,
  type SecretKey,
  SIGNATURE_BYTES,
  type SignatureAlgorithm,
  type Signer,
} from "@touchmark/core";
import { nativeSigner } from "@touchmark/core/native";
import {
  againstBaseline,
  atTurn,
  type Bench,
  type Comparison,
  type Context,
  type FigureKind,
  type Target,
} from "../figure.ts";
import type { Work } from "../harness.ts";
import { parseSecretKey } from "./node-p256.ts";
import { rawSodium } from "./raw-sodium.ts";
import { drawMessages, drawSecretKey } from "./signed.ts";

/** Signing as a node does: one key, many messages. */
type Baseline = (secret: SecretKey, messages: readonly Uint8Array[]) => Work;

/** A libsodium secret key is the seed followed by the public key. */
const SODIUM_SECRET_BYTES = 64;

const sodiumBaseline: Baseline = (secret, messages) => {
  const secretKey = Buffer.alloc(SODIUM_SECRET_BYTES);
  const signature = Buffer.alloc(SIGNATURE_BYTES);
  rawSodium.crypto_sign_seed_keypair(Buffer.alloc(32), secretKey, Buffer.from(secret.bytes));
  return (turn) => {
    rawSodium.crypto_sign_detached(signature, atTurn(messages, turn), secretKey);
    return signature;
  };
};

const nodeBaseline: Baseline = (secret, messages) => {
  const key = parseSecretKey(secret.bytes);
  return (turn) => sign("sha256", atTurn(messages, turn), key);
};

interface Variant {
  readonly name: string;
  readonly algorithm: SignatureAlgorithm;
  readonly toSigner: (secret: SecretKey) => Signer;
  readonly baselineLabel: string;
  readonly baseline: Baseline;
  readonly target?: Target;
}

const NEAR_BASELINE: Target = { of: "ratio", min: 0.95 };

const VARIANTS: readonly Variant[] = [
  {
    name: "ed25519-native",
    algorithm: "ed25519",
    toSigner: nativeSigner,
    baselineLabel: "sodium-native",
    baseline: sodiumBaseline,
    target: NEAR_BASELINE,
  },
  {
    name: "ed25519-portable",
    algorithm: "ed25519",
    toSigner: portableSigner,
    baselineLabel: "noble sign",
    baseline: (secret, messages) => (turn) => ed25519.sign(atTurn(messages, turn), secret.bytes),
  },
  {
    name: "p256-native",
    algorithm: "p256",
    toSigner: nativeSigner,
    baselineLabel: "node:crypto",
    baseline: nodeBaseline,
    target: NEAR_BASELINE,
  },
  {
    name: "p256-portable",
    algorithm: "p256",
    toSigner: portableSigner,
    baselineLabel: "noble sign",
    baseline: (secret, messages) => (turn) => p256.sign(atTurn(messages, turn), secret.bytes),
  },
];

function signBench({ name, algorithm, toSigner, baseline, ...kind }: Variant): Bench {
  const figure: FigureKind = { bench: `micro.sign.${name}`, unit: "sign/s", ...kind };
  return againstBaseline(figure, ({ prng, inputs }: Context): Comparison => {
    const secret = drawSecretKey(prng, algorithm);
    const messages = drawMessages(prng, inputs);
    const signer = toSigner(secret);
    return { work: (turn) => signer.sign(atTurn(messages, turn)), baseline: baseline(secret, messages) };
  });
}

export const signBenches: readonly Bench[] = VARIANTS.map(signBench);
