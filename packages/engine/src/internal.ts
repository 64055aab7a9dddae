/** For the tests of other packages. It is not a stable interface. */
export type { Actor } from "./execution/actor.ts";
export { RunContext } from "./execution/context.ts";
export { BLOCK_TIMER_COST_MAX } from "./execution/engine.ts";
export { FatalError } from "./execution/fault.ts";
export { RING_BLOCKS } from "./execution/limits/block-ring.ts";
export { importGrants, importUsage } from "./execution/limits/import-allowance.ts";
export { type Payer, QuotaUsage } from "./execution/limits/quota.ts";
export { receiptSchema } from "./execution/receipt.ts";
export { RecentTransactions, recentList } from "./execution/recent-transactions.ts";
export type { TimerKey } from "./execution/registry.ts";
export { ReplayMarkers, SEGMENT_MARKERS } from "./execution/replay-markers.ts";
export { runAll } from "./execution/runner.ts";
export { allEntries } from "./execution/state-store.ts";
export {
  EMPTY_PAGE,
  firstKey,
  insertKey,
  type Page,
  type Pages,
  removeKey,
  SORT_KEY_BYTES,
} from "./execution/timers/timer-pages.ts";
export { timerPages, timerQueues } from "./execution/timers/timer-queue.ts";
export type { Member as ValidatorMember } from "./execution/validators.ts";
export {
  admitValidator,
  advanceEpoch,
  assignJoinerSlots,
  JOINER_SLOTS,
  joinersOf,
  markReady,
  maxChangesPerEpoch,
  nextValidatorSet,
  removeValidator,
  suspendedOf,
  suspendsAt,
  suspendValidator,
} from "./execution/validators.ts";
export { versionOfNumber } from "./execution/version-numbers.ts";
export { isWithdrawn } from "./execution/versions.ts";
export { toPrefix } from "./merkle/chunk.ts";
export { bitAt, EMPTY, leafDigest, nodeDigest } from "./merkle/digest.ts";
export { EntryHasher } from "./merkle/entry-hasher.ts";
export { PositionCache } from "./merkle/position-cache.ts";
export { type PathProof, toPath } from "./merkle/proof.ts";
export { governanceModule } from "./modules/governance/module.ts";
export {
  majorityOf,
  memberVote,
  openProposal,
  proposalExecutes,
  tallyOf,
} from "./modules/governance/proposals.ts";
export { DEPOSIT_TERM, evidenceSchema, JOINING_TERM } from "./modules/governance/validators.ts";
export { profileSchema } from "./modules/identity/key-registry.ts";
export { identityModule } from "./modules/identity/module.ts";
export { recoveryStopped, rotateKey, stopRecovery } from "./modules/identity/participant-keys.ts";
export {
  closeParticipant,
  executeRoleGrant,
  executeRoleWithdraw,
  participantReinstated,
  participantSuspended,
  roleGranted,
  roleWithdrawn,
  suspendParticipant,
} from "./modules/identity/participants.ts";
export {
  currencyLicensed,
  currencyResumed,
  licenseCurrency,
  mint,
  resumeCurrency,
} from "./modules/payments/currency.ts";
export { paymentsModule } from "./modules/payments/module.ts";
export { requireHeld } from "./modules/payments/money.ts";
export { post, transfer as transferOperation } from "./modules/payments/transfers.ts";
export { CUSTOM_NUMBERS, type CustomRefusalCode } from "./records/custom.ts";
export { ENGINE_KEYSPACES } from "./records/engine.ts";
export { engineParameters } from "./records/parameter-definitions.ts";
export { type HashSecret, KeyBytes, KeyCache, KeyTable, NO_SECRET } from "./store/key-table.ts";
export { Overlay } from "./store/overlay.ts";
export { UndoLog } from "./store/undo-log.ts";
