import { runChainFinanceDemo } from "./chain-finance.ts";
import { runChannelDemo } from "./channel.ts";
import type { Demo } from "./demo.ts";
import { runFactoryDemo } from "./factory.ts";
import { runFleetDemo } from "./fleet.ts";
import { runPaymentsDemo } from "./payments.ts";
import { runPowerByTheHourDemo } from "./power-by-the-hour.ts";
import { runRecallDemo } from "./recall.ts";
import { runRemanufactureDemo } from "./remanufacture.ts";
import { runRewardsDemo } from "./rewards.ts";
import { runSeriesDemo } from "./series.ts";
import { runShopDemo } from "./shop.ts";

/** The demos that `devnet --demo NAME` runs. Each throws `mismatchError` if a result is wrong. */
export const DEMOS: Readonly<Record<string, (demo: Demo) => Promise<void>>> = {
  payments: runPaymentsDemo,
  shop: runShopDemo,
  "chain-finance": runChainFinanceDemo,
  rewards: runRewardsDemo,
  fleet: runFleetDemo,
  "power-by-the-hour": runPowerByTheHourDemo,
  factory: runFactoryDemo,
  remanufacture: runRemanufactureDemo,
  recall: runRecallDemo,
  series: runSeriesDemo,
  channel: runChannelDemo,
};
