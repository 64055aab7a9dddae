/** The titles of the optional domains' operations. `../domains.ts` cannot list them, because it imports every task. */

import { CHANNEL_TITLES } from "./channels/titles.ts";
import { CONTRACT_TITLES } from "./contracts/titles.ts";
import { FINANCE_TITLES } from "./finance/titles.ts";
import { REMANUFACTURE_TITLES } from "./remanufacture/titles.ts";
import { REWARD_TITLES } from "./rewards/titles.ts";
import { SHOP_TITLES } from "./shop/titles.ts";

export const OPTIONAL_TITLES: Readonly<Record<string, string>> = {
  ...CHANNEL_TITLES,
  ...CONTRACT_TITLES,
  ...FINANCE_TITLES,
  ...REMANUFACTURE_TITLES,
  ...REWARD_TITLES,
  ...SHOP_TITLES,
};
