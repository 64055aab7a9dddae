import { domain } from "@touchmark/engine";
import { certificatesManifest } from "../../records/certificates.ts";
import { certificationManifest } from "../../records/certification.ts";
import { certificationModule } from "./module.ts";
import { certificationParameters } from "./parameters.ts";

export const certificationDomain = domain({
  name: "certification",
  isOptional: false,
  dependsOn: [],
  modules: [certificationModule],
  manifests: [certificationManifest, certificatesManifest],
  parameters: certificationParameters,
});
