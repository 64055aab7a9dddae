/** Signing keys and the format of key files. */

export * from "./key-file.ts";
export * from "./keys.ts";
export * from "./web-crypto-signer.ts";
export { credentialIdSchema, unwrapKey, type WrappedKey, wrapKey, wrappedKeySchema } from "./wrapped-key.ts";
