import { createPublicKey, verify } from "node:crypto";
import { ed25519 } from "@noble/curves/ed25519.js";
import { p256 } from "@noble/curves/nist.js";
import {
  bytesToHex,
  must,
  p256SignatureToDer,
  portableVerifier,
  type SignatureAlgorithm,
  type SignatureVerifier,
  type SignedItem,
} from "@touchmark/core";
import { nativeVerifier } from "@touchmark/core/native";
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
import { publicKeyPem } from "./node-p256.ts";
import { rawSodium } from "./raw-sodium.ts";
import { drawSignedItems } from "./signed.ts";

/**
 * Verification on one thread, through the verifier interface and directly. The difference is the cost of
 * Touchmark's extra checks.
 */
const BATCH_ITEMS = 64;
/** Few enough to stay in the cache of parsed keys. */
const KNOWN_KEYS = 64;

const NEAR_BASELINE: Target = { of: "ratio", min: 0.95 };
/** A cache miss, insertion and eviction add about 10% to the baseline. */
const NEAR_BASELINE_KEEPING_KEYS: Target = { of: "ratio", min: 0.8 };

type Baseline = (items: readonly SignedItem[]) => Work;

/** Buffers live outside the V8 heap, so native code can read them without a copy. */
function toBuffers(item: SignedItem): SignedItem {
  return {
    ...item,
    publicKey: Buffer.from(item.publicKey),
    message: Buffer.from(item.message),
    signature: Buffer.from(item.signature),
  };
}

/** node:crypto is fastest with DER signatures. */
function inDer(item: SignedItem): SignedItem {
  return { ...item, signature: p256SignatureToDer(item.signature) };
}

function verifySodium({ publicKey, message, signature }: SignedItem): boolean {
  return rawSodium.crypto_sign_verify_detached(signature, message, publicKey);
}

const sodiumBaseline: Baseline = (items) => {
  const buffers = items.map(toBuffers);
  return (turn) => verifySodium(atTurn(buffers, turn));
};

/** Uses keys that are already parsed, which a verifier that receives bytes cannot match. */
const nodeBaseline: Baseline = (items) => {
  const keys = new Map(items.map(({ publicKey }) => [bytesToHex(publicKey), publicKey]));
  const parsedKeys = new Map(
    [...keys].map(([name, publicKey]) => [name, createPublicKey(publicKeyPem(publicKey))]),
  );
  const parsed = items.map((item) => ({
    ...toBuffers(inDer(item)),
    key: must(parsedKeys.get(bytesToHex(item.publicKey)), "a parsed key"),
  }));
  return (turn) => {
    const { key, message, signature } = atTurn(parsed, turn);
    return verify("sha256", message, key, signature);
  };
};

const nodeParsingBaseline: Baseline = (items) => {
  const buffers = items.map((item) => toBuffers(inDer(item)));
  return (turn) => {
    const { publicKey, message, signature } = atTurn(buffers, turn);
    return verify("sha256", message, publicKeyPem(publicKey), signature);
  };
};

const nobleEd25519Baseline: Baseline = (items) => (turn) => {
  const { publicKey, message, signature } = atTurn(items, turn);
  return ed25519.verify(signature, message, publicKey, { zip215: false });
};

const nobleP256Baseline: Baseline = (items) => (turn) => {
  const { publicKey, message, signature } = atTurn(items, turn);
  return p256.verify(signature, message, publicKey, { lowS: false });
};

interface Variant {
  readonly name: string;
  readonly algorithm: SignatureAlgorithm;
  readonly verifier: SignatureVerifier;
  readonly baselineLabel: string;
  readonly baseline: Baseline;
  readonly target?: Target;
  /** By default, every item has a different key. */
  readonly keys?: number;
}

const VARIANTS: readonly Variant[] = [
  {
    name: "ed25519-native",
    algorithm: "ed25519",
    verifier: nativeVerifier,
    baselineLabel: "sodium-native",
    baseline: sodiumBaseline,
    target: NEAR_BASELINE,
  },
  {
    name: "ed25519-portable",
    algorithm: "ed25519",
    verifier: portableVerifier,
    baselineLabel: "noble verify",
    baseline: nobleEd25519Baseline,
  },
  {
    name: "p256-native",
    algorithm: "p256",
    verifier: nativeVerifier,
    baselineLabel: "node:crypto, key parsed in advance",
    baseline: nodeBaseline,
    target: NEAR_BASELINE,
    keys: KNOWN_KEYS,
  },
  {
    name: "p256-native-new-key",
    algorithm: "p256",
    verifier: nativeVerifier,
    baselineLabel: "node:crypto, key parsed each time",
    baseline: nodeParsingBaseline,
    target: NEAR_BASELINE_KEEPING_KEYS,
  },
  {
    name: "p256-portable",
    algorithm: "p256",
    verifier: portableVerifier,
    baselineLabel: "noble verify",
    baseline: nobleP256Baseline,
  },
];

function singleBench({ name, algorithm, verifier, baseline, keys, ...kind }: Variant): Bench {
  const figure: FigureKind = { bench: `micro.verify.${name}`, unit: "verify/s", ...kind };
  return againstBaseline(figure, ({ prng, inputs }: Context): Comparison => {
    const items = drawSignedItems(prng, algorithm, { items: inputs, keys: keys ?? inputs });
    return { work: (turn) => verifier.verify(atTurn(items, turn)), baseline: baseline(items) };
  });
}

function toBatches(items: readonly SignedItem[]): readonly (readonly SignedItem[])[] {
  const count = Math.floor(items.length / BATCH_ITEMS);
  return Array.from({ length: count }, (_, at) => items.slice(at * BATCH_ITEMS, (at + 1) * BATCH_ITEMS));
}

const batchBench = againstBaseline(
  {
    bench: "micro.verify.ed25519-native-batch-64",
    unit: "verify/s",
    baselineLabel: "sodium-native, one by one",
    target: NEAR_BASELINE,
  },
  ({ prng, inputs }): Comparison => {
    const items = drawSignedItems(prng, "ed25519", { items: inputs, keys: inputs });
    const batches = toBatches(items);
    const bufferBatches = toBatches(items.map(toBuffers));
    return {
      work: (turn) => {
        const results = nativeVerifier.verifyBatch(atTurn(batches, turn));
        return !results.includes(0) && results;
      },
      baseline: (turn) => atTurn(bufferBatches, turn).every(verifySodium),
      itemsPerCall: BATCH_ITEMS,
    };
  },
);

export const verifyBenches: readonly Bench[] = [...VARIANTS.map(singleBench), batchBench];
