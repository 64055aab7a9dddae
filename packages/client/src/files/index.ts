/** Transfers, encrypts and decrypts files, and reads design models and their metadata. */

export {
  ENCRYPTION_KEY_BYTES,
  type EncryptionKeyPair,
  encryptionKeyPairOf,
  identityFromText,
  identityToText,
  loadAge,
  newEncryptionKeyPair,
  recipientFromText,
  recipientOfSigningKey,
  recipientToText,
} from "@touchmark/light";
export type { MeasuredModel } from "./catalogue/geometry.ts";
export { IMAGE_BYTES_MAX, imageBlob, imageMediaType } from "./catalogue/image.ts";
export {
  type Dimensions,
  type Geometry,
  inMillimetres,
  LENGTH_UNITS,
  type LengthUnit,
  likelyUnit,
  type ModelMeasurements,
} from "./catalogue/measurements.ts";
export type { Mesh, Point } from "./catalogue/mesh.ts";
export * from "./catalogue/metadata.ts";
export * from "./catalogue/process.ts";
export * from "./catalogue/read-model.ts";
export * from "./catalogue/specification.ts";
export { type OpenCascadeFactory, tessellate } from "./catalogue/step.ts";
export * from "./catalogue/thumbnail.ts";
export type { Sheet, SheetRow } from "./catalogue/xlsx.ts";
export { type WaitForCopiesOptions, waitForCopies } from "./copies.ts";
export * from "./custody/age.ts";
export { type CustodianOutcome, collectShares } from "./custody/collect-shares.ts";
export * from "./custody/shares.ts";
export { type DownloadOptions, downloadFile } from "./download.ts";
export * from "./file-source.ts";
export { decryptSerials, encryptSerials } from "./serial-list.ts";
export { memorySpool, type Spool } from "./spool.ts";
export type { StoredFile, TransferOptions } from "./transfer.ts";
export { type UploadOptions, uploadFile } from "./upload.ts";
export { readWorkbook } from "./workbook.ts";
