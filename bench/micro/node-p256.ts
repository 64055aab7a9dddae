import { createPrivateKey, type KeyObject } from "node:crypto";
import { p256 } from "@noble/curves/nist.js";

/** The floors' own calls of node:crypto: as few steps as its interface allows, and so with signatures in DER. */
const PUBLIC_KEY_PREFIX = Buffer.from("3039301306072a8648ce3d020106082a8648ce3d030107032200", "hex");

/** Text is read quickest, and quicker by `verify` itself than into a key object. */
export function publicKeyText(compressed: Uint8Array): string {
  // SubjectPublicKeyInfo of RFC 5480: all that stands before the point is the same for every key.
  const info = Buffer.concat([PUBLIC_KEY_PREFIX, compressed]).toString("base64");
  return `-----BEGIN PUBLIC KEY-----\n${info}\n-----END PUBLIC KEY-----`;
}

export function parseSecretKey(scalar: Uint8Array): KeyObject {
  const point = Buffer.from(p256.getPublicKey(scalar, false));
  const [d, x, y] = [Buffer.from(scalar), point.subarray(1, 33), point.subarray(33)].map((part) =>
    part.toString("base64url"),
  );
  return createPrivateKey({
    key: { kty: "EC", crv: "P-256", d: d ?? "", x: x ?? "", y: y ?? "" },
    format: "jwk",
  });
}
