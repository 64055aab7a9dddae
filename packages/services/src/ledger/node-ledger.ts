import type { NodeLedger } from "@touchmark/node/runtime/ledger";
import { manufacturingLedger } from "@touchmark/state";
import { CUSTOM_MODULES } from "./chain-modules.ts";

/** The manufacturing ledger, as a node runs it. It is not a copy, because custom modules change a ledger in place. */
export const nodeLedger: NodeLedger = Object.assign(manufacturingLedger, {
  url: new URL("./ledger-worker.ts", import.meta.url).href,
  customModules: CUSTOM_MODULES,
});
