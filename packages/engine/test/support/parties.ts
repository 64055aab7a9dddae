import { type Digest, type Signer, secretKeyFromSeed, utf8ToBytes } from "@touchmark/core";
import { nativeHasher, nativeSigner } from "@touchmark/core/native";

/** Deterministic keys and digests, derived from names. */
const signers = new Map<string, Signer>();

export function signerOf(name: string): Signer {
  const cached = signers.get(name);
  if (cached !== undefined) return cached;
  const signer = nativeSigner(secretKeyFromSeed("ed25519", digestOf(`key of ${name}`)));
  signers.set(name, signer);
  return signer;
}

export function keyOf(name: string): Uint8Array {
  return signerOf(name).publicKey;
}

export function digestOf(text: string): Digest {
  return nativeHasher.sha256(utf8ToBytes(text));
}
