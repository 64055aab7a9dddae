import { domain } from "../../engine/module.ts";
import { contractsModule } from "./module.ts";
import { contractsParameters } from "./parameters.ts";
import { contractsManifest } from "./records.ts";

export const contractsDomain = domain({
  name: "contracts",
  isOptional: true,
  dependsOn: ["identity", "payments"],
  modules: [contractsModule],
  manifests: [contractsManifest],
  parameters: contractsParameters,
});
