import { domain } from "../../engine/module.ts";
import { filesManifest } from "../../records/files.ts";
import { filesModule } from "./module.ts";
import { filesParameters } from "./parameters.ts";

export const filesDomain = domain({
  name: "files",
  isOptional: false,
  dependsOn: ["certification", "identity", "payments"],
  modules: [filesModule],
  manifests: [filesManifest],
  parameters: filesParameters,
});
