import { domain } from "@touchmark/engine";
import { channelsModule } from "./module.ts";
import { channelsParameters } from "./parameters.ts";
import { channelsManifest } from "./records.ts";

export const channelsDomain = domain({
  name: "channels",
  isOptional: true,
  presets: ["factory"],
  dependsOn: ["files"],
  modules: [channelsModule],
  manifests: [channelsManifest],
  parameters: channelsParameters,
});
