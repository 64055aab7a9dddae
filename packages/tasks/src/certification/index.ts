export * from "./certificates.ts";
export * from "./programmes.ts";
export * from "./standards.ts";
