import {
  bytesToHex,
  isRegistrableKey,
  normalizeP256,
  portableSigner,
  portableVerifier,
  SIGNATURE_ALGORITHMS,
  type SignedItem,
  secretKeyFromSeed,
} from "@touchmark/core";
import {
  nativeIsRegistrableKey,
  nativeSigner,
  nativeVerifier,
  nodeEd25519Verifier,
} from "@touchmark/core/native";
import * as fc from "fast-check";
import { describe, expect, test } from "vitest";
import { PARSED_KEYS_MAX, ParsedKeys } from "../native/verifier.ts";

const VERIFIERS = [nativeVerifier, nodeEd25519Verifier, portableVerifier];
const SIGNERS = [nativeSigner, portableSigner];
const seeds = fc.uint8Array({ minLength: 32, maxLength: 32 });

describe("the native signers", () => {
  test("W-28 every verifier accepts every signer's signatures and rejects them after a bit flip", async () => {
    const property = fc.property(
      fc.constantFrom(...SIGNATURE_ALGORITHMS),
      seeds,
      fc.uint8Array({ minLength: 1, maxLength: 300 }),
      fc.nat(511),
      (algorithm, seed, message, bit) => {
        for (const createSigner of SIGNERS) {
          const signer = createSigner(secretKeyFromSeed(algorithm, seed));
          const { publicKey } = signer;
          const signature = signer.sign(message);
          const flipped = signature.map((byte, at) => (at === bit >> 3 ? byte ^ (1 << (bit & 7)) : byte));
          for (const verifier of VERIFIERS) {
            expect(verifier.verify({ algorithm, publicKey, message, signature })).toBe(true);
            expect(verifier.verify({ algorithm, publicKey, message, signature: flipped })).toBe(false);
          }
        }
      },
    );
    await fc.assert(property, { numRuns: 25 });
  });

  test("W-28 native and portable Ed25519 signatures are identical", async () => {
    await fc.assert(
      fc.property(seeds, fc.uint8Array({ maxLength: 300 }), (seed, message) => {
        const secret = secretKeyFromSeed("ed25519", seed);
        const [native, portable] = [nativeSigner(secret), portableSigner(secret)];
        expect(native.publicKey).toEqual(portable.publicKey);
        expect(native.sign(message)).toEqual(portable.sign(message));
      }),
      { numRuns: 30 },
    );
  });

  test("W-28 the native P-256 signer has the same public key, a random nonce and a low s", () => {
    const secret = secretKeyFromSeed("p256", new Uint8Array(32).fill(3));
    const signer = nativeSigner(secret);
    expect(signer.publicKey).toEqual(portableSigner(secret).publicKey);
    const message = new Uint8Array(10);
    const signatures = Array.from({ length: 40 }, () => signer.sign(message));
    expect(new Set(signatures.map(bytesToHex)).size).toBe(signatures.length);
    for (const signature of signatures) expect(normalizeP256(signature)).toBe(signature);
  });
});

describe("the native verifiers", () => {
  const secret = secretKeyFromSeed("ed25519", new Uint8Array(32).fill(8));
  const message = new Uint8Array(100).fill(1);

  function signed(algorithm: "ed25519" | "p256"): SignedItem {
    const signer = nativeSigner({ ...secret, algorithm });
    return { algorithm, publicKey: signer.publicKey, message, signature: signer.sign(message) };
  }

  test("W-20 views into a larger buffer are read at their own offset", () => {
    for (const { algorithm, ...fields } of SIGNATURE_ALGORITHMS.map(signed)) {
      const view = (bytes: Uint8Array) => {
        const larger = new Uint8Array(bytes.length + 20).fill(0xcc);
        larger.set(bytes, 7);
        return larger.subarray(7, 7 + bytes.length);
      };
      const item: SignedItem = {
        algorithm,
        publicKey: view(fields.publicKey),
        message: view(fields.message),
        signature: view(fields.signature),
      };
      for (const verifier of VERIFIERS) expect(verifier.verify(item)).toBe(true);
    }
  });

  test("W-29 inputs in shared memory give the same results", () => {
    const shared = (bytes: Uint8Array) => {
      const copy = new Uint8Array(new SharedArrayBuffer(bytes.length));
      copy.set(bytes);
      return copy;
    };
    for (const good of SIGNATURE_ALGORITHMS.map(signed)) {
      const item: SignedItem = {
        algorithm: good.algorithm,
        publicKey: shared(good.publicKey),
        message: shared(good.message),
        signature: shared(good.signature),
      };
      const bad: SignedItem = { ...item, message: shared(new Uint8Array(100)) };
      for (const verifier of VERIFIERS) {
        expect(verifier.verify(item)).toBe(true);
        expect(verifier.verify(bad)).toBe(false);
      }
    }
  });

  test("W-26 the native and portable key checks agree on random keys", async () => {
    const keys = fc.uint8Array({ minLength: 31, maxLength: 34 });
    await fc.assert(
      fc.property(fc.constantFrom(...SIGNATURE_ALGORITHMS), keys, (algorithm, key) => {
        expect(nativeIsRegistrableKey(algorithm, key)).toBe(isRegistrableKey(algorithm, key));
      }),
    );
  });

  test("W-26 the native and portable key checks agree on which compressed P-256 keys are on the curve", async () => {
    const results = new Set<boolean>();
    const coordinates = fc.oneof(seeds, fc.constantFrom(new Uint8Array(32), new Uint8Array(32).fill(255)));
    await fc.assert(
      fc.property(fc.constantFrom(2, 3), coordinates, (prefix, x) => {
        const key = Uint8Array.of(prefix, ...x);
        const isAccepted = nativeIsRegistrableKey("p256", key);
        results.add(isAccepted);
        expect(isAccepted).toBe(isRegistrableKey("p256", key));
      }),
    );
    expect(results.size).toBe(2);
  });
});

describe("the parsed key cache", () => {
  test("W-29 caches a key on its second use and evicts the oldest at the limit", () => {
    const keys = new ParsedKeys("ed25519");
    const key = (index: number) =>
      Uint8Array.from({ length: 32 }, (_, at) => (at === 0 ? index & 0xff : at === 1 ? index >> 8 : 9));
    expect(keys.get(key(0))).toBeTypeOf("string");
    const first = keys.get(key(0));
    expect(first).toBeTypeOf("object");
    for (let i = 1; i < PARSED_KEYS_MAX; i++) keys.get(key(i));
    expect(keys.get(key(0))).toBe(first);
    expect(keys.size).toBe(PARSED_KEYS_MAX);
    keys.get(key(PARSED_KEYS_MAX));
    expect(keys.size).toBe(PARSED_KEYS_MAX);
    expect(keys.get(key(0))).toBeTypeOf("string");
  });

  test("W-29 gives the same result on every use of a key, including an off-curve key", () => {
    const { publicKey, sign } = nativeSigner(secretKeyFromSeed("p256", new Uint8Array(32).fill(77)));
    const message = Uint8Array.of(1, 2, 3);
    const good = { algorithm: "p256", publicKey, message, signature: sign(message) } as const;
    const offCurve = { ...good, publicKey: Uint8Array.of(2, ...new Uint8Array(31), 1) };
    const results = nativeVerifier.verifyBatch([good, offCurve, good, offCurve, good, offCurve]);
    expect([...results]).toEqual([1, 0, 1, 0, 1, 0]);
  });
});
