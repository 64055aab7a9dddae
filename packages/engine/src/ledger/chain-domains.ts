import { governanceDomain } from "../modules/governance/domain.ts";
import { identityDomain } from "../modules/identity/domain.ts";
import { paymentsDomain } from "../modules/payments/domain.ts";
import type { OpOf } from "./ledger.ts";

/** The domains that the engine itself depends on. Every ledger has them. */
export const CHAIN_DOMAINS = [identityDomain, governanceDomain, paymentsDomain] as const;

export type ChainOp = OpOf<typeof CHAIN_DOMAINS>;
