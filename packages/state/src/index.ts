export const PACKAGE = "@touchmark/state";
export * from "./admission.ts";
export { blocks } from "./blocks.ts";
export * from "./choice.ts";
export * from "./codes.ts";
export { type Commitment, TreeCommitment } from "./commitment.ts";
export {
  type AppliedBlock,
  BLOCK_TIMERS_MAX,
  type BlockInput,
  Engine,
  type EngineOptions,
  type SenderAdmission,
} from "./engine.ts";
export * from "./genesis.ts";
export {
  KEYSPACE_NUMBERS,
  type Keyspace,
  type KeyspaceName,
  keyspace,
  numberOfKey,
  type StateView,
  storeKey,
} from "./keyspace.ts";
export * from "./machine.ts";
export { MACHINES, type Op, registry } from "./machines/all.ts";
export { certificationViolations } from "./machines/certification/invariants.ts";
export * from "./machines/certification/records.ts";
export { type CertificateReading, readCertificate } from "./machines/certification/standing.ts";
export { claimDigest } from "./machines/designs/claims.ts";
export { designViolations } from "./machines/designs/invariants.ts";
export * from "./machines/designs/records.ts";
export { fabricationViolations } from "./machines/fabrication/invariants.ts";
export { type Job, jobs } from "./machines/fabrication/records.ts";
export { governanceViolations } from "./machines/governance/invariants.ts";
export * from "./machines/governance/records.ts";
export * from "./machines/governance/statements.ts";
export { majorityOf, quorumOf } from "./machines/governance/thresholds.ts";
export { consentDigest } from "./machines/identity/affiliation.ts";
export { identityViolations } from "./machines/identity/invariants.ts";
export { possessionDigest } from "./machines/identity/key-registry.ts";
export { newParticipant } from "./machines/identity/new-participant.ts";
export { servesOfColdKey } from "./machines/identity/own-keys.ts";
export * from "./machines/identity/records.ts";
export { servesOfFirstKey } from "./machines/identity/registration.ts";
export * from "./machines/kits/records.ts";
export * from "./machines/licences/records.ts";
export { materialViolations } from "./machines/materials/invariants.ts";
export * from "./machines/materials/records.ts";
export { offers, orders } from "./machines/orders/records.ts";
export { moneyViolations } from "./machines/payments/invariants.ts";
export * from "./machines/payments/records.ts";
export { NO_REPUTATION } from "./machines/reputation/counters.ts";
export { reputations, type Side } from "./machines/reputation/records.ts";
export { rfqViolations } from "./machines/rfqs/invariants.ts";
export { bids, rfqs } from "./machines/rfqs/records.ts";
export { commitmentOf } from "./machines/rfqs/sealed.ts";
export { bindingDigest } from "./machines/seals/binding.ts";
export { type Answer, answerSchema, countedDigest, hear, type Reading } from "./machines/seals/chip.ts";
export { sealViolations } from "./machines/seals/invariants.ts";
export { challengeOf, type Purpose } from "./machines/seals/proofs.ts";
export { servesOfChip } from "./machines/seals/provision.ts";
export { type Chip, seals } from "./machines/seals/records.ts";
export { unitViolations } from "./machines/units/invariants.ts";
export { type Unit, units } from "./machines/units/records.ts";
export { type Holders, holdersOf } from "./machines/units/unit.ts";
export * from "./merkle/index.ts";
export * from "./parameters.ts";
export * from "./reader.ts";
export { encodeReceipts, type Receipt, type RefusalRecord, receiptSchema, receiptsRoot } from "./receipt.ts";
export { createRegistry, type Named, type Registry } from "./registry.ts";
export { copySnapshot, Snapshot, type SnapshotCode } from "./snapshot/export.ts";
export { type ImportCode, SnapshotImport } from "./snapshot/import.ts";
export {
  LEAF_KEY_BYTES_MAX,
  LEAF_VALUE_BYTES_MAX,
  SNAPSHOT_CHUNK_BYTES_MAX,
  type SnapshotChunk,
  snapshotChunk,
} from "./snapshot/wire.ts";
export { type Share, split } from "./split.ts";
export { headOf, type StateCode, type StateHead, StateStore, writesBetween } from "./state-store.ts";
export * from "./thread.ts";
export * from "./transaction.ts";
export { validatorSet, validators } from "./validators.ts";
export { ONLY_KEY, PROGRAM_VERSION, unknownVersion, versionAt, versions } from "./versions.ts";
