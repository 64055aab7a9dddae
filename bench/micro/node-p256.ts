import { createPrivateKey, type KeyObject } from "node:crypto";
import { p256 } from "@noble/curves/nist.js";

/** Direct calls of node:crypto for the baselines. They use DER signatures, which need the fewest steps. */
const PUBLIC_KEY_PREFIX = Buffer.from("3039301306072a8648ce3d020106082a8648ce3d030107032200", "hex");

/** Returns the key as PEM. Passing PEM to `verify` is faster than creating a key object first. */
export function publicKeyPem(compressed: Uint8Array): string {
  // RFC 5480 SubjectPublicKeyInfo: the bytes before the point are the same for every key.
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
