import { domain } from "../../engine/module.ts";
import { contractsModule } from "./module.ts";
import { contractsManifest } from "./records.ts";
import { contractsParameters } from "./parameters.ts";

export const contractsDomain = domain({
  name: "contracts",
  isOptional: true,
  dependsOn: ["identity", "payments"],
  modules: [contractsModule],
  manifests: [contractsManifest],
  parameters: contractsParameters,
});
