import { domain } from "../../engine/module.ts";
import { arbitrationManifest, governanceManifest } from "../../records/governance.ts";
import { governanceParameters } from "../../records/governance-parameters.ts";
import { arbitrationParameters } from "../arbitration/parameters.ts";
import { arbitrationModule } from "./arbitration/module.ts";
import { governanceModule } from "./module.ts";

export const governanceDomain = domain({
  name: "governance",
  isOptional: false,
  dependsOn: ["identity", "payments", "recalls"],
  modules: [governanceModule, arbitrationModule],
  manifests: [governanceManifest, arbitrationManifest],
  parameters: { ...governanceParameters, ...arbitrationParameters },
});
