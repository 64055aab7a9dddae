/** The ledger's test helpers that the validators of the cost record use. */
export { count, countLedgerWork, onCall, workOf } from "../../packages/state/test/costs/work-counts.ts";
export { genesisBodyOf, genesisBytesOf, VALIDATORS } from "../../packages/state/test/support/genesis.ts";
export { keyOf, signerOf } from "../../packages/state/test/support/parties.ts";
