import { hash } from "node:crypto";
import { DIGEST_BYTES, type Hasher, must, toDigest } from "@touchmark/core";
import { sha256Pairs } from "./pairs.ts";
import { sodium } from "./sodium.ts";

/**
 * libsodium is quicker to call, and OpenSSL is quicker for each byte, having the processor's own instructions: from the
 * second block of SHA-256 on it is ahead.
 */
const SODIUM_BYTES_MAX = 55;

/**
 * V8 keeps arrays of up to 64 bytes in its own heap, and moves one out (200 ns) when native code first
 * asks for its address. Copying to and from arrays that live outside already costs a tenth of that.
 */
const IN_HEAP_BYTES_MAX = 64;
const INPUT = Buffer.alloc(IN_HEAP_BYTES_MAX);
const INPUT_OF_LENGTH: readonly Uint8Array[] = Array.from({ length: IN_HEAP_BYTES_MAX + 1 }, (_, length) =>
  INPUT.subarray(0, length),
);
const OUTPUT = Buffer.alloc(DIGEST_BYTES);

function nativeAddress(bytes: Uint8Array): Uint8Array {
  if (bytes.length > IN_HEAP_BYTES_MAX) return bytes;
  INPUT.set(bytes);
  return must(INPUT_OF_LENGTH[bytes.length], "a view of this length");
}

/** As text, a character for each byte: a Buffer would be memory outside the heap, which costs more than the digest. */
function opensslInto(digest: Uint8Array, bytes: Uint8Array): void {
  const text = hash("sha256", bytes, "binary");
  for (let i = 0; i < DIGEST_BYTES; i++) digest[i] = text.charCodeAt(i);
}

function sodiumInto(digest: Uint8Array, bytes: Uint8Array): void {
  sodium.crypto_hash_sha256(OUTPUT, bytes);
  digest.set(OUTPUT);
}

export const nativeHasher: Hasher = {
  sha256(bytes) {
    const digest = new Uint8Array(DIGEST_BYTES);
    if (bytes.length > SODIUM_BYTES_MAX) opensslInto(digest, nativeAddress(bytes));
    else sodiumInto(digest, nativeAddress(bytes));
    return toDigest(digest);
  },
  sha256Pairs,
};
