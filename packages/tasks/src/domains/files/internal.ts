export * from "../../shared/files/confidential.ts";
export * from "../../shared/files/documents.ts";
export { discardBytes, liveFile } from "../../shared/files/fetch-file.ts";
export {
  type FileRef,
  mayReadFile,
  meetRestriction,
  readAccessTerms,
} from "../../shared/files/file-access.ts";
export * from "../../shared/files/file-names.ts";
export { hashFile, messageOf } from "../../shared/files/order-documents.ts";
export {
  keepPartnerKeys,
  PARTNER_NAME_BYTES_MAX,
  type Partner,
  PartnerList,
  partnerKeyFor,
} from "../../shared/files/partner-list.ts";
export * from "../../shared/files/store-file.ts";
export { createFile } from "./create-file.ts";
export * from "./file-details.ts";
export * from "./index.ts";
export { fileAccessLog, type LoggedRequest } from "./manage-file.ts";
export * from "./reads.ts";
export { describeRekey, needsRekey, shareKeyAgain } from "./rekey.ts";
