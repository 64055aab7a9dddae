import { domain } from "@touchmark/engine";
import { messagesModule } from "./module.ts";
import { messagesManifest } from "./records.ts";

export const messagesDomain = domain({
  name: "messages",
  isOptional: false,
  dependsOn: [],
  modules: [messagesModule],
  manifests: [messagesManifest],
  parameters: {},
});
