/** The titles of the optional domains' operations. `../domains.ts` cannot list them, because it imports every task. */

import { CHANNEL_TITLES } from "../channels/operation-titles.ts";
import { CONTRACT_TITLES } from "../contracts/operation-titles.ts";
import { FINANCE_TITLES } from "../finance/operation-titles.ts";
import { REMANUFACTURE_TITLES } from "../remanufacture/operation-titles.ts";
import { REWARD_TITLES } from "../rewards/operation-titles.ts";
import { SHOP_TITLES } from "../shop/operation-titles.ts";

export const OPTIONAL_TITLES: Readonly<Record<string, string>> = {
  ...CHANNEL_TITLES,
  ...CONTRACT_TITLES,
  ...FINANCE_TITLES,
  ...REMANUFACTURE_TITLES,
  ...REWARD_TITLES,
  ...SHOP_TITLES,
};
