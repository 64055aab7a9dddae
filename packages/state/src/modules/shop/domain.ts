import { domain } from "@touchmark/engine";
import { rateCardsModule } from "./module.ts";
import { shopParameters } from "./parameters.ts";
import { rateCardsManifest } from "./records.ts";
import { reviewsModule } from "./reviews/module.ts";
import { reviewsManifest } from "./reviews/records.ts";

export const shopDomain = domain({
  name: "shop",
  isOptional: true,
  presets: ["marketplace"],
  dependsOn: ["designs", "files", "trade"],
  modules: [rateCardsModule, reviewsModule],
  manifests: [rateCardsManifest, reviewsManifest],
  parameters: shopParameters,
});
