/** The ledger for a node's threads. The suffix `-worker` gives this file a bundle of its own. */
export { nodeLedger as default } from "./node-ledger.ts";
