import { domain } from "../../engine/module.ts";
import { rewardsModule } from "./module.ts";
import { rewardsManifest } from "./records.ts";

export const rewardsDomain = domain({
  name: "rewards",
  isOptional: true,
  presets: ["marketplace"],
  dependsOn: ["identity", "payments"],
  modules: [rewardsModule],
  manifests: [rewardsManifest],
  parameters: {},
});
