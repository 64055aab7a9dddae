export * from "./cores.ts";
export * from "./licences.ts";
export * from "./reads.ts";
export * from "./remanufacture.ts";
