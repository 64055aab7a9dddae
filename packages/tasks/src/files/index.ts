export { type ConfidentialValues, readConfidential, storeConfidential } from "./confidential.ts";
export { KEY_PENDING } from "./direct-key.ts";
export {
  type DocumentInput,
  type DocumentPlan,
  type DocumentResult,
  submitWithDocument,
} from "./documents.ts";
export * from "./download.ts";
export { type FetchFileInput, type FetchFileResult, fetchFile } from "./fetch-file.ts";
export * from "./file-challenges.ts";
export type { FileDetails } from "./file-details.ts";
export { grantFile, removeFile, restrictFile, revokeFileGrant, setFileFee } from "./manage-file.ts";
export { showFile, showFileLog } from "./reads.ts";
export { reencryptFile, rekeyFile } from "./rekey.ts";
export * from "./release-key.ts";
export { createFile, type StoreFileInput, type StoreFileResult, storeFile } from "./store-file.ts";
