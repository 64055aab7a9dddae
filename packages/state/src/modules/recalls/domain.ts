import { domain } from "@touchmark/engine";
import { recallsManifest } from "../../records/recalls.ts";
import { recallsModule } from "./module.ts";

export const recallsDomain = domain({
  name: "recalls",
  isOptional: false,
  dependsOn: ["certification", "trade"],
  modules: [recallsModule],
  manifests: [recallsManifest],
  parameters: {},
});
