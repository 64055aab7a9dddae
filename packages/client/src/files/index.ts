/** Transfers, encrypts and decrypts files, and reads design models and their metadata. */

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
export {
  type DesignImage,
  type DesignMetadata,
  encodeMetadata,
  METADATA_BYTES_MAX,
  METADATA_IMAGES_MAX,
  METADATA_MEDIA_TYPE,
  parseMetadata,
  UNLISTED_PART_TITLE,
} from "./catalogue/metadata.ts";
export {
  formatOf,
  MODEL_BYTES_MAX,
  MODEL_FORMATS,
  MODEL_READ_SECONDS_MAX,
  type Model,
  type ModelReader,
  measureModel,
  readModel,
  requireMeasured,
} from "./catalogue/read-model.ts";
export {
  characteristicOf,
  dimensionOutside,
  formatRange,
  formatShare,
  PIECES,
  parseMaterial,
  parseShare,
  parseTolerances,
  type Tolerance,
} from "./catalogue/specification.ts";
export { type OpenCascadeFactory, tessellate } from "./catalogue/step.ts";
export {
  type Colour,
  hasThumbnailSize,
  recolourThumbnail,
  renderThumbnail,
  type ThumbnailOptions,
} from "./catalogue/thumbnail.ts";
export { type WaitForCopiesOptions, waitForCopies } from "./copies.ts";
export {
  ageHeaderLimit,
  decryptBytes,
  decryptStream,
  encryptBytes,
  encryptStream,
  loadAge,
} from "./custody/age.ts";
export { type CustodianOutcome, collectShares } from "./custody/collect-shares.ts";
export {
  type EncryptionKeyPair,
  encryptionKeyPairOf,
  identityFromText,
  identityToText,
  newEncryptionKeyPair,
  recipientFromText,
  recipientOfSigningKey,
  recipientToText,
} from "./custody/encryption-keys.ts";
export {
  combineShares,
  decryptOwnerCopy,
  decryptReleasedKey,
  decryptShare,
  defaultThreshold,
  type EncryptedShare,
  encryptOwnerCopy,
  encryptReleasedKey,
  type Release,
  receiveShare,
  respondWith,
  type ShareBinding,
  type ShareOutcome,
  splitKey,
} from "./custody/shares.ts";
export { type DownloadOptions, downloadFile } from "./download.ts";
export {
  blobSource,
  bytesSource,
  digestOfSource,
  type FileInput,
  type FileSource,
  readAllBytes,
} from "./file-source.ts";
export { decryptSerials, encryptSerials } from "./serial-list.ts";
export { memorySpool, type Spool } from "./spool.ts";
export type { StoredFile, TransferOptions } from "./transfer.ts";
export { type UploadOptions, uploadFile } from "./upload.ts";
