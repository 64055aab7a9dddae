import {
  bytesToKey,
  must,
  portableHasher,
  portableSigner,
  type SignatureAlgorithm,
  type Signer,
  secretKeyFromSeed,
  utf8ToBytes,
} from "@touchmark/core";
import { nativeSigner } from "@touchmark/core/native";
import { genesisBodyOf } from "../support/genesis.ts";

/**
 * Deterministic test signers, derived from names as in the other tests, and indexed by name and by public
 * key.
 */
const byName = new Map<string, Signer>();
const byKey = new Map<string, Signer>();

export function signerOf(name: string): Signer {
  const known = byName.get(name);
  if (known !== undefined) return known;
  const seed = portableHasher.sha256(utf8ToBytes(`key of ${name}`));
  const signer = nativeSigner(secretKeyFromSeed("ed25519", seed));
  byName.set(name, signer);
  byKey.set(bytesToKey(signer.publicKey), signer);
  return signer;
}

/** The signer of a named chip. */
export function chipSignerOf(name: string, algorithm: SignatureAlgorithm): Signer {
  const full = `${algorithm} chip ${name}`;
  const known = byName.get(full);
  if (known !== undefined) return known;
  const seed = portableHasher.sha256(utf8ToBytes(`key of ${full}`));
  const secret = secretKeyFromSeed(algorithm, seed);
  // OpenSSL randomises P-256 signatures, and a walk must be deterministic.
  const signer = algorithm === "p256" ? portableSigner(secret) : nativeSigner(secret);
  byName.set(full, signer);
  byKey.set(bytesToKey(signer.publicKey), signer);
  return signer;
}

// Index the genesis keys, which walks do not generate.
for (const { name } of genesisBodyOf().participants) {
  signerOf(must(name, "a name"));
  signerOf(`validator of ${name}`);
}

/** The signer for a public key that was created by this module. */
export function signerOfKey(key: Uint8Array): Signer {
  return must(byKey.get(bytesToKey(key)), "a signer for this key");
}
