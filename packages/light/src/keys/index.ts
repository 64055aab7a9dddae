export * from "./key-file.ts";
export * from "./keys.ts";
export * from "./web-crypto-signer.ts";
export * from "./wrapped-key.ts";
