import {
  assert,
  bytesToHex,
  DIGEST_BYTES,
  equalBytes,
  type Hasher,
  hexToBytes,
  type KeyCheck,
  must,
  portableHasher,
  type SecretKey,
  SIGNATURE_ALGORITHMS,
  type SignatureAlgorithm,
  type SignatureVerifier,
  type SignedItem,
  type Signer,
  secretKeyFromSeed,
  utf8ToBytes,
} from "@touchmark/core";
import { nativeHasher } from "./hasher.ts";
import { nativeSigner } from "./signer.ts";
import { nativeIsRegistrableKey, nativeVerifier } from "./verifier.ts";

/**
 * W-29: known-answer tests that detect a miscompiled, replaced or incompatible native library at startup.
 * They cover what is delegated to the library: verification equations, hashes and the subgroup check.
 */
export interface CryptoUnderTest {
  readonly verifier: SignatureVerifier;
  readonly hasher: Hasher;
  readonly createSigner: (secret: SecretKey) => Signer;
  readonly isRegistrableKey: KeyCheck;
}

const NATIVE: CryptoUnderTest = {
  verifier: nativeVerifier,
  hasher: nativeHasher,
  createSigner: nativeSigner,
  isRegistrableKey: nativeIsRegistrableKey,
};

function bytes(hex: string): Uint8Array {
  return must(hexToBytes(hex), "hex constant");
}

function item(algorithm: SignatureAlgorithm, key: string, message: string, signature: string): SignedItem {
  return {
    algorithm,
    publicKey: bytes(key),
    message: utf8ToBytes(message),
    signature: bytes(signature),
  };
}

const ED25519_KEY = "c0290f9cee69949909cc10ab1f2c14fb425b585b3597ee1f22058e9403600708";
/** The same key with a point of order 8 added. */
const MIXED_ORDER_KEY = "b9e23890f29aecf0fdda22185f1a63438e7932a9ecfc8a2b308f1d21010c4fd9";
const SMALL_ORDER_KEY = "c7176a703d4dd84fba3c0b760d10670f2a2053fa2c39ccc64ec7fd7792ac037a";
const ED25519_VALID = item(
  "ed25519",
  ED25519_KEY,
  "a plain message",
  "cb3d6b15f1786add8457b0881128348d6f874d72b758a883a87da583702e9b87" +
    "c4a8b7327b8d509478acc24a7028c0c07835b6abb89857325a6f8ca05897160b",
);
/** Libraries that multiply by the curve's cofactor accept this signature. W-22 requires rejecting it. */
const ED25519_COFACTOR_ONLY = item(
  "ed25519",
  ED25519_KEY,
  "edge 0",
  "0c0a0d5946ff0cc1802c9239114841aeedd165f779b007abbe1e2e975ea6aa85" +
    "ecc6ef8cf1cbee5237e55165ab376607d8026d242e56b66910bd9211705c1002",
);
/** From RFC 6979, A.2.5. It has a high s. */
const P256_VALID = item(
  "p256",
  "0360fed4ba255a9d31c961eb74c6356d68c049b8923b61fa6ce669622e60f29fb6",
  "sample",
  "efd48b2aacb6a8fd1140dd9cd45e81d69d2c877b56aaf991c34d0ea84eaf3716" +
    "f7cb1c942d657c41d436c7a1b6e29f65f3e900dbb9aff4064dc4ab2f843acda8",
);
const OFF_CURVE_P256_KEY = `02${"0".repeat(63)}1`;

function withMessage(original: SignedItem, message: string): SignedItem {
  return { ...original, message: utf8ToBytes(message) };
}

const KNOWN_ANSWERS: readonly (readonly [item: SignedItem, expected: boolean, label: string])[] = [
  [ED25519_VALID, true, "a valid Ed25519 signature"],
  [withMessage(ED25519_VALID, "a plain messagE"), false, "an Ed25519 signature over a different message"],
  [ED25519_COFACTOR_ONLY, false, "an Ed25519 signature that needs the cofactor"],
  [{ ...ED25519_VALID, publicKey: bytes(SMALL_ORDER_KEY) }, false, "an Ed25519 key of small order"],
  [P256_VALID, true, "a valid P-256 signature"],
  [withMessage(P256_VALID, "samplE"), false, "a P-256 signature over a different message"],
  [{ ...P256_VALID, publicKey: bytes(OFF_CURVE_P256_KEY) }, false, "a P-256 key that is not on the curve"],
];

function assertVerifier({ verifier }: CryptoUnderTest): void {
  for (const [signed, expected, label] of KNOWN_ANSWERS) {
    assert(verifier.verify(signed) === expected, `native self-test: wrong verification result for ${label}`);
  }
  const batch = verifier.verifyBatch(KNOWN_ANSWERS.map(([signed]) => signed));
  const expectedBatch = Uint8Array.from(KNOWN_ANSWERS, ([, expected]) => Number(expected));
  assert(equalBytes(batch, expectedBatch), "native self-test: batch and single verification disagree");
}

/** Lengths on both sides of each threshold at which the native hasher switches strategy. */
const HASH_LENGTHS = [0, 1, 32, 55, 56, 63, 64, 65, 200, 4_096] as const;
const LEVEL_PAIRS = [0, 1, 2, 3, 8, 17, 64] as const;
const ABC_DIGEST = "ba7816bf8f01cfea414140de5dae2223b00361a396177a9cb410ff61f20015ad";

function pattern(length: number): Uint8Array {
  return Uint8Array.from({ length }, (_, index) => (index * 31 + length) & 0xff);
}

function assertHasher({ hasher }: CryptoUnderTest): void {
  const abc = bytesToHex(hasher.sha256(utf8ToBytes("abc")));
  assert(abc === ABC_DIGEST, "native self-test: wrong SHA-256 of abc");
  for (const length of HASH_LENGTHS) {
    const input = pattern(length);
    const isEqual = equalBytes(hasher.sha256(input), portableHasher.sha256(input));
    assert(isEqual, `native self-test: wrong SHA-256 of ${length} bytes`);
  }
  for (const pairs of LEVEL_PAIRS) {
    const level = pattern(pairs * 2 * DIGEST_BYTES);
    const isEqual = equalBytes(hasher.sha256Pairs(level), portableHasher.sha256Pairs(level));
    assert(isEqual, `native self-test: wrong digests for a level of ${pairs} pairs`);
  }
}

/** Recorded, because the portable signer would first build its tables, which delays every start. */
const PUBLIC_KEYS_OF_PATTERN = {
  ed25519: "d87008b011bc8e4f854ffd54e29cf3a85f1af5075f6971936bf0ac01f7dd7e2a",
  p256: "03386156c6d7b0c12269be9f7609f99252f2d1d6737116ebd0379c7e7f47cd16de",
};

function assertSigner({ createSigner, verifier }: CryptoUnderTest): void {
  for (const algorithm of SIGNATURE_ALGORITHMS) {
    const secret = secretKeyFromSeed(algorithm, pattern(DIGEST_BYTES));
    const { publicKey, sign } = createSigner(secret);
    const isSameKey = bytesToHex(publicKey) === PUBLIC_KEYS_OF_PATTERN[algorithm];
    assert(isSameKey, `native self-test: wrong public key for ${algorithm}`);
    const message = utf8ToBytes("signed by the self-test");
    const isValid = verifier.verify({ algorithm, publicKey, message, signature: sign(message) });
    assert(isValid, `native self-test: a fresh ${algorithm} signature does not verify`);
  }
}

function assertKeyCheck(crypto: CryptoUnderTest): void {
  for (const hex of [ED25519_KEY, MIXED_ORDER_KEY, SMALL_ORDER_KEY]) {
    const key = bytes(hex);
    const isEqual = crypto.isRegistrableKey("ed25519", key) === (hex === ED25519_KEY);
    assert(isEqual, `native self-test: wrong registration check for key ${hex}`);
  }
  assert(
    crypto.isRegistrableKey("p256", P256_VALID.publicKey),
    "native self-test: a valid P-256 key is not registrable",
  );
  assert(
    !crypto.isRegistrableKey("p256", bytes(OFF_CURVE_P256_KEY)),
    "native self-test: a P-256 key that is not on the curve is registrable",
  );
}

/** W-29: throws if the native code gives a wrong result. Call it at startup, before using native crypto. */
export function assertNativeCrypto(crypto: CryptoUnderTest = NATIVE): void {
  assertVerifier(crypto);
  assertHasher(crypto);
  assertSigner(crypto);
  assertKeyCheck(crypto);
}
