import { domain } from "@touchmark/engine";
import { rewardsModule } from "./module.ts";
import { rewardsManifest } from "./records.ts";

export const rewardsDomain = domain({
  name: "rewards",
  isOptional: true,
  presets: ["marketplace"],
  dependsOn: [],
  modules: [rewardsModule],
  manifests: [rewardsManifest],
  parameters: {},
});
