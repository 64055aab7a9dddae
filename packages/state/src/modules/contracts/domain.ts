import { domain } from "@touchmark/engine";
import { contractsModule } from "./module.ts";
import { contractsParameters } from "./parameters.ts";
import { contractsManifest } from "./records.ts";

export const contractsDomain = domain({
  name: "contracts",
  isOptional: true,
  dependsOn: [],
  modules: [contractsModule],
  manifests: [contractsManifest],
  parameters: contractsParameters,
});
