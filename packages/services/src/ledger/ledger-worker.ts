// The suffix `-worker` gives this file a bundle of its own.

/** @public A node's threads import this by its URL. */
export { nodeLedger as ledger } from "./node-ledger.ts";
