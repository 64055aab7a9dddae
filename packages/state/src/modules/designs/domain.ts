import { domain } from "@touchmark/engine";
import { designsManifest } from "../../records/designs.ts";
import { kitsManifest } from "../../records/kits.ts";
import { licencesManifest } from "../../records/licences.ts";
import { kitsModule } from "./kits/module.ts";
import { licencesModule } from "./licences/module.ts";
import { designsModule } from "./module.ts";
import { designsParameters } from "./parameters.ts";

export const designsDomain = domain({
  name: "designs",
  isOptional: false,
  dependsOn: [],
  modules: [designsModule, kitsModule, licencesModule],
  manifests: [designsManifest, kitsManifest, licencesManifest],
  parameters: designsParameters,
});
