export {
  type ConfidentialValues,
  readConfidential,
  storeConfidential,
} from "../../shared/files/confidential.ts";
export { KEY_PENDING } from "../../shared/files/direct-key.ts";
export {
  type DocumentInput,
  type DocumentPlan,
  type DocumentResult,
  submitWithDocument,
} from "../../shared/files/documents.ts";
export { type FetchFileInput, type FetchFileResult, fetchFile } from "../../shared/files/fetch-file.ts";
export { type StoreFileInput, type StoreFileResult, storeFile } from "../../shared/files/store-file.ts";
export { createFile } from "./create-file.ts";
export * from "./download.ts";
export * from "./file-challenges.ts";
export type { FileDetails } from "./file-details.ts";
export { grantFile, removeFile, restrictFile, revokeFileGrant, setFileFee } from "./manage-file.ts";
export { showFile, showFileLog } from "./reads.ts";
export { reencryptFile, rekeyFile } from "./rekey.ts";
export * from "./release-key.ts";
