import { domain } from "../../execution/module.ts";
import { identityManifest, serversManifest } from "../../records/identity.ts";
import { identityParameters } from "../../records/identity-parameters.ts";
import { staffManifest } from "../../records/staff.ts";
import { identityModule } from "./module.ts";

export const identityDomain = domain({
  name: "identity",
  isOptional: false,
  dependsOn: [],
  modules: [identityModule],
  manifests: [identityManifest, serversManifest, staffManifest],
  parameters: identityParameters,
});
