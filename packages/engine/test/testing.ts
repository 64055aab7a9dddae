/** `@touchmark/engine/testing`: runs any ledger in memory. It works with every test runner. */

export * from "./invariants/identity.ts";
export * from "./invariants/payments.ts";
export * from "./invariants/reader.ts";
export * from "./modules/governance/support.ts";
export { type Account, accountOf, plantAccount } from "./support/accounts.ts";
export * from "./support/certificates.ts";
export * from "./support/chain.ts";
export { DecodedStore } from "./support/decoded-store.ts";
export * from "./support/genesis.ts";
export * from "./support/internals.ts";
export * from "./support/merkle-chain.ts";
export { outage, withOutages } from "./support/outage.ts";
export { digestOf, keyOf, signerOf } from "./support/parties.ts";
export { TEST_RIGHTS } from "./support/rights.ts";
export { SumCommitment } from "./support/sum-commitment.ts";
export * from "./support/test-domain.ts";
export { plantUpgrade } from "./support/upgrades.ts";
