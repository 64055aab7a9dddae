import { domain } from "@touchmark/engine";
import { filesManifest } from "../../records/files.ts";
import { filesModule } from "./module.ts";
import { filesParameters } from "./parameters.ts";

export const filesDomain = domain({
  name: "files",
  isOptional: false,
  dependsOn: ["certification"],
  modules: [filesModule],
  manifests: [filesManifest],
  parameters: filesParameters,
});
