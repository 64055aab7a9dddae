import { domain } from "@touchmark/engine";
import { channelsManifest } from "../../records/channels.ts";
import { channelsModule } from "./module.ts";
import { channelsParameters } from "./parameters.ts";

export const channelsDomain = domain({
  name: "channels",
  isOptional: true,
  presets: ["factory"],
  dependsOn: ["files"],
  modules: [channelsModule],
  manifests: [channelsManifest],
  parameters: channelsParameters,
});
