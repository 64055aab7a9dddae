import { domain } from "../../engine/module.ts";
import { partnersManifest } from "../../records/partners.ts";
import { purchasingModule } from "./module.ts";
import { purchasingManifest } from "./records.ts";

export const purchasingDomain = domain({
  name: "purchasing",
  isOptional: false,
  dependsOn: ["files", "identity", "payments", "production"],
  modules: [purchasingModule],
  manifests: [purchasingManifest, partnersManifest],
  parameters: {},
});
