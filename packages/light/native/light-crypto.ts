import { nativeHasher, nativeIsRegistrableKey, nativeVerifier } from "@touchmark/core/native";
import type { LightCrypto } from "@touchmark/light";

/** For light clients in Node. Every proven read verifies a quorum of signatures, which is slow in JavaScript. */
export const NATIVE_CRYPTO = {
  hasher: nativeHasher,
  verifier: nativeVerifier,
  isRegistrableKey: nativeIsRegistrableKey,
} as const satisfies LightCrypto;
