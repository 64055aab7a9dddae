import { domain } from "@touchmark/engine";
import { remanufactureManifest } from "../../records/remanufacture.ts";
import { remanufactureModule } from "./module.ts";
import { remanufactureParameters } from "./parameters.ts";

export const remanufactureDomain = domain({
  name: "remanufacture",
  isOptional: true,
  dependsOn: ["designs", "production", "service", "units"],
  modules: [remanufactureModule],
  manifests: [remanufactureManifest],
  parameters: remanufactureParameters,
});
