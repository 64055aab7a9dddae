export { canCertify } from "./accreditations.ts";
export * from "./index.ts";
export * from "./reads.ts";
