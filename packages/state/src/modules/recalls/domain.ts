import { domain } from "../../engine/module.ts";
import { recallsModule } from "./module.ts";
import { recallsManifest } from "../../records/recalls.ts";

export const recallsDomain = domain({
  name: "recalls",
  isOptional: false,
  dependsOn: ["identity", "payments", "trade"],
  modules: [recallsModule],
  manifests: [recallsManifest],
  parameters: {},
});
