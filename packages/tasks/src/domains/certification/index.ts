export {
  createAccreditation,
  reinstateAccreditation,
  revokeAccreditation,
  suspendAccreditation,
} from "./accreditations.ts";
export * from "./assessors.ts";
export { acceptCertificate, createCertificate, revokeCertificate } from "./certificates.ts";
export * from "./programmes.ts";
export { showAudit, showCertificate } from "./reads.ts";
export { createStandard, retireStandard, reviseStandard } from "./standards.ts";
