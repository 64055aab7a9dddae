import { domain } from "@touchmark/engine";
import { partnersManifest } from "../../records/partners.ts";
import { creditsManifest } from "./credit-records.ts";
import { purchasingModule } from "./module.ts";
import { purchasingManifest } from "./records.ts";

export const purchasingDomain = domain({
  name: "purchasing",
  isOptional: false,
  dependsOn: ["designs", "files", "invoices", "production"],
  modules: [purchasingModule],
  manifests: [creditsManifest, partnersManifest, purchasingManifest],
  parameters: {},
});
