import { p256 } from "@noble/curves/nist.js";
import {
  bytesToHex,
  compressP256PublicKey,
  equalBytes,
  hexToBytes,
  isRegistrableKey,
  isSecretKey,
  must,
  normalizeP256,
  p256SignatureFromDer,
  p256SignatureToDer,
  portableSigner,
  portableVerifier,
  SIGNATURE_ALGORITHMS,
  secretKeyFromSeed,
  toSecretKey,
} from "@touchmark/core";
import * as fc from "fast-check";
import { describe, expect, test } from "vitest";

const ORDER = p256.Point.Fn.ORDER;

function fromHex(text: string): Uint8Array {
  return must(hexToBytes(text), "hex");
}

function toBytes(value: bigint): Uint8Array {
  return fromHex(value.toString(16).padStart(64, "0"));
}

function raw(r: bigint, s: bigint): Uint8Array {
  return Uint8Array.of(...toBytes(r), ...toBytes(s));
}

const scalar = fc.bigInt({ min: 1n, max: ORDER - 1n });
/** Includes short scalars, to exercise DER padding and trimming. */
const anyScalar = fc.oneof(
  scalar,
  fc.bigInt({ min: 1n, max: 2n ** 16n }),
  fc.constant(1n),
  fc.constant(ORDER - 1n),
);

describe("P-256 low-s normalisation", () => {
  test("W-24 s and n - s both normalise to the lower of the two", async () => {
    await fc.assert(
      fc.property(anyScalar, anyScalar, (r, s) => {
        const isLow = 2n * s < ORDER;
        const low = isLow ? s : ORDER - s;
        expect(normalizeP256(raw(r, s))).toEqual(raw(r, low));
        expect(normalizeP256(raw(r, ORDER - s))).toEqual(raw(r, low));
      }),
    );
  });

  test("W-24 the boundary between low and high s is exact, and a low signature is not copied", () => {
    const highestLow = raw(5n, (ORDER - 1n) / 2n);
    expect(normalizeP256(highestLow)).toBe(highestLow);
    expect(normalizeP256(raw(5n, (ORDER + 1n) / 2n))).toEqual(highestLow);
  });

  test("W-24 a malformed signature gives undefined", () => {
    for (const bad of [raw(0n, 1n), raw(1n, 0n), raw(ORDER, 1n), raw(1n, ORDER), raw(1n, 1n).subarray(1)]) {
      expect(normalizeP256(bad)).toBeUndefined();
    }
    expect(normalizeP256(new Uint8Array(0))).toBeUndefined();
    expect(normalizeP256(new Uint8Array(65))).toBeUndefined();
  });
});

describe("DER", () => {
  test("W-25 raw signatures round-trip through DER", async () => {
    await fc.assert(
      fc.property(anyScalar, anyScalar, (r, s) => {
        expect(p256SignatureFromDer(p256SignatureToDer(raw(r, s)))).toEqual(raw(r, s));
      }),
    );
  });

  test("W-25 any accepted DER re-encodes to the same bytes", async () => {
    const near = fc.tuple(anyScalar, anyScalar, fc.nat(71), fc.integer({ min: 1, max: 255 }));
    await fc.assert(
      fc.property(near, ([r, s, at, change]) => {
        const der = p256SignatureToDer(raw(r, s));
        const changed = der.map((byte, index) => (index === at % der.length ? byte ^ change : byte));
        const read = p256SignatureFromDer(changed);
        if (read !== undefined) expect(p256SignatureToDer(read)).toEqual(changed);
      }),
      { numRuns: 2_000 },
    );
  });

  test("W-25 random bytes are rejected or canonical, and never throw", async () => {
    await fc.assert(
      fc.property(fc.uint8Array({ maxLength: 90 }), (bytes) => {
        const read = p256SignatureFromDer(bytes);
        expect(read && p256SignatureToDer(read)).toBeOneOf([undefined, bytes]);
      }),
    );
  });
});

describe("key registration", () => {
  test("W-26 a signer's public key is registrable, and other lengths are not", () => {
    for (const algorithm of SIGNATURE_ALGORITHMS) {
      const { publicKey } = portableSigner(secretKeyFromSeed(algorithm, new Uint8Array(32).fill(5)));
      expect(isRegistrableKey(algorithm, publicKey)).toBe(true);
      expect(isRegistrableKey(algorithm, publicKey.subarray(1))).toBe(false);
      expect(isRegistrableKey(algorithm, Uint8Array.of(...publicKey, 0))).toBe(false);
      expect(isRegistrableKey(algorithm, new Uint8Array(0))).toBe(false);
    }
  });

  test("W-26 a P-256 key with x >= p or off the curve is not registrable", () => {
    const { ORDER: FIELD } = p256.Point.Fp;
    const isRegistered = (x: bigint) => isRegistrableKey("p256", Uint8Array.of(2, ...toBytes(x)));
    const small = Array.from({ length: 32 }, (_, x) => BigInt(x));
    const onCurve = small.filter(isRegistered);
    // About half of all field elements are the x coordinate of a point.
    expect(onCurve.length).toBeGreaterThan(4);
    expect(onCurve.length).toBeLessThan(28);
    expect(small.filter((x) => isRegistered(FIELD + x))).toEqual([]);
  });

  test("W-20 a 65-byte key is compressed only if it is on the curve", () => {
    for (let i = 1; i < 8; i++) {
      const secret = secretKeyFromSeed("p256", new Uint8Array(32).fill(i));
      const full = p256.getPublicKey(secret.bytes, false);
      expect(compressP256PublicKey(full)).toEqual(portableSigner(secret).publicKey);
      const moved = full.map((byte, at) => (at === 64 ? byte ^ 1 : byte));
      expect(compressP256PublicKey(moved)).toBeUndefined();
      expect(
        compressP256PublicKey(Uint8Array.of(6 + (Number(full[64]) & 1), ...full.subarray(1))),
      ).toBeUndefined();
      expect(compressP256PublicKey(full.subarray(0, 64))).toBeUndefined();
    }
    expect(compressP256PublicKey(new Uint8Array(0))).toBeUndefined();
    expect(compressP256PublicKey(Uint8Array.of(4, ...new Uint8Array(64)))).toBeUndefined();
  });
});

describe("secret keys", () => {
  test("W-28 any seed gives a deterministic key for both algorithms", async () => {
    const seed = fc.uint8Array({ minLength: 32, maxLength: 32 });
    await fc.assert(
      fc.property(seed, fc.constantFrom(...SIGNATURE_ALGORITHMS), (bytes, algorithm) => {
        const secret = secretKeyFromSeed(algorithm, bytes);
        expect(isSecretKey(algorithm, secret.bytes)).toBe(true);
        expect(secretKeyFromSeed(algorithm, bytes)).toEqual(secret);
        expect(equalBytes(secret.bytes, bytes)).toBe(algorithm === "ed25519");
      }),
    );
  });

  test("W-28 the P-256 key derived from a seed matches a known value", () => {
    const { bytes } = secretKeyFromSeed("p256", new Uint8Array(32));
    expect(bytesToHex(bytes)).toBe("d377bc97c2b9ff87ad776276a536708aa72d3faf6578940a8e71e9328d931097");
  });

  test("W-28 a P-256 secret must be from 1 to n - 1, and any 32 bytes are an Ed25519 secret", () => {
    expect(isSecretKey("p256", toBytes(1n))).toBe(true);
    expect(isSecretKey("p256", toBytes(ORDER - 1n))).toBe(true);
    expect(isSecretKey("p256", toBytes(0n))).toBe(false);
    expect(isSecretKey("p256", toBytes(ORDER))).toBe(false);
    expect(isSecretKey("ed25519", toBytes(0n))).toBe(true);
    expect(isSecretKey("ed25519", new Uint8Array(31))).toBe(false);
    expect(() => toSecretKey("p256", toBytes(ORDER))).toThrow("invalid p256 secret key");
  });

  test("W-28 a secret key does not alias its seed", () => {
    const seed = new Uint8Array(32).fill(7);
    const secret = secretKeyFromSeed("ed25519", seed);
    seed.fill(0);
    expect(secret.bytes).toEqual(new Uint8Array(32).fill(7));
  });

  test("W-28 portable signatures are deterministic, have a low s and verify", async () => {
    const property = fc.property(
      fc.constantFrom(...SIGNATURE_ALGORITHMS),
      fc.uint8Array({ minLength: 32, maxLength: 32 }),
      fc.uint8Array({ maxLength: 300 }),
      (algorithm, seed, message) => {
        const signer = portableSigner(secretKeyFromSeed(algorithm, seed));
        const { publicKey } = signer;
        const signature = signer.sign(message);
        expect(portableVerifier.verify({ algorithm, publicKey, message, signature })).toBe(true);
        expect(signer.sign(message)).toEqual(signature);
        if (algorithm === "p256") expect(normalizeP256(signature)).toBe(signature);
      },
    );
    await fc.assert(property, { numRuns: 30 });
  });
});
