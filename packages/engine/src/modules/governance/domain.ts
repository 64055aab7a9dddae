import { domain } from "../../execution/module.ts";
import { governanceManifest } from "../../records/governance.ts";
import { governanceParameters } from "../../records/governance-parameters.ts";
import { governanceModule } from "./module.ts";

export const governanceDomain = domain({
  name: "governance",
  isOptional: false,
  dependsOn: ["identity", "payments"],
  modules: [governanceModule],
  manifests: [governanceManifest],
  parameters: governanceParameters,
});
