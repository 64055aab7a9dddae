import type { Actors } from "./actors.ts";
import { channelsDomain } from "./channels/domain.ts";
import { contractsDomain } from "./contracts/domain.ts";
import type { Domain } from "./demos/domain.ts";
import { requireDomain } from "./enabled-domains.ts";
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

/** Call this before the first demo, so that none stops halfway. */
export async function requireDemoDomains(actors: Actors, chosen: readonly string[]): Promise<void> {
  for (const { name, demos, demosNeed = [] } of DOMAINS) {
    const demo = chosen.find((it) => Object.hasOwn(demos, it));
    if (demo === undefined) continue;
    for (const domain of [name, ...demosNeed]) await requireDomain(actors, domain, `the demo ${demo}`);
  }
}
