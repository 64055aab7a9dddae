import { domain } from "@touchmark/engine";
import { metersManifest } from "../../records/meters.ts";
import { warrantiesManifest } from "../../records/warranties.ts";
import { metersModule } from "./meters/module.ts";
import { serviceParameters } from "./parameters.ts";
import { warrantiesModule } from "./warranties/module.ts";

export const serviceDomain = domain({
  name: "service",
  isOptional: false,
  dependsOn: ["certification", "designs", "units"],
  modules: [metersModule, warrantiesModule],
  manifests: [metersManifest, warrantiesManifest],
  parameters: serviceParameters,
});
