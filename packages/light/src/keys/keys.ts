import { ed25519 } from "@noble/curves/ed25519.js";
import {
  portableHasher,
  portableSigner,
  type SecretKey,
  type Signer,
  secretKeyFromSeed,
  utf8ToBytes,
} from "@touchmark/core";
import { LEDGER_SECRET_BYTES, type LedgerSecret, toLedgerSecret } from "@touchmark/engine";

/** N-82: client keys are Ed25519 (L-2). To keep a key elsewhere, such as in hardware, implement `AsyncSigner`. */
export const SEED_BYTES = 32;

/** A key that may sign asynchronously, such as one in WebCrypto. Every `Signer` is one. */
export interface AsyncSigner<Signature = Uint8Array | Promise<Uint8Array>> extends Omit<Signer, "sign"> {
  sign(message: Uint8Array): Signature;
  /** N-199: the X25519 secret that opens what was encrypted to this key. */
  decryptionKey?(): Uint8Array;
}

export function keyFromSeed(seed: Uint8Array): SecretKey {
  return secretKeyFromSeed("ed25519", seed);
}

/** Its public key is on the ledger, so a code must withstand an offline search. */
export const RECOVERY_CODE_BYTES = 16;

/** I-6, I-28: the key that a recovery code stands for. Case, spaces and hyphens do not matter. */
export function keyFromRecoveryCode(code: string): SecretKey {
  const digits = code.toLowerCase().replaceAll(/[\s-]/g, "");
  return keyFromSeed(portableHasher.sha256(utf8ToBytes(digits)));
}

/** Generates a random key. */
export function newKey(): SecretKey {
  return keyFromSeed(crypto.getRandomValues(new Uint8Array(SEED_BYTES)));
}

export function signerOf(secret: SecretKey): AsyncSigner<Uint8Array> {
  return withDecryptionKey(portableSigner(secret), secret);
}

export function withDecryptionKey(signer: Signer, secret: SecretKey): AsyncSigner<Uint8Array> {
  return { ...signer, decryptionKey: () => ed25519.utils.toMontgomerySecret(secret.bytes) };
}

/** L-30: generates the ledger secret of a new chain. */
export function newLedgerSecret(): LedgerSecret {
  return toLedgerSecret(crypto.getRandomValues(new Uint8Array(LEDGER_SECRET_BYTES)));
}
