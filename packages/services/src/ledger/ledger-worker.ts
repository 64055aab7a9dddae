/** The ledger for a node's threads. The suffix `-worker` gives this file a bundle of its own. */
export { nodeLedger as ledger } from "./node-ledger.ts";
