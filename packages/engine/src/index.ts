export { payerOf, resolveActor, resolveOwnActor, resolveReader } from "./execution/actor.ts";
export * from "./execution/admission.ts";
export * from "./execution/certificates.ts";
export * from "./execution/chain-format.ts";
export * from "./execution/channel-genesis.ts";
export {
  distinctIds,
  fromNow,
  includesId,
  isSameId,
  requireActing,
  requireDistinct,
  requireDomain,
  requireWithin,
  withoutId,
} from "./execution/checks.ts";
export { addToCounter } from "./execution/counter.ts";
export {
  type CustomModule,
  customModule,
  findIncompatibility,
  isCustomModule,
} from "./execution/custom-module.ts";
export {
  type AppliedBlock,
  BLOCK_TIMERS_MAX,
  type BlockInput,
  Engine,
  type EngineOptions,
  type SenderAdmission,
} from "./execution/engine.ts";
export * from "./execution/genesis.ts";
export { type Hook, hook } from "./execution/hooks.ts";
export * from "./execution/ledger-header.ts";
export { blocks } from "./execution/limits/block-ring.ts";
export * from "./execution/limits/budgets.ts";
export { type ConsensusSettings, genesisSettingsOf } from "./execution/limits/consensus-settings.ts";
export { reserveShareOf, reserveShareOfBody } from "./execution/limits/essential-operations.ts";
export {
  type GoodsEffect,
  type GoodsReport,
  type GoodsReports,
  goodsHook,
} from "./execution/limits/goods-effects.ts";
export { importAllowanceOf, refundedBytes } from "./execution/limits/import-allowance.ts";
export { parameterNamesAt } from "./execution/limits/parameter-versions.ts";
export { chargeAcceptedWork, companyBudgetOf } from "./execution/limits/queued-work.ts";
export * from "./execution/module.ts";
export { indexName, nameKey } from "./execution/participant-names.ts";
export { type Preview, type PreviewRequest, previewOperations } from "./execution/preview.ts";
export {
  EVENTS_MAX,
  portableCode,
  type Receipt,
  type ReceiptHeader,
  type ReceiptStatus,
  type RefusalRecord,
  type StoredSchemas,
  storedSchemas,
} from "./execution/receipt.ts";
export * from "./execution/receipt-digest.ts";
export { recent } from "./execution/recent-transactions.ts";
export { catchRefusal, check, Refusal, refuse } from "./execution/refusal.ts";
export { createRegistry, type Ledger, type Named, type Registry, schemaOf } from "./execution/registry.ts";
export * from "./execution/salt.ts";
export {
  laterSecretDigest,
  type SecretHolder,
  saltSourceAt,
  secretRotations,
  wasSecretUsed,
} from "./execution/secret-rotation.ts";
export { bpsOf, type Share, split } from "./execution/split.ts";
export { hasOutrightGrant, requestedOperations, staffRecord, useGrants } from "./execution/staff.ts";
export {
  diffStores,
  FLUSHES_PER_TREE_SAVE,
  headOf,
  headWrite,
  type OpenOptions,
  type PinnedState,
  readSavedTree,
  readUsableTree,
  type StateCode,
  type StateHead,
  StateStore,
  savedTreeWrite,
} from "./execution/state-store.ts";
export {
  type BusinessTime,
  businessTime,
  pausedUpTo,
  pauses,
  postponeUntil,
  withoutPauses,
} from "./execution/timers/outages.ts";
export { type ParkedTimer, parkedTimers, parking, parkingOf } from "./execution/timers/parked-timers.ts";
export { deadlinesToMove } from "./execution/timers/timer-queue.ts";
export * from "./execution/transaction.ts";
export {
  quorumOf,
  readMembers,
  readValidatorSet,
  recoveryCount,
  validatorSet,
  validators,
} from "./execution/validators.ts";
export {
  type BlockTiming,
  INITIAL_VERSIONS,
  isSameUpgrade,
  readyNeeded,
  requiredVersion,
  type ScheduledUpgrade,
  SUPPORTED_VERSION,
  scheduledUpgrade,
  type Upgrade,
  VERSION_MAX,
  type Versions,
  versions,
  versionsIn,
  versionsOf,
  withdrawn,
} from "./execution/versions.ts";
export * from "./ledger/chain-domains.ts";
export { declarationLine, ledgerDeclarations } from "./ledger/declarations.ts";
export { initialStateOf } from "./ledger/initial-state.ts";
export * from "./ledger/ledger.ts";
export * from "./ledger/optional-domains.ts";
export { type BuildListener, buildTree } from "./merkle/build.ts";
export { CHANGES_MAX, ChangeList } from "./merkle/changes.ts";
export {
  CHUNK_LEAVES_MAX,
  type Chunk,
  type ChunkCode,
  type ChunkProof,
  ChunkSequence,
  chunkEnd,
  chunkProof,
  type ProvenChunk,
  shareBefore,
  verifyChunk,
} from "./merkle/chunk.ts";
export {
  blindedKeyHashOf,
  EMPTY_ROOT,
  KEYSPACE_NUMBER_BYTES,
  type KeyHash,
  keyHashOf,
  type Leaf,
  type StateRoot,
  stateRootSchema,
  toKeyHash,
  toStateRoot,
  toValueHash,
  type ValueHash,
  valueHashOf,
} from "./merkle/digest.ts";
export { entrySalt, positionOf } from "./merkle/entry-hasher.ts";
export * from "./merkle/ledger-secret.ts";
export * from "./merkle/list-tree.ts";
export * from "./merkle/mountain-range.ts";
export type { PageStore, Paging } from "./merkle/page-store.ts";
export {
  type Claim,
  type ProofCode,
  type ProvenClaim,
  type StateProof,
  stateProof,
  verifyProof,
} from "./merkle/proof.ts";
export { StateTree } from "./merkle/tree.ts";
export { addArbiter } from "./modules/governance/arbiters.ts";
export * from "./modules/governance/consensus-messages.ts";
export { dropFollowers } from "./modules/governance/followers.ts";
export { newOperatorDigest } from "./modules/governance/operators.ts";
export { currentValidators, votersOf, votesNeeded } from "./modules/governance/proposals.ts";
export { upgradeOf, WAIVED_NOTICE_MIN } from "./modules/governance/upgrades.ts";
export { admitKey, executeValidatorRemove } from "./modules/governance/validators.ts";
export { canArbitrate, dismissalOf, dismissalReason } from "./modules/identity/arbiters.ts";
export { CREDENTIAL_ISSUER_ROLES } from "./modules/identity/credentials.ts";
export {
  addCustomerStorage,
  chargeCustomerStorage,
  recordPayingCustomer,
} from "./modules/identity/customer-limits.ts";
export { recoveryCodeDigest } from "./modules/identity/customer-recovery.ts";
export {
  addDependent,
  changeUsage,
  closeObject,
  ESSENTIAL_OBJECTS,
  isImpartial,
  isIndependent,
  openObject,
  removeDependent,
  requireCustomer,
  requireImpartial,
  requireIndependent,
  requireNotClosed,
  requireOwnKey,
  requireRole,
  requireVerified,
} from "./modules/identity/guards.ts";
export {
  type Applicant,
  addKey,
  claimKey,
  firstKeyBinding,
  firstRecoveryKey,
  possessionDigest,
  proofSchema,
  recoveryKeyBinding,
} from "./modules/identity/key-registry.ts";
export {
  confirmSuspension,
  consentDigest,
  endSuspension,
  participantRegistered,
  TRADING_ROLES,
} from "./modules/identity/participants.ts";
export { proveEntry, verifyEntryProof } from "./modules/payments/balance-proofs.ts";
export { currencyPaused, pauseCurrency } from "./modules/payments/currency.ts";
export {
  MONEY_EVENTS,
  pay,
  payFromEscrow,
  refundEscrow,
  refundHold,
  takeEscrow,
} from "./modules/payments/escrow.ts";
export {
  addAmounts,
  addToHold,
  balanceOf,
  changeSupply,
  credit,
  creditHold,
  DEBIT_CODES,
  debit,
  fundAccount,
  HOLDING_CODES,
  holdFor,
  moneyFields,
  moveHold,
  multiplyAmount,
  passOnHold,
  payCommitment,
  payeeOrFund,
  postHold,
  releaseHold,
  takeHold,
  transfer,
} from "./modules/payments/money.ts";
export { holdReleased, transferred } from "./modules/payments/transfers.ts";
export * from "./records/catalog.ts";
export * from "./records/channel-link.ts";
export {
  CUSTOM_EVENT_BYTES_MAX,
  CUSTOM_MODULES_MAX,
  type CustomModuleEntry,
  codesOf,
  customModuleEntry,
  isCustomNumber,
  routeOf,
  withModule,
} from "./records/custom.ts";
export { domainListSchema, enabledDomains } from "./records/enabled-domains.ts";
export { VALIDATORS_MAX } from "./records/engine.ts";
export * from "./records/fields.ts";
export * from "./records/governance.ts";
export { governanceParameters } from "./records/governance-parameters.ts";
export * from "./records/identity.ts";
export { identityParameters } from "./records/identity-parameters.ts";
export * from "./records/manifest.ts";
export {
  count,
  type DurationParameter,
  duration,
  type LimitName,
  type NumberParameter,
  type Parameter,
  parameterValueSchema,
  STORAGE_LIMIT_MIB_MAX,
  type StoredParameter,
  waitingPeriod,
} from "./records/parameter-definitions.ts";
export * from "./records/parameters.ts";
export * from "./records/payments.ts";
export { paymentsParameters } from "./records/payments-parameters.ts";
export * from "./records/staff.ts";
export { Snapshot } from "./snapshot/export.ts";
export {
  ENTRY_KEY_BYTES_MAX,
  ENTRY_VALUE_BYTES_MAX,
  SNAPSHOT_CHUNK_BYTES_MAX,
  type SnapshotChunk,
  snapshotChunk,
} from "./snapshot/format.ts";
export { type ImportCode, SnapshotImport } from "./snapshot/import.ts";
export { type Commitment, TreeCommitment } from "./store/commitment.ts";
export {
  type Audience,
  decodeStored,
  decodeStoreKey,
  type Entry,
  type Keyspace,
  keyOf,
  keyspace,
  type Member,
  numberOfKey,
  type Parties,
  projectedKey,
  SINGLETON_KEY,
  SINGLETON_SCHEMA,
  type StateView,
  storeKey,
  storeKeyPrefix,
  type Visibility,
  withProjection,
} from "./store/keyspace.ts";
export { type Rights, staffAccess } from "./store/rights.ts";
export {
  APPOINTABLE_ROLES,
  AUDIT_AREAS,
  AUDIT_READS,
  type AuditArea,
  type RoleRights,
  STAFF_READS,
  STAFF_ROLES,
  type StaffArea,
  type StaffRole,
} from "./store/staff-roles.ts";
export * from "./store/store.ts";
export {
  allows,
  allowsListing,
  audienceOf,
  canRead,
  either,
  isAmong,
  keyParties,
  listAudienceOf,
  membersAnd,
  named,
  readersOf,
  recordParties,
} from "./store/visibility.ts";
