import { domain } from "../../engine/module.ts";
import { partsModule } from "./module.ts";
import { partsManifest } from "../../records/designs.ts";
import { billsManifest } from "../../records/bills.ts";

export const partsDomain = domain({
  name: "parts",
  isOptional: false,
  dependsOn: ["designs", "identity"],
  modules: [partsModule],
  manifests: [partsManifest, billsManifest],
  parameters: {},
});
