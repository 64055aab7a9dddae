import { CHAIN_DOMAINS, createLedger } from "@touchmark/engine";
import type { NodeLedger } from "../../src/runtime/ledger.ts";

/** Only identity, payments and governance. */
export default { ...createLedger(CHAIN_DOMAINS), url: import.meta.url } satisfies NodeLedger;
