import { domain } from "../../engine/module.ts";
import { channelsManifest } from "../../records/channels.ts";
import { channelsModule } from "./module.ts";
import { channelsParameters } from "./parameters.ts";

export const channelsDomain = domain({
  name: "channels",
  isOptional: true,
  presets: ["factory"],
  dependsOn: ["files", "governance", "identity", "payments"],
  modules: [channelsModule],
  manifests: [channelsManifest],
  parameters: channelsParameters,
});
