/** The internals that the invariants and cost measurements of a ledger need. They are not a stable interface. */
export type { Actor } from "../../src/execution/actor.ts";
export { RunContext } from "../../src/execution/context.ts";
export { BLOCK_TIMER_COST_MAX } from "../../src/execution/engine.ts";
export { importUsage } from "../../src/execution/limits/import-allowance.ts";
export { receiptSchema } from "../../src/execution/receipt.ts";
export { RecentTransactions, recentList } from "../../src/execution/recent-transactions.ts";
export type { TimerKey } from "../../src/execution/registry.ts";
export { Runner, runAll } from "../../src/execution/runner.ts";
export { allEntries } from "../../src/execution/state-store.ts";
export {
  JOINER_SLOTS,
  joinersOf,
  type Member as ValidatorMember,
  maxChangesPerEpoch,
  nextValidatorSet,
} from "../../src/execution/validators.ts";
export { isWithdrawn } from "../../src/execution/versions.ts";
export { governanceModule } from "../../src/modules/governance/module.ts";
export { memberVote, openProposal, proposalExecutes } from "../../src/modules/governance/proposals.ts";
export { evidenceSchema } from "../../src/modules/governance/validators.ts";
export { profileSchema } from "../../src/modules/identity/key-registry.ts";
export { identityModule } from "../../src/modules/identity/module.ts";
export { rotateKey } from "../../src/modules/identity/participant-keys.ts";
export { closeParticipant, suspendParticipant } from "../../src/modules/identity/participants.ts";
export { mint } from "../../src/modules/payments/currency.ts";
export { paymentsModule } from "../../src/modules/payments/module.ts";
export { post, transfer as transferOperation } from "../../src/modules/payments/transfers.ts";
export { CUSTOM_NUMBERS, type CustomRefusalCode } from "../../src/records/custom.ts";
export { ENGINE_KEYSPACES } from "../../src/records/engine.ts";
export { engineParameters } from "../../src/records/parameter-definitions.ts";
export { KeyBytes } from "../../src/store/key-table.ts";
export { Overlay } from "../../src/store/overlay.ts";
