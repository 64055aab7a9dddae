import { hash } from "node:crypto";
import { hashInto } from "@chainsafe/hashtree";
import { sha256 as nobleSha256 } from "@noble/hashes/sha2.js";
import { DIGEST_BYTES, type Hasher, portableHasher } from "@touchmark/core";
import { nativeHasher } from "@touchmark/core/native";
import { againstBaseline, atTurn, type Bench, type Comparison, type Context } from "../figure.ts";
import type { Work } from "../harness.ts";
import { rawSodium } from "./raw-sodium.ts";

/** SHA-256 of single messages and of whole Merkle levels, through the Hasher interface and directly. */
const MESSAGE_BYTES = [32, 64, 200] as const;

const PAIR_BYTES = 2 * DIGEST_BYTES;
/** A level is 128 KiB. Like the levels of a real block update, it does not fit in the L1 cache. */
const PAIRS_PER_LEVEL = 2_048;
const LEVELS = 8;

/** The baselines reuse one output buffer, because allocating the digest is part of the interface's cost. */
const digest = Buffer.alloc(DIGEST_BYTES);

function nativeBaseline(messages: readonly Uint8Array[]): Work {
  // Buffers live outside the V8 heap, so native code can read them without a copy.
  const buffers = messages.map((message) => Buffer.from(message));
  return (turn) => {
    const buffer = atTurn(buffers, turn);
    if (buffer.length > DIGEST_BYTES) return hash("sha256", buffer, "binary");
    rawSodium.crypto_hash_sha256(digest, buffer);
    return digest;
  };
}

const portableBaseline =
  (messages: readonly Uint8Array[]): Work =>
  (turn) =>
    nobleSha256(atTurn(messages, turn));

const nativeLevelBaseline = (levels: readonly Uint8Array[]): Work => {
  const output = new Uint8Array(PAIRS_PER_LEVEL * DIGEST_BYTES);
  return (turn) => {
    hashInto(atTurn(levels, turn), output);
    return output;
  };
};

const portableLevelBaseline = (levels: readonly Uint8Array[]): Work => {
  const output = new Uint8Array(PAIRS_PER_LEVEL * DIGEST_BYTES);
  return (turn) => {
    const level = atTurn(levels, turn);
    for (let pair = 0; pair < PAIRS_PER_LEVEL; pair++) {
      const preimage = level.subarray(pair * PAIR_BYTES, (pair + 1) * PAIR_BYTES);
      output.set(nobleSha256(preimage), pair * DIGEST_BYTES);
    }
    return output;
  };
};

interface Variant {
  readonly name: string;
  readonly hasher: Hasher;
  readonly baselineLabel: string;
  readonly baseline: (messages: readonly Uint8Array[]) => Work;
  readonly levelBaselineLabel: string;
  readonly levelBaseline: (levels: readonly Uint8Array[]) => Work;
}

const VARIANTS: readonly Variant[] = [
  {
    name: "native",
    hasher: nativeHasher,
    baselineLabel: "sodium-native into one buffer; beyond 32 bytes node:crypto",
    baseline: nativeBaseline,
    levelBaselineLabel: "hashtree into one buffer",
    levelBaseline: nativeLevelBaseline,
  },
  {
    name: "portable",
    hasher: portableHasher,
    baselineLabel: "noble sha256",
    baseline: portableBaseline,
    levelBaselineLabel: "noble sha256 of each pair",
    levelBaseline: portableLevelBaseline,
  },
];

function messageBench(variant: Variant, bytes: number): Bench {
  const { name, hasher, baselineLabel, baseline } = variant;
  return againstBaseline(
    { bench: `micro.hash.${name}-${bytes}`, unit: "ns", baselineLabel },
    (context: Context): Comparison => {
      const messages = Array.from({ length: context.inputs }, () => context.prng.bytes(bytes));
      return { work: (turn) => hasher.sha256(atTurn(messages, turn)), baseline: baseline(messages) };
    },
  );
}

function pairBench({ name, hasher, levelBaselineLabel, levelBaseline }: Variant): Bench {
  const kind = { bench: `micro.hash.${name}-pair`, unit: "ns", baselineLabel: levelBaselineLabel } as const;
  return againstBaseline(kind, ({ prng }: Context): Comparison => {
    const levels = Array.from({ length: LEVELS }, () => prng.bytes(PAIRS_PER_LEVEL * PAIR_BYTES));
    return {
      work: (turn) => hasher.sha256Pairs(atTurn(levels, turn)),
      baseline: levelBaseline(levels),
      itemsPerCall: PAIRS_PER_LEVEL,
    };
  });
}

export const hashBenches: readonly Bench[] = VARIANTS.flatMap((variant) => [
  ...MESSAGE_BYTES.map((bytes) => messageBench(variant, bytes)),
  pairBench(variant),
]);
