import { channelsDomain } from "./channels/domain.ts";
import { contractsDomain } from "./contracts/domain.ts";
import type { Domain } from "./demos/domain.ts";
import { financeDomain } from "./finance/domain.ts";
import { paymentsDomain } from "./payments/domain.ts";
import { productionDomain } from "./production/domain.ts";
import { recallsDomain } from "./recalls/domain.ts";
import { remanufactureDomain } from "./remanufacture/domain.ts";
import { rewardsDomain } from "./rewards/domain.ts";
import { serviceDomain } from "./service/domain.ts";
import { shopDomain } from "./shop/domain.ts";
import { tradeDomain } from "./trade/domain.ts";

export const DOMAINS: readonly Domain[] = [
  paymentsDomain,
  shopDomain,
  financeDomain,
  rewardsDomain,
  serviceDomain,
  contractsDomain,
  tradeDomain,
  remanufactureDomain,
  recallsDomain,
  productionDomain,
  channelsDomain,
];

/** The demos that `devnet --demo NAME` runs. */
export const DEMOS: Domain["demos"] = Object.fromEntries(DOMAINS.flatMap((it) => Object.entries(it.demos)));
