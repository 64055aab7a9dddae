import type { Domain } from "../../session/domain.ts";

export const certificationDomain: Domain = {
  name: "certification",
  topLevel: [
    { name: "certification", position: 225, summary: "Standards, programmes, audits and certificates" },
  ],
  nouns: [
    "certification accreditation",
    "certification assessor",
    "certification audit",
    "certification certificate",
    "certification programme",
    "certification standard",
  ],
};
