/** The Node-only part: key files, HSMs, durable files and native cryptography. */
export * from "./admin-socket-path.ts";
export { passphraseIdentity, passphraseRecipient } from "./age-passphrase.ts";
export * from "./durable-files.ts";
export * from "./encryption-key-file.ts";
export {
  createDirectory,
  createJsonFile,
  errnoOf,
  type KeyFileCode,
  KeyFileError,
  syncParentDirectory,
} from "./files.ts";
export { type HsmKeyOrigin, probeSigner } from "./hsm-key.ts";
export * from "./key-file.ts";
export * from "./light-crypto.ts";
export * from "./tls-files.ts";
