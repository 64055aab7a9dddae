export * from "./cores.ts";
export * from "./remanufacture.ts";
