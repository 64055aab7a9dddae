/** Keys, and the verification of what a node returns, for any chain. It runs in browsers. */
export * from "./certificate-verifier.ts";
export * from "./errors.ts";
export * from "./genesis-builder.ts";
export * from "./genesis-format.ts";
export * from "./headers.ts";
export * from "./keys/encryption-keys.ts";
export * from "./keys/index.ts";
export * from "./light-client.ts";
export * from "./responses.ts";
export * from "./saved-file.ts";
export * from "./set-changes.ts";
export * from "./text.ts";
export * from "./trust-point.ts";
export * from "./trusted-set.ts";
export * from "./witnesses.ts";
