import type { LightCrypto } from "@touchmark/client/light";
import { nativeHasher, nativeIsRegistrableKey, nativeVerifier } from "@touchmark/core/native";

/** For light clients in Node. Every proven read verifies a quorum of signatures, which is slow in JavaScript. */
export const NATIVE_CRYPTO = {
  hasher: nativeHasher,
  verifier: nativeVerifier,
  isRegistrableKey: nativeIsRegistrableKey,
} as const satisfies LightCrypto;
