export * from "./cores.ts";
export * from "./index.ts";
export * from "./reads.ts";
export * from "./remanufacture.ts";
