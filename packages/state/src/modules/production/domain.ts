import { domain } from "@touchmark/engine";
import { deviationsManifest } from "../../records/deviations.ts";
import { fabricationManifest } from "../../records/fabrication.ts";
import { machinesManifest } from "../../records/machines.ts";
import { materialsManifest } from "../../records/materials.ts";
import { fabricationModule } from "./fabrication/module.ts";
import { machinesModule } from "./machines/module.ts";
import { materialsModule } from "./materials/module.ts";
import { productionParameters } from "./parameters.ts";

export const productionDomain = domain({
  name: "production",
  isOptional: false,
  dependsOn: ["certification", "designs", "trade"],
  modules: [machinesModule, materialsModule, fabricationModule],
  manifests: [machinesManifest, materialsManifest, fabricationManifest, deviationsManifest],
  parameters: productionParameters,
});
