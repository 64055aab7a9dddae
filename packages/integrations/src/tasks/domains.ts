import { designsDomain } from "./designs/domain.ts";
import { identityDomain } from "./identity/domain.ts";
import { paymentsDomain } from "./payments/domain.ts";
import { productionDomain } from "./production/domain.ts";
import type { Domain } from "./reads.ts";
import { recallsDomain } from "./recalls/domain.ts";

export const DOMAINS_WITH_READS: readonly Domain[] = [
  productionDomain,
  paymentsDomain,
  recallsDomain,
  designsDomain,
  identityDomain,
];
