import { domain } from "../../engine/module.ts";
import { remanufactureManifest } from "../../records/remanufacture.ts";
import { remanufactureModule } from "./module.ts";
import { remanufactureParameters } from "./parameters.ts";

export const remanufactureDomain = domain({
  name: "remanufacture",
  isOptional: true,
  dependsOn: ["designs", "identity", "payments", "production", "service", "units"],
  modules: [remanufactureModule],
  manifests: [remanufactureManifest],
  parameters: remanufactureParameters,
});
