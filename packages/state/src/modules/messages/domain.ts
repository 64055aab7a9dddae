import { domain } from "../../engine/module.ts";
import { messagesManifest } from "../../records/identity.ts";
import { messagesModule } from "./module.ts";

export const messagesDomain = domain({
  name: "messages",
  isOptional: false,
  dependsOn: ["identity"],
  modules: [messagesModule],
  manifests: [messagesManifest],
  parameters: {},
});
