import { domain } from "@touchmark/engine";
import { gtinsManifest } from "../../records/gtins.ts";
import { sealsManifest } from "../../records/seals.ts";
import { unitsManifest } from "../../records/units.ts";
import { gtinsModule } from "./gtins/module.ts";
import { unitsModule } from "./module.ts";
import { unitsParameters } from "./parameters.ts";
import { sealsModule } from "./seals/module.ts";

export const unitsDomain = domain({
  name: "units",
  isOptional: false,
  dependsOn: ["certification", "trade"],
  modules: [unitsModule, sealsModule, gtinsModule],
  manifests: [unitsManifest, sealsManifest, gtinsManifest],
  parameters: unitsParameters,
});
