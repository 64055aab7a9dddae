export * from "./cores.ts";
export * from "./meters.ts";
export * from "./remanufacture.ts";
export * from "./servicing.ts";
export { caseDocument } from "./unit-cases.ts";
export * from "./warranties.ts";
