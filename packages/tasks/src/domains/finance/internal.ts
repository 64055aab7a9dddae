export * from "./index.ts";
export * from "./reads.ts";
