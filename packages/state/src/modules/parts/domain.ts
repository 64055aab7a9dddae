import { domain } from "../../engine/module.ts";
import { billsManifest } from "../../records/bills.ts";
import { partsManifest } from "../../records/designs.ts";
import { partsModule } from "./module.ts";

export const partsDomain = domain({
  name: "parts",
  isOptional: false,
  dependsOn: ["designs", "identity", "payments"],
  modules: [partsModule],
  manifests: [partsManifest, billsManifest],
  parameters: {},
});
