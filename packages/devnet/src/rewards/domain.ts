import type { Domain } from "../demos/domain.ts";
import { runRewardsDemo } from "./demo.ts";

export const rewardsDomain: Domain = {
  name: "rewards",
  demos: { rewards: runRewardsDemo },
  demosNeed: ["remanufacture"],
};
