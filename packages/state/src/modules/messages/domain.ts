import { domain, messagesManifest } from "@touchmark/engine";
import { messagesModule } from "./module.ts";

export const messagesDomain = domain({
  name: "messages",
  isOptional: false,
  dependsOn: [],
  modules: [messagesModule],
  manifests: [messagesManifest],
  parameters: {},
});
