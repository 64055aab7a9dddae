export * from "./cores.ts";
export * from "./licences.ts";
export * from "./remanufacture.ts";
