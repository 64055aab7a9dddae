import {
  DIGEST_BYTES,
  type Hasher,
  isRegistrableKey,
  portableHasher,
  portableSigner,
  portableVerifier,
  type SignatureVerifier,
} from "@touchmark/core";
import { assertNativeCrypto, type CryptoUnderTest } from "@touchmark/core/native";
import { describe, expect, test } from "vitest";

const CORRECT: CryptoUnderTest = {
  verifier: portableVerifier,
  hasher: portableHasher,
  createSigner: portableSigner,
  isRegistrableKey,
};

function constantVerifier(result: boolean): SignatureVerifier {
  return {
    verify: () => result,
    verifyBatch: (items) => new Uint8Array(items.length).fill(Number(result)),
  };
}

const reversingVerifier: SignatureVerifier = {
  verify: (item) => portableVerifier.verify(item),
  verifyBatch: (items) => portableVerifier.verifyBatch(items).reverse(),
};

const constantHasher: Hasher = {
  sha256: () => portableHasher.sha256(new Uint8Array(1)),
  sha256Pairs: (level) => new Uint8Array(level.length / 2),
};

const wrongLevelHasher: Hasher = {
  sha256: (bytes) => portableHasher.sha256(bytes),
  sha256Pairs: (level) => portableHasher.sha256Pairs(level).fill(0, 0, Math.min(level.length, DIGEST_BYTES)),
};

describe("the native self-test", () => {
  test("W-29 passes for the native and portable implementations", () => {
    expect(() => assertNativeCrypto()).not.toThrow();
    expect(() => assertNativeCrypto(CORRECT)).not.toThrow();
  });

  test.each([
    ["accepts everything", { verifier: constantVerifier(true) }, "wrong verification result"],
    ["rejects everything", { verifier: constantVerifier(false) }, "wrong verification result"],
    ["reorders a batch", { verifier: reversingVerifier }, "batch and single verification disagree"],
    ["returns wrong digests", { hasher: constantHasher }, "SHA-256 of abc"],
    ["returns wrong digests for levels", { hasher: wrongLevelHasher }, "a level of 1 pairs"],
    [
      "signs with another key",
      {
        createSigner: (secret) => {
          const bytes = secret.bytes.map((byte) => byte ^ 1);
          return portableSigner({ ...secret, bytes });
        },
      },
      "wrong public key for ed25519",
    ],
    [
      "signs the wrong message",
      {
        createSigner: (secret) => {
          const signer = portableSigner(secret);
          return { ...signer, sign: () => signer.sign(new Uint8Array(0)) };
        },
      },
      "ed25519 signature does not verify",
    ],
    ["registers every key", { isRegistrableKey: () => true }, "for key b9e2"],
  ] satisfies readonly (readonly [string, Partial<CryptoUnderTest>, string])[])(
    "W-29 fails if the native code %s",
    (_, overrides, message) => {
      expect(() => assertNativeCrypto({ ...CORRECT, ...overrides })).toThrow(message);
    },
  );
});
