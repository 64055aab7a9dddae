export * from "./confidential.ts";
export { KEY_PENDING } from "./direct-key.ts";
export * from "./documents.ts";
export { downloadFile } from "./download.ts";
export { type FetchFileInput, type FetchFileResult, fetchFile } from "./fetch-file.ts";
export { type FileRef, fileOwnerOf, mayReadFile } from "./file-access.ts";
export * from "./file-challenges.ts";
export * from "./file-details.ts";
export * from "./file-names.ts";
export {
  fileAccessLog,
  fileGrantsOf,
  grantFile,
  type LoggedRequest,
  removeFile,
  restrictFile,
  revokeFileGrant,
  setFileFee,
} from "./manage-file.ts";
export { type HashedFile, hashFile, messageOf } from "./order-documents.ts";
export * from "./reads.ts";
export { reencryptFile, rekeyFile } from "./rekey.ts";
export { releaseFileKey } from "./release-key.ts";
export * from "./store-file.ts";
