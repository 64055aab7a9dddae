export const PACKAGE = "@touchmark/state";
export * from "./engine/admission.ts";
export { blocks } from "./engine/blocks.ts";
export * from "./engine/choice.ts";
export * from "./engine/codes.ts";
export {
  type AppliedBlock,
  BLOCK_TIMERS_MAX,
  type BlockInput,
  Engine,
  type EngineOptions,
  type SenderAdmission,
} from "./engine/engine.ts";
export * from "./engine/genesis.ts";
export * from "./engine/module.ts";
export * from "./engine/parameters.ts";
export {
  encodeReceipts,
  type Receipt,
  type RefusalRecord,
  receiptSchema,
  receiptsRoot,
} from "./engine/receipt.ts";
export { createRegistry, type Named, type Registry } from "./engine/registry.ts";
export { type Share, split } from "./engine/split.ts";
export * from "./engine/thread.ts";
export * from "./engine/transaction.ts";
export { validatorSet, validators } from "./engine/validators.ts";
export {
  firstUnsupportedVersion,
  SINGLETON_KEY,
  SUPPORTED_VERSION,
  versionAt,
  versions,
} from "./engine/versions.ts";
export * from "./merkle/index.ts";
export { MODULES, type Op, registry } from "./modules/all.ts";
export { certificationViolations } from "./modules/certification/invariants.ts";
export * from "./modules/certification/records.ts";
export { type CertificateReading, readCertificate } from "./modules/certification/standing.ts";
export { claimDigest } from "./modules/designs/claims.ts";
export { designViolations } from "./modules/designs/invariants.ts";
export * from "./modules/designs/records.ts";
export { fabricationViolations } from "./modules/fabrication/invariants.ts";
export { type Job, jobs } from "./modules/fabrication/records.ts";
export { governanceViolations } from "./modules/governance/invariants.ts";
export * from "./modules/governance/records.ts";
export * from "./modules/governance/statements.ts";
export { majorityOf, quorumOf } from "./modules/governance/thresholds.ts";
export { consentDigest } from "./modules/identity/affiliation.ts";
export { identityViolations } from "./modules/identity/invariants.ts";
export { possessionDigest } from "./modules/identity/key-registry.ts";
export { newParticipant } from "./modules/identity/new-participant.ts";
export { servesOfColdKey } from "./modules/identity/own-keys.ts";
export * from "./modules/identity/records.ts";
export { servesOfFirstKey } from "./modules/identity/registration.ts";
export * from "./modules/kits/records.ts";
export * from "./modules/licences/records.ts";
export { materialViolations } from "./modules/materials/invariants.ts";
export * from "./modules/materials/records.ts";
export { offers, orders } from "./modules/orders/records.ts";
export { moneyViolations } from "./modules/payments/invariants.ts";
export * from "./modules/payments/records.ts";
export { NO_REPUTATION } from "./modules/reputation/counters.ts";
export { reputations, type Side } from "./modules/reputation/records.ts";
export { rfqViolations } from "./modules/rfqs/invariants.ts";
export { bids, rfqs } from "./modules/rfqs/records.ts";
export { commitmentOf } from "./modules/rfqs/sealed.ts";
export { bindingDigest } from "./modules/seals/binding.ts";
export { type Answer, answerSchema, countedDigest, hear, type Reading } from "./modules/seals/chip.ts";
export { sealViolations } from "./modules/seals/invariants.ts";
export { challengeOf, type Purpose } from "./modules/seals/proofs.ts";
export { servesOfChip } from "./modules/seals/provision.ts";
export { type Chip, seals } from "./modules/seals/records.ts";
export { unitViolations } from "./modules/units/invariants.ts";
export { type Unit, units } from "./modules/units/records.ts";
export { type Holders, holdersOf } from "./modules/units/unit.ts";
export { copySnapshot, Snapshot, type SnapshotCode } from "./snapshot/export.ts";
export { type ImportCode, SnapshotImport } from "./snapshot/import.ts";
export {
  ENTRY_KEY_BYTES_MAX,
  ENTRY_VALUE_BYTES_MAX,
  SNAPSHOT_CHUNK_BYTES_MAX,
  type SnapshotChunk,
  snapshotChunk,
} from "./snapshot/wire.ts";
export { type Commitment, TreeCommitment } from "./store/commitment.ts";
export {
  KEYSPACE_NUMBERS,
  type Keyspace,
  type KeyspaceName,
  keyspace,
  numberOfKey,
  type StateView,
  storeKey,
} from "./store/keyspace.ts";
export * from "./store/reader.ts";
export { diffStores, headOf, type StateCode, type StateHead, StateStore } from "./store/state-store.ts";
