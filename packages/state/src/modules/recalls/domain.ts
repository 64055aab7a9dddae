import { domain } from "../../engine/module.ts";
import { recallsManifest } from "../../records/recalls.ts";
import { recallsModule } from "./module.ts";

export const recallsDomain = domain({
  name: "recalls",
  isOptional: false,
  dependsOn: ["certification", "identity", "payments", "trade"],
  modules: [recallsModule],
  manifests: [recallsManifest],
  parameters: {},
});
