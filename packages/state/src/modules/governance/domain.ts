import { domain } from "../../engine/module.ts";
import { governanceModule } from "./module.ts";
import { arbitrationModule } from "./arbitration/module.ts";
import { governanceManifest, arbitrationManifest } from "../../records/governance.ts";
import { governanceParameters } from "./parameters.ts";
import { arbitrationParameters } from "../arbitration/parameters.ts";

export const governanceDomain = domain({
  name: "governance",
  isOptional: false,
  dependsOn: ["identity", "payments", "recalls"],
  modules: [governanceModule, arbitrationModule],
  manifests: [governanceManifest, arbitrationManifest],
  parameters: { ...governanceParameters, ...arbitrationParameters },
});
