import { domain } from "@touchmark/engine";
import { billsManifest } from "../../records/bills.ts";
import { partsManifest } from "../../records/designs.ts";
import { partsModule } from "./module.ts";

export const partsDomain = domain({
  name: "parts",
  isOptional: false,
  dependsOn: ["designs"],
  modules: [partsModule],
  manifests: [partsManifest, billsManifest],
  parameters: {},
});
