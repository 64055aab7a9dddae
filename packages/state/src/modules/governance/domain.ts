import { domain } from "../../engine/module.ts";
import { governanceManifest } from "../../records/governance.ts";
import { governanceModule } from "./module.ts";
import { governanceParameters } from "./parameters.ts";

export const governanceDomain = domain({
  name: "governance",
  isOptional: false,
  dependsOn: ["identity", "payments"],
  modules: [governanceModule],
  manifests: [governanceManifest],
  parameters: governanceParameters,
});
