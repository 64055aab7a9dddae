/** The rules of the chain: the engine's accounts, money and votes, and our domain. */
import { CHAIN_DOMAINS, createLedger, type OpOf } from "@touchmark/engine";
import type { NodeLedger } from "@touchmark/node";
import { namesDomain } from "./names.ts";

const DOMAINS = [...CHAIN_DOMAINS, namesDomain] as const;

export type Op = OpOf<typeof DOMAINS>;

/** Each thread of a node imports this file from `url`, so the export must be named `ledger`. */
export const ledger: NodeLedger = { ...createLedger(DOMAINS), url: import.meta.url };
