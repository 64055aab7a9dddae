/** The titles of the optional domains' operations. `../domains.ts` cannot list them, because it imports every task. */

import { CHANNEL_TITLES } from "./channels/titles.ts";
import { contractFacts } from "./contracts/facts.ts";
import { CONTRACT_TITLES } from "./contracts/titles.ts";
import { advanceFacts } from "./finance/facts.ts";
import { FINANCE_TITLES } from "./finance/titles.ts";
import { coreDepositFacts } from "./remanufacture/facts.ts";
import { REMANUFACTURE_TITLES } from "./remanufacture/titles.ts";
import { REWARD_TITLES } from "./rewards/titles.ts";
import { rateCardFacts } from "./shop/facts.ts";
import { SHOP_TITLES } from "./shop/titles.ts";

export const OPTIONAL_TITLES: Readonly<Record<string, string>> = {
  ...CHANNEL_TITLES,
  ...CONTRACT_TITLES,
  ...FINANCE_TITLES,
  ...REMANUFACTURE_TITLES,
  ...REWARD_TITLES,
  ...SHOP_TITLES,
};

/** Each function returns undefined for a record of another kind. */
export const OPTIONAL_FACTS = [advanceFacts, contractFacts, coreDepositFacts, rateCardFacts];
