import { domain } from "../../engine/module.ts";
import { metersManifest } from "../../records/meters.ts";
import { warrantiesManifest } from "../../records/warranties.ts";
import { metersModule } from "./meters/module.ts";
import { serviceParameters } from "./parameters.ts";
import { warrantiesModule } from "./warranties/module.ts";

export const serviceDomain = domain({
  name: "service",
  isOptional: false,
  dependsOn: ["certification", "designs", "identity", "payments", "units"],
  modules: [metersModule, warrantiesModule],
  manifests: [metersManifest, warrantiesManifest],
  parameters: serviceParameters,
});
