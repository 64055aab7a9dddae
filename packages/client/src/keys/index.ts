/** Signing keys and the format of key files. */

export {
  decryptKeyFile,
  encryptKeyFile,
  isKeyFileEncrypted,
  isSealedSecret,
  KEY_FILE_BYTES_MAX,
  type KeyFile,
  type KeyFileCrypto,
  parseKeyFile,
  publicKeyOfFile,
  type SealedSecret,
  scryptCostOf,
  sealSecret,
  unsealSecret,
} from "./key-file.ts";
export {
  type AsyncSigner,
  keyFromSeed,
  newKey,
  newLedgerSecret,
  SEED_BYTES,
  signerOf,
  withDecryptionKey,
} from "./keys.ts";
export {
  importWebCryptoKey,
  newWebCryptoKey,
  type WebCryptoKey,
  webCryptoSigner,
} from "./web-crypto-signer.ts";
export { credentialIdSchema, unwrapKey, type WrappedKey, wrapKey, wrappedKeySchema } from "./wrapped-key.ts";
