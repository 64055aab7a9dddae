export {
  createAccreditation,
  reinstateAccreditation,
  revokeAccreditation,
  suspendAccreditation,
} from "./accreditations.ts";
export { createCertificate, revokeCertificate } from "./certificates.ts";
export * from "./programmes.ts";
export { createStandard, retireStandard, reviseStandard } from "./standards.ts";
