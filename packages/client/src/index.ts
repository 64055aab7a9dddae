/** The Touchmark SDK, for Node and browsers. */

export {
  Amount,
  addNanos,
  binary,
  boolean,
  bytesToHex,
  bytesToKey,
  closestMatch,
  DAY,
  type Digest,
  DURATION_FORMAT,
  Duration,
  digestSchema,
  durationFromText,
  durationToText,
  encode,
  equalBytes,
  fromBech32m,
  fromJson,
  Height,
  HOUR,
  hexToBytes,
  type Id,
  type IdKind,
  idFromText,
  idSchema,
  idToText,
  integer,
  isRejection,
  type Json,
  list,
  MILLISECOND,
  MINUTE,
  Nanos,
  optional,
  portableHasher,
  Quantity,
  type Schema,
  SECOND,
  type SecretKey,
  type Shape,
  type Signer,
  type Txid,
  text,
  toDigest,
  toId,
  toJson,
  toTxid,
  tuple,
  utf8Length,
  type ValueOf,
  variant,
} from "@touchmark/core";
export {
  type AccessReason,
  type Action,
  type Advance,
  type ArbiterDraw,
  type ArbitrationCase,
  type Attachment,
  accountUsage,
  accreditations,
  advances,
  amountDue,
  attachments,
  audits,
  type Bid,
  BPS,
  balances,
  bids,
  type CertificateSubject,
  type Channel,
  type ChannelAnchor,
  type ChannelPayouts,
  type Characteristic,
  CONDITION_CODE_BYTES_MAX,
  CONDITION_TEXT_BYTES_MAX,
  CONTRACT_PERIODS_MAX,
  type Contract,
  type ContractTerms,
  type CoreCharge,
  type CoreDeposit,
  CUSTOM_MODULES_MAX,
  type CustomModuleEntry,
  certificates,
  chainCertificate,
  chainSpace,
  channelIdOf,
  channelJoinDigest,
  channelLink,
  channelPools,
  channels,
  companyPrefixes,
  contentDigestOf,
  contractStatements,
  contracts,
  coreDeposits,
  credentials,
  creditRecords,
  currencies,
  type Disclosure,
  type DisclosureSubject,
  derived,
  designOffers,
  designs,
  designVersions,
  disclosureSubject,
  disclosures,
  type Eligibility,
  ENTITIES,
  type Entity,
  encryptionKeys,
  escrowTotal,
  FILE_BYTES_MAX,
  FILE_CHARGE_BYTES_MIN,
  type FileCustody,
  type FileRecord,
  type FileRequest,
  type FileSubject,
  fileCustody,
  fileDigests,
  fileGrantees,
  fileGrants,
  fileOwner,
  fileRequests,
  files,
  finalDeadline,
  firstRequests,
  GS1_TEXT_LENGTH_MAX,
  genesisDigest,
  genesisSchema,
  gtinCheckDigit,
  gtinLots,
  gtinUnits,
  holds,
  type Invoice,
  invoices,
  isCompanyPrefix,
  isCurrencyCode,
  isCustomNumber,
  isGs1Text,
  isGtinValid,
  isListed,
  isTraceEvent,
  JOB_UNITS_MAX,
  type Job,
  jobs,
  type KeyShare,
  type Kit,
  keys,
  kits,
  type LedgerSecret,
  type Licence,
  type ListedEntity,
  type Lot,
  type LotGtin,
  ledgerSecretFromText,
  ledgerSecretToText,
  licences,
  lotGtins,
  lots,
  MACHINE_CONDITIONS_MAX,
  MANIFESTS,
  type Machine,
  type MachineCondition,
  METER_TOTAL_MAX,
  METERS,
  type Meter,
  type MeterValues,
  machineConditions,
  machines,
  makerShare,
  memberAccounts,
  meterTotals,
  normalizeGtin,
  OFFICES,
  type Offer,
  OPS_MAX,
  type Op,
  ORDER_PROPOSAL_STATUSES,
  ORDER_UNITS_MAX,
  type Order,
  type OrderOutcome,
  offers,
  orderOutcomes,
  orders,
  orderTotal,
  PARAMETER_NAMES,
  PARTY_DOCUMENTS_MAX,
  type ParameterName,
  type Participant,
  type PlannedMeter,
  type Preview,
  type Programme,
  type Proposal,
  type PublicUnit,
  parameterOf,
  participants,
  programmes,
  proposals,
  publicJobs,
  publicLots,
  publicMachines,
  publicSeals,
  publicUnits,
  quorumOf,
  RECALL_UNITS_MAX,
  REWARD_ACTIVITIES,
  type Recall,
  type RecallSource,
  type Receivable,
  type RemanufactureTerms,
  type Reward,
  type RewardActivity,
  type RewardClaim,
  type RewardWork,
  type Rfq,
  ROLES,
  type Role,
  type Ruling,
  recallFunds,
  recalls,
  receivables,
  registrationOf,
  registry,
  remanufactureQuotaAt,
  rewardClaims,
  rewards,
  rfqs,
  SERVICE_WORK,
  type Service,
  type ServicePlan,
  type ServiceWork,
  SINGLETON_KEY,
  STORAGE_LIMIT_MIB_MAX,
  SUPPORTED_VERSION,
  scratchCodes,
  seals,
  sealUids,
  serviceAuthorisations,
  servicePlans,
  sessions,
  standards,
  stateProof,
  storageUsage,
  storeKey,
  type Terms,
  TRADING_ROLES,
  type TraceEvent,
  type Unit,
  type UnitGtin,
  unhonouredWarranties,
  unitGtins,
  unitSerials,
  units,
  VERSION_MAX,
  type Version,
  validators,
  type WarrantyClaim,
  warrantyClaims,
} from "@touchmark/state";
export * from "./api-schemas.ts";
export type { TokenNeed, TokenSource } from "./authorizer.ts";
export { BusyRetries, backoffMs, type RetryTimer, systemTimer } from "./backoff.ts";
export * from "./bill-schemas.ts";
export * from "./block-proof-schemas.ts";
export type { Point } from "./catalogue/geometry.ts";
export { IMAGE_BYTES_MAX, imageBlob, imageMediaType } from "./catalogue/image.ts";
export { MESH_TRIANGLES_MAX, type Mesh } from "./catalogue/mesh.ts";
export * from "./catalogue/metadata.ts";
export * from "./catalogue/read-model.ts";
export * from "./catalogue/specification.ts";
export * from "./catalogue/thumbnail.ts";
export { ConfigSection } from "./config-file.ts";
export { type CsvColumn, csvColumns } from "./csv/columns.ts";
export { csvLines } from "./csv/writer.ts";
export * from "./custody/age.ts";
export { type CustodianOutcome, collectShares } from "./custody/collect-shares.ts";
export * from "./custody/encryption-keys.ts";
export * from "./custody/shares.ts";
export {
  type DisclosureRequest,
  disclosureProofOf,
  type PreparedDisclosure,
  prepareDisclosure,
  revealedRecalls,
} from "./disclosure/evidence.ts";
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
export * from "./disclosure/report.ts";
export {
  readDisclosure,
  type VerifiedDisclosure,
  verifyDisclosureProof,
  withCurrentStatus,
} from "./disclosure/verification.ts";
export {
  ApiError,
  ClientError,
  type ClientErrorCode,
  InputError,
  ignoreDenial,
  inputErrorFrom,
  isTrustError,
  type Suggestion,
} from "./errors.ts";
export { type FeedOptions, parseCursor, readEvents } from "./events.ts";
export * from "./explorer-schemas.ts";
export * from "./file-schemas.ts";
export * from "./file-text.ts";
export * from "./genesis-builder.ts";
export * from "./genesis-draft.ts";
export {
  parseGtin,
  parseGtinReference,
  requireGs1Text,
  requirePrefixFormat,
  serialAfter,
} from "./gtin-text.ts";
export {
  Api,
  type ApiOptions,
  type Credentials,
  type Fetch,
  type ListingOptions,
  type Wait,
} from "./http.ts";
export * from "./inbox.ts";
export * from "./key-file.ts";
export { type AsyncSigner, keyFromSeed, newKey, newLedgerSecret, SEED_BYTES, signerOf } from "./keys.ts";
export * from "./light/attachments.ts";
export * from "./light/authenticity.ts";
export { certificateVerifier } from "./light/certificate-verifier.ts";
export { readAnchoredSet } from "./light/channel-checkpoint.ts";
export * from "./light/digital-thread.ts";
export {
  findCompanyPrefix,
  findLotByGtin,
  findUnitByGtin,
  type GtinSource,
  lotGtin,
  unitGtin,
} from "./light/gtins.ts";
export { verifyHeaders } from "./light/headers.ts";
export * from "./light/later-life.ts";
export {
  HEAD_KEY,
  LightClient,
  type LightOptions,
  type LightSource,
  PORTABLE_CRYPTO,
  type Proven,
  type ReadOptions,
  refreshTrust,
  trustGenesis,
} from "./light/light-client.ts";
export * from "./light/outcomes.ts";
export { provenName } from "./light/participant-names.ts";
export * from "./light/passport.ts";
export type * from "./light/passport-product.ts";
export * from "./light/passport-proof.ts";
export * from "./light/passport-source.ts";
export { fetchProof, type ProvenEntry, verifyProofFile } from "./light/proof-file.ts";
export { digestOfEvent, valueOfEvent } from "./light/proven-event.ts";
export { isUnrepaired, type UnitRecall } from "./light/recalls.ts";
export * from "./light/right-of-use.ts";
export {
  type Checkpoint,
  jsonTrustStore,
  memoryTrustStore,
  type TrustPoint,
  type TrustState,
  type TrustStorage,
  type TrustStore,
  trustPoint,
  trustState,
  WITNESSES_MAX,
  type Witnesses,
  withSharedStore,
  witnesses,
} from "./light/trust-point.ts";
export * from "./light/trusted-set.ts";
export * from "./light/unit-label.ts";
export * from "./light/usage.ts";
export * from "./light/verified-events.ts";
export { type CallOptions, LightApi } from "./light-api.ts";
export * from "./light-schemas.ts";
export * from "./maintenance.ts";
export * from "./measurements.ts";
export * from "./money.ts";
export * from "./next-steps.ts";
export * from "./operation-text.ts";
export { eachPage, type PageReader } from "./pages.ts";
export { formatParameter, parseParameter } from "./parameter-text.ts";
export { ProofBuilder } from "./proof-builder.ts";
export * from "./recall-reports.ts";
export * from "./record-fields.ts";
export * from "./seals.ts";
export * from "./search.ts";
export * from "./search-schemas.ts";
export * from "./share-schemas.ts";
export { shortId, shortIdText } from "./short-id.ts";
export * from "./sign-in.ts";
export * from "./software-chip.ts";
export { SseError, SseParser } from "./sse.ts";
export {
  describeEntry,
  type EntryDescription,
  parseEntryKey,
  projectionKeyOf,
  shapeOfEntry,
} from "./state-entries.ts";
export * from "./statement.ts";
export * from "./submission/failure.ts";
export { RUN_REQUEST_KEY, type WorkflowStore } from "./submission/run-store.ts";
export * from "./submission/submit.ts";
export * from "./submission/submit-once.ts";
export * from "./taps/protocol.ts";
export { findTappedSeal, requestAttestation, requestPeerAttestation } from "./taps/verifier-api.ts";
export { durationInWords, exactTimeText, TIME_FORMAT, timeFromText, timeToText } from "./time-text.ts";
export * from "./transaction.ts";
export * from "./transfer/copies.ts";
export * from "./transfer/download.ts";
export * from "./transfer/file-source.ts";
export type { Spool } from "./transfer/spool.ts";
export { memorySpool } from "./transfer/spool.ts";
export type { StoredFile, TransferOptions } from "./transfer/transfer.ts";
export * from "./transfer/upload.ts";
export * from "./web/config.ts";
export * from "./web/static-passport.ts";
export * from "./web-crypto-signer.ts";
export * from "./digital-link.ts";
