import { CHAIN_DOMAINS, createLedger } from "@touchmark/engine";
import type { NodeLedger } from "../../src/index.ts";

/** Only identity, payments and governance. */
export const ledger: NodeLedger = { ...createLedger(CHAIN_DOMAINS), url: import.meta.url };
