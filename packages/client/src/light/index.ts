/** The light client: reads state, digital threads, passports and disclosures, and verifies their proofs. */

export {
  type Checkpoint,
  certificateVerifier,
  followSetChanges,
  HEAD_KEY,
  jsonTrustStore,
  type LightCrypto,
  type LightOptions,
  type LightSource,
  memoryTrustStore,
  PORTABLE_CRYPTO,
  type Proven,
  type ReadOptions,
  TrustedSet,
  type TrustPoint,
  type TrustState,
  type TrustStorage,
  type TrustStore,
  trustGenesis,
  trustPoint,
  trustState,
  verifyHeaders,
  WITNESSES_MAX,
  type Witnesses,
  type WitnessSource,
  withSharedStore,
  witnesses,
} from "@touchmark/light";
export { ignoreDigestMismatch, readAttachment } from "./attachments.ts";
export {
  type Authenticity,
  type AuthenticityCode,
  type AuthenticityOptions,
  type AuthenticityReason,
  type AuthenticityResult,
  type AuthenticitySubject,
  type ChipChallenge,
  describeFurtherSeal,
  describeUnitProblem,
  isOnlyUnavailable,
  isOnlyUnpaid,
  isOnlyUnsealed,
  isTap,
  isUnavailableError,
  type NodeFailure,
  type PassportSubject,
  type ProvenReader,
  parsePassportSubject,
  parseSubject,
  subjectToText,
  verifyAuthenticity,
} from "./authenticity.ts";
export { readAnchoredSet } from "./channel-checkpoint.ts";
export * from "./delivery.ts";
export * from "./digital-thread.ts";
export * from "./disclosure/evidence.ts";
export type { ExcerptNode } from "./disclosure/excerpts.ts";
export type { DisclosureResult } from "./disclosure/findings.ts";
export {
  DISCLOSURE_EXTRAS,
  type DisclosureExtra,
  disclosureProofToJson,
  EVIDENCE_BYTES_MAX,
  type Evidence,
  evidenceToJson,
  parseDisclosureProof,
} from "./disclosure/formats.ts";
export { isDisclosureProof, parseDisclosureId } from "./disclosure/recognition.ts";
export { type DisclosureReport, type ReportRow, type ReportSection, reportOf } from "./disclosure/report.ts";
export {
  readDisclosure,
  type VerifiedDisclosure,
  verifyDisclosureProof,
  withCurrentStatus,
} from "./disclosure/verification.ts";
export { endorse, isEndorsed } from "./endorsement.ts";
export * from "./gtins.ts";
export * from "./later-life.ts";
export { LightClient, refreshTrust } from "./light-client.ts";
export * from "./outcomes.ts";
export { isPrivatePerson, PRIVATE_CUSTOMER, provenName } from "./participant-names.ts";
export * from "./passport.ts";
export type {
  PassportCertificate,
  PassportDesign,
  PassportEvent,
  PassportInspection,
  PassportMachine,
  PassportMaterial,
  PassportParty,
  PassportRecall,
  PassportSeal,
  PassportService,
  PassportUsage,
  Product,
  RelatedUnit,
} from "./passport-product.ts";
export { exportPassport, openPassportProof, PassportProof } from "./passport-proof.ts";
export { NodePassportSource, type PassportApi, type PassportSource } from "./passport-source.ts";
export { type BatchSubject, batchSubjectIn, ORIGIN_TEXT, tokenInGs1Data } from "./pieces.ts";
export * from "./process-comparison.ts";
export { ProofBuilder } from "./proof-builder.ts";
export { fetchProof, openProofFile, type ProvenEntry, verifyProofFile } from "./proof-file.ts";
export { digestOfEvent, valueOfEvent } from "./proven-event.ts";
export { isUnrepaired, type OpenRecall, openRecallsOn, type UnitRecall } from "./recalls.ts";
export * from "./static-passport.ts";
export { readUnitLinks, unlessRestricted } from "./unit-access.ts";
export * from "./unit-label.ts";
export {
  FAULT_TEXT,
  type MeterPoint,
  type MeterStatus,
  meterHistory,
  meterStatuses,
  readUsage,
  type Usage,
} from "./usage.ts";
export { readVerifiedEvents, type VerifiedFeedOptions } from "./verified-events.ts";
export { WEB_CONFIG_PATH, type WebConfig, webConfig } from "./web-config.ts";
