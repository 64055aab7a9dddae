import { must, Prng } from "@touchmark/core";
import { rawSodium } from "./micro/raw-sodium.ts";
import { drawSignedItems } from "./micro/signed.ts";

/** The baseline for signature verification: sequential, with a different key each time. */
const ITEMS = 256;
const SIGNATURE_MS = 200;
const [NANOS_PER_SECOND, MICROS_PER_SECOND] = [1e9, 1e6];

const items = drawSignedItems(new Prng(1), "ed25519", { items: ITEMS, keys: ITEMS });

export function cpuSeconds(): number {
  const { user, system } = process.cpuUsage();
  return (user + system) / MICROS_PER_SECOND;
}

/** Returns the number of signatures verified. */
export function verifyFor(ms: number): number {
  const startedAt = performance.now();
  let count = 0;
  for (; performance.now() - startedAt < ms; count++) {
    const { publicKey, message, signature } = must(items[count % ITEMS], "an item");
    must(
      rawSodium.crypto_sign_verify_detached(signature, message, publicKey) || undefined,
      "a valid signature",
    );
  }
  return count;
}

/** The CPU time of one verification, which other load on the host does not affect. */
export function signatureNanos(): number {
  const before = cpuSeconds();
  const count = verifyFor(SIGNATURE_MS);
  return ((cpuSeconds() - before) * NANOS_PER_SECOND) / count;
}
