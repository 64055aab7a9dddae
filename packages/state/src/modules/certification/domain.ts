import { domain } from "../../engine/module.ts";
import { certificatesManifest } from "../../records/certificates.ts";
import { certificationManifest } from "../../records/certification.ts";
import { certificationModule } from "./module.ts";
import { certificationParameters } from "./parameters.ts";

export const certificationDomain = domain({
  name: "certification",
  isOptional: false,
  dependsOn: ["identity", "payments"],
  modules: [certificationModule],
  manifests: [certificationManifest, certificatesManifest],
  parameters: certificationParameters,
});
