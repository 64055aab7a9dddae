export const PACKAGE = "@touchmark/state";
export * from "./engine/admission.ts";
export { blocks } from "./engine/block-ring.ts";
export * from "./engine/codes.ts";
export * from "./engine/digital-thread.ts";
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
export {
  encodeReceipts,
  type Receipt,
  type RefusalRecord,
  receiptSchema,
  receiptsRoot,
} from "./engine/receipt.ts";
export { createRegistry, type Named, type Registry } from "./engine/registry.ts";
export { type Share, split } from "./engine/split.ts";
export { diffStores, headOf, type StateCode, type StateHead, StateStore } from "./engine/state-store.ts";
export * from "./engine/transaction.ts";
export { validatorSet, validators } from "./engine/validators.ts";
export { firstUnsupportedVersion, SUPPORTED_VERSION, versionAt, versions } from "./engine/versions.ts";
export * from "./merkle/index.ts";
export { MODULES, type Op, registry } from "./modules/all.ts";
export { certificationViolations } from "./modules/certification/invariants.ts";
export * from "./modules/certification/records.ts";
export { type CertificateStatus, certificateStatus } from "./modules/certification/standing.ts";
export { claimDigest } from "./modules/designs/claims.ts";
export { designViolations } from "./modules/designs/invariants.ts";
export * from "./modules/designs/records.ts";
export { fabricationViolations } from "./modules/fabrication/invariants.ts";
export { type Job, jobs } from "./modules/fabrication/records.ts";
export * from "./modules/governance/consensus-messages.ts";
export { governanceViolations } from "./modules/governance/invariants.ts";
export { majorityOf, quorumOf } from "./modules/governance/proposals.ts";
export * from "./modules/governance/records.ts";
export { identityViolations } from "./modules/identity/invariants.ts";
export { firstKeyBinding, possessionDigest, recoveryKeyBinding } from "./modules/identity/key-registry.ts";
export { consentDigest } from "./modules/identity/participants.ts";
export * from "./modules/identity/records.ts";
export { newParticipant } from "./modules/identity/records.ts";
export * from "./modules/kits/records.ts";
export * from "./modules/licences/records.ts";
export { materialViolations } from "./modules/materials/invariants.ts";
export * from "./modules/materials/records.ts";
export { offers, orders } from "./modules/orders/records.ts";
export { moneyViolations } from "./modules/payments/invariants.ts";
export * from "./modules/payments/records.ts";
export { NO_REPUTATION } from "./modules/reputation/counters.ts";
export { reputations, type Side } from "./modules/reputation/records.ts";
export { bidCommitment } from "./modules/rfqs/bids.ts";
export { rfqViolations } from "./modules/rfqs/invariants.ts";
export { bids, rfqs } from "./modules/rfqs/records.ts";
export {
  type ChipReading,
  type ChipResponse,
  chipResponseSchema,
  counterDigest,
  verifyChipResponse,
} from "./modules/seals/chip.ts";
export { sealViolations } from "./modules/seals/invariants.ts";
export { bindingDigest, deviceAttestationContext } from "./modules/seals/lifecycle.ts";
export { challengeDigest, type ProofPurpose } from "./modules/seals/proofs.ts";
export { type Chip, seals } from "./modules/seals/records.ts";
export { unitViolations } from "./modules/units/invariants.ts";
export { type Holders, holdersOf } from "./modules/units/lifecycle.ts";
export { type Unit, units } from "./modules/units/records.ts";
export * from "./records/choice.ts";
export * from "./records/parameters.ts";
export {
  ENTRY_KEY_BYTES_MAX,
  ENTRY_VALUE_BYTES_MAX,
  SNAPSHOT_CHUNK_BYTES_MAX,
  type SnapshotChunk,
  snapshotChunk,
} from "./snapshot/chunker.ts";
export { copySnapshot, Snapshot, type SnapshotCode } from "./snapshot/export.ts";
export { type ImportCode, SnapshotImport } from "./snapshot/import.ts";
export { type Commitment, TreeCommitment } from "./store/commitment.ts";
export {
  KEYSPACE_NUMBERS,
  type Keyspace,
  type KeyspaceName,
  keyspace,
  numberOfKey,
  SINGLETON_KEY,
  type StateView,
  storeKey,
} from "./store/keyspace.ts";
export * from "./store/store.ts";
