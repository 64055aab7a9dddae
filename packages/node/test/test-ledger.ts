import { testLedger } from "@touchmark/engine/testing";
import type { NodeLedger } from "../src/index.ts";

/** The chain's domains and the test domain. Worker threads import this file. */
export const ledger: NodeLedger = { ...testLedger, url: import.meta.url };
