import { createHash } from "node:crypto";
import type { SignatureVerifier, SignedItem } from "@touchmark/core";
import * as edwards from "./edwards.ts";
import * as weierstrass from "./weierstrass.ts";

/**
 * An independent implementation of W-20 to W-25 (docs/spec/chain/wire.md) on bigints. Each flag enables a
 * deviation found in published libraries, to show that the suite detects it.
 */
export interface Deviations {
  readonly reducesS?: true;
  readonly acceptsSmallOrderKeys?: true;
  readonly acceptsSmallOrderR?: true;
  readonly acceptsNonCanonicalKeys?: true;
  readonly comparesPointsNotBytes?: true;
  readonly multipliesByCofactor?: true;
  readonly reducesP256Scalars?: true;
  readonly refusesHighS?: true;
  readonly throwsOnLength?: true;
}

const { TORSION } = edwards;

/** Remembers a result. The suite verifies each item many times, and bigints are slow. */
function oncePerItem<T>(): (item: SignedItem, compute: () => T) => T {
  const results = new WeakMap<SignedItem, T>();
  return (item, compute) => {
    const result = results.get(item) ?? compute();
    results.set(item, result);
    return result;
  };
}

const ed25519Point = oncePerItem<edwards.EdwardsPoint>();
const decodedPoints = oncePerItem<readonly (edwards.EdwardsPoint | undefined)[]>();
const p256Point = oncePerItem<weierstrass.WeierstrassPoint>();

function sha512(...parts: readonly Uint8Array[]): Uint8Array {
  const hash = createHash("sha512");
  for (const part of parts) hash.update(part);
  return hash.digest();
}

export function ed25519Challenge(r: Uint8Array, publicKey: Uint8Array, message: Uint8Array): bigint {
  return edwards.bytesToLittle(sha512(r, publicKey, message)) % edwards.ORDER;
}

function isEqual(a: Uint8Array, b: Uint8Array): boolean {
  return Buffer.compare(a, b) === 0;
}

function isSmallOrder(point: edwards.EdwardsPoint): boolean {
  return TORSION.some((torsion) => edwards.isSame(point, torsion));
}

function checkKey(key: edwards.EdwardsPoint, encoding: Uint8Array, deviations: Deviations): boolean {
  const isCanonical = isEqual(encoding, edwards.encode(key));
  if (!isCanonical && deviations.acceptsNonCanonicalKeys !== true) return false;
  // A verifier with this deviation detects small-order keys with a list of canonical encodings.
  const isListed = isSmallOrder(key) && (isCanonical || deviations.acceptsNonCanonicalKeys !== true);
  return !isListed || deviations.acceptsSmallOrderKeys === true;
}

function checkR(
  computed: edwards.EdwardsPoint,
  claimed: edwards.EdwardsPoint,
  encoding: Uint8Array,
  deviations: Deviations,
): boolean {
  if (isSmallOrder(claimed) && deviations.acceptsSmallOrderR !== true) return false;
  if (deviations.multipliesByCofactor === true) {
    return isSmallOrder(edwards.add(computed, edwards.negate(claimed)));
  }
  if (deviations.comparesPointsNotBytes === true) return edwards.isSame(computed, claimed);
  return isEqual(encoding, edwards.encode(computed));
}

function verifyEd25519(item: SignedItem, deviations: Deviations): boolean {
  const { publicKey, message, signature } = item;
  if (publicKey.length !== 32 || signature.length !== 64) return false;
  const encodedR = signature.subarray(0, 32);
  const [key, r] = decodedPoints(item, () => [edwards.decode(publicKey), edwards.decode(encodedR)]);
  const s = edwards.bytesToLittle(signature.subarray(32));
  if (key === undefined || r === undefined || !checkKey(key, publicKey, deviations)) return false;
  if (s >= edwards.ORDER && deviations.reducesS !== true) return false;
  const challenge = ed25519Challenge(encodedR, publicKey, message);
  const computed = ed25519Point(item, () =>
    edwards.multiplyBoth(s % edwards.ORDER, edwards.BASE, challenge, edwards.negate(key)),
  );
  return checkR(computed, r, encodedR, deviations);
}

function readP256Key(publicKey: Uint8Array): weierstrass.WeierstrassPoint | undefined {
  if (publicKey.length !== 33 || (publicKey[0] !== 2 && publicKey[0] !== 3)) return undefined;
  const x = weierstrass.bytesToBig(publicKey.subarray(1));
  return x < weierstrass.FIELD ? weierstrass.liftX(x, publicKey[0] === 3) : undefined;
}

export function p256MessageScalar(message: Uint8Array): bigint {
  return weierstrass.bytesToBig(createHash("sha256").update(message).digest());
}

function verifyP256(item: SignedItem, deviations: Deviations): boolean {
  const { ORDER } = weierstrass;
  const key = readP256Key(item.publicKey);
  if (key === undefined || item.signature.length !== 64) return false;
  const isLax = deviations.reducesP256Scalars === true;
  const read = (bytes: Uint8Array) => {
    const value = weierstrass.bytesToBig(bytes);
    return isLax ? value % ORDER : value;
  };
  const r = read(item.signature.subarray(0, 32));
  const s = read(item.signature.subarray(32));
  if (r < 1n || r >= ORDER || s < 1n || s >= ORDER) return false;
  if (deviations.refusesHighS === true && 2n * s > ORDER) return false;
  const w = edwards.inverse(s, ORDER);
  const point = p256Point(item, () =>
    weierstrass.add(
      weierstrass.multiply(p256MessageScalar(item.message) * w, weierstrass.BASE),
      weierstrass.multiply(r * w, key),
    ),
  );
  return point.z !== 0n && weierstrass.toAffine(point).x % ORDER === r;
}

export function createOracle(deviations: Deviations = {}): SignatureVerifier {
  const result = oncePerItem<boolean>();
  const verify = (item: SignedItem): boolean => {
    if (deviations.throwsOnLength === true && item.signature.length !== 64) throw new Error("bad length");
    return result(item, () => (item.algorithm === "ed25519" ? verifyEd25519 : verifyP256)(item, deviations));
  };
  return { verify, verifyBatch: (items) => Uint8Array.from(items, (item) => Number(verify(item))) };
}
