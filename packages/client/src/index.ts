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
export { Agent, type AgentOptions } from "./agent/agent.ts";
export type { AgentEvent } from "./agent/context.ts";
export { type AgentPolicy, readPolicy } from "./agent/policy.ts";
export * from "./api-schemas.ts";
export type { TokenNeed, TokenSource } from "./authorizer.ts";
export { backoffMs, type RetryTimer, systemTimer } from "./backoff.ts";
export * from "./bill-schemas.ts";
export * from "./block-proof-schemas.ts";
export type { Point } from "./catalogue/geometry.ts";
export { IMAGE_BYTES_MAX, imageBlob, imageMediaType } from "./catalogue/image.ts";
export { MESH_TRIANGLES_MAX, type Mesh } from "./catalogue/mesh.ts";
export * from "./catalogue/metadata.ts";
export * from "./catalogue/read-model.ts";
export * from "./catalogue/specification.ts";
export * from "./catalogue/thumbnail.ts";
export { requestChannelClosure, voteToCloseChannel } from "./channels/closing.ts";
export { confirmRecovery } from "./channels/confirm-recovery.ts";
export * from "./channels/create.ts";
export * from "./channels/disclose.ts";
export * from "./channels/invitation.ts";
export * from "./channels/join.ts";
export * from "./channels/lookup.ts";
export * from "./channels/members.ts";
export { readPoolClaims } from "./channels/pool-claims.ts";
export * from "./channels/relay-chain.ts";
export {
  anchorInterval,
  planRelay,
  type RelayPlan,
  type RelayProblem,
  type RelayStep,
} from "./channels/relay-plan.ts";
export * from "./channels/relayer.ts";
export {
  type ChannelRequest,
  type ChannelRequestInput,
  requestChannelMembership,
  requireChannelName,
  verifyChannelRequest,
} from "./channels/request.ts";
export * from "./channels/settlement.ts";
export * from "./channels/summary.ts";
export * from "./channels/transfers.ts";
export { ConfigSection } from "./config-file.ts";
export { type CsvColumn, csvColumns } from "./csv/columns.ts";
export { csvLines } from "./csv/writer.ts";
export * from "./custody/age.ts";
export * from "./custody/encryption-keys.ts";
export * from "./custody/shares.ts";
export {
  type DisclosureRequest,
  disclosureProofOf,
  type PreparedDisclosure,
  prepareDisclosure,
} from "./disclosure/evidence.ts";
export type { ExcerptNode } from "./disclosure/excerpts.ts";
export type { DisclosureResult } from "./disclosure/findings.ts";
export {
  DISCLOSURE_EXTRAS,
  type DisclosureExtra,
  disclosureProofToJson,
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
} from "./errors.ts";
export { type FeedOptions, parseCursor, readEvents } from "./events.ts";
export * from "./explorer/block-details.ts";
export * from "./explorer/lookup.ts";
export * from "./explorer/record-details.ts";
export * from "./explorer/transaction-details.ts";
export * from "./explorer-schemas.ts";
export * from "./file-schemas.ts";
export * from "./file-text.ts";
export * from "./genesis-builder.ts";
export * from "./genesis-draft.ts";
export { parseGtin, serialAfter } from "./gtin-text.ts";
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
export * from "./light/later-life.ts";
export {
  LightClient,
  type LightOptions,
  type LightSource,
  type Proven,
  type ReadOptions,
  refreshTrust,
  trustGenesis,
} from "./light/light-client.ts";
export * from "./light/outcomes.ts";
export * from "./light/passport.ts";
export type * from "./light/passport-product.ts";
export * from "./light/passport-proof.ts";
export * from "./light/passport-source.ts";
export { fetchProof, type ProvenEntry, verifyProofFile } from "./light/proof-file.ts";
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
  witnesses,
} from "./light/trust-point.ts";
export * from "./light/trusted-set.ts";
export * from "./light/unit-label.ts";
export * from "./light/usage.ts";
export * from "./light/verified-events.ts";
export { LightApi } from "./light-api.ts";
export * from "./light-schemas.ts";
export * from "./maintenance.ts";
export * from "./measurements.ts";
export * from "./money.ts";
export * from "./operation-text.ts";
export { eachPage, type PageReader } from "./pages.ts";
export { ProofBuilder } from "./proof-builder.ts";
export * from "./recall-reports.ts";
export * from "./record-fields.ts";
export * from "./seals.ts";
export * from "./search.ts";
export * from "./search-schemas.ts";
export * from "./share-schemas.ts";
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
export * from "./submission/submit.ts";
export * from "./submission/submit-once.ts";
export * from "./taps/protocol.ts";
export * from "./taps/submit-tap.ts";
export { findTappedSeal, requestPeerAttestation } from "./taps/verifier-api.ts";
export { durationInWords, exactTimeText, TIME_FORMAT, timeFromText, timeToText } from "./time-text.ts";
export * from "./trade/payouts.ts";
export * from "./trade/terms-file.ts";
export * from "./transaction.ts";
export * from "./transfer/copies.ts";
export * from "./transfer/download.ts";
export * from "./transfer/file-source.ts";
export type { StoredFile, TransferOptions } from "./transfer/transfer.ts";
export * from "./transfer/upload.ts";
export * from "./web/channel-nodes.ts";
export * from "./web/config.ts";
export * from "./web/static-passport.ts";
export * from "./web-crypto-signer.ts";
export * from "./workflows/activation.ts";
export * from "./workflows/advances.ts";
export * from "./workflows/arbitration.ts";
export * from "./workflows/balances.ts";
export * from "./workflows/ballots.ts";
export * from "./workflows/bids.ts";
export * from "./workflows/bills.ts";
export * from "./workflows/certificates.ts";
export { requireOwnRole } from "./workflows/checks.ts";
export * from "./workflows/client.ts";
export * from "./workflows/contract-closing.ts";
export * from "./workflows/contract-page.ts";
export * from "./workflows/contracts.ts";
export * from "./workflows/cores.ts";
export * from "./workflows/credentials.ts";
export * from "./workflows/currencies.ts";
export { describeCustodyImpact } from "./workflows/custodians.ts";
export * from "./workflows/daily-session.ts";
export * from "./workflows/delegations.ts";
export * from "./workflows/design-contests.ts";
export { type DesignOptions, REMIX_BPS_DEFAULT } from "./workflows/design-draft.ts";
export * from "./workflows/design-lookup.ts";
export * from "./workflows/design-metadata.ts";
export * from "./workflows/design-page.ts";
export * from "./workflows/design-publish.ts";
export { mayRemix, type RemixParent, type Royalty } from "./workflows/design-royalties.ts";
export * from "./workflows/designs.ts";
export * from "./workflows/documents.ts";
export { ALREADY_SIGNED, DryRunStop } from "./workflows/dry-run.ts";
export { type FetchFileInput, type FetchFileResult, fetchFile } from "./workflows/fetch-file.ts";
export { type FileRef, fileOwnerOf, mayReadFile } from "./workflows/file-access.ts";
export * from "./workflows/file-challenges.ts";
export * from "./workflows/file-details.ts";
export * from "./workflows/file-names.ts";
export {
  assignLotGtin,
  assignUnitGtins,
  authorizeGtin,
  confirmCompanyPrefix,
  deauthorizeGtin,
  revokeCompanyPrefix,
  unassignLotGtin,
  unassignUnitGtin,
} from "./workflows/gtins.ts";
export * from "./workflows/ids.ts";
export * from "./workflows/inbox-text.ts";
export * from "./workflows/inspections.ts";
export * from "./workflows/invoice-page.ts";
export * from "./workflows/invoices.ts";
export { materialKindsOf } from "./workflows/job-materials.ts";
export * from "./workflows/job-plans.ts";
export * from "./workflows/jobs.ts";
export * from "./workflows/key-requests.ts";
export * from "./workflows/kits.ts";
export { getIfReadable } from "./workflows/ledger-reads.ts";
export * from "./workflows/ledger-storage.ts";
export * from "./workflows/licences.ts";
export * from "./workflows/lots.ts";
export * from "./workflows/machines.ts";
export * from "./workflows/manage-file.ts";
export * from "./workflows/meters.ts";
export * from "./workflows/names.ts";
export * from "./workflows/offers.ts";
export * from "./workflows/order-checks.ts";
export * from "./workflows/order-delivery.ts";
export * from "./workflows/order-disputes.ts";
export { type HashedFile, hashFile, messageOf } from "./workflows/order-documents.ts";
export * from "./workflows/order-page.ts";
export * from "./workflows/order-production.ts";
export * from "./workflows/order-summary.ts";
export {
  type Charge,
  DEFAULT_LATE_INTEREST,
  formatPercent,
  type OrderTerms,
  parsePercent,
  readTerms,
} from "./workflows/order-terms.ts";
export * from "./workflows/orders.ts";
export * from "./workflows/parameters.ts";
export * from "./workflows/parked-timers.ts";
export * from "./workflows/participant-keys.ts";
export * from "./workflows/participants.ts";
export * from "./workflows/payments.ts";
export * from "./workflows/preview.ts";
export * from "./workflows/production-names.ts";
export * from "./workflows/profiles.ts";
export * from "./workflows/programmes.ts";
export * from "./workflows/proposal-text.ts";
export * from "./workflows/proposal-text.ts";
export * from "./workflows/proposals.ts";
export * from "./workflows/recall-remedies.ts";
export * from "./workflows/recalls.ts";
export * from "./workflows/receipt.ts";
export * from "./workflows/receipt.ts";
export * from "./workflows/record-names.ts";
export {
  type RekeyAllResult,
  type RekeyInput,
  type RekeyResult,
  reencryptAllFiles,
  reencryptFile,
  rekeyAllFiles,
  rekeyFile,
} from "./workflows/rekey.ts";
export * from "./workflows/related.ts";
export * from "./workflows/remanufacture.ts";
export * from "./workflows/reward-page.ts";
export * from "./workflows/rewards.ts";
export * from "./workflows/rfq-page.ts";
export * from "./workflows/rfqs.ts";
export {
  type BuildStep,
  isStepKey,
  RUN_REQUEST_KEY,
  type Run,
  type StepOptions,
  storageName,
} from "./workflows/run.ts";
export * from "./workflows/sales.ts";
export * from "./workflows/scopes.ts";
export * from "./workflows/scratch-codes.ts";
export * from "./workflows/seal-scans.ts";
export * from "./workflows/seal-tags.ts";
export * from "./workflows/seals.ts";
export * from "./workflows/servicing.ts";
export * from "./workflows/sessions.ts";
export type { Spool } from "./workflows/spool.ts";
export * from "./workflows/standards.ts";
export { memoryStore, type WorkflowStore } from "./workflows/store.ts";
export * from "./workflows/store-file.ts";
export { caseDocument } from "./workflows/unit-cases.ts";
export * from "./workflows/units.ts";
export * from "./workflows/warranties.ts";
