/** Native implementations of core's crypto interfaces, for Node. Browsers use the portable ones. */
export { chaChaDecrypt, chaChaEncrypt } from "./aead.ts";
export { nativeHasher } from "./hasher.ts";
export { assertNativeCrypto, type CryptoUnderTest } from "./self-test.ts";
export { nativeSigner } from "./signer.ts";
export { nativeIsRegistrableKey, nativeVerifier, nodeEd25519Verifier } from "./verifier.ts";
export { x25519KeyPair, x25519SharedKey } from "./x25519.ts";
