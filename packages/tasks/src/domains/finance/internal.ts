export * from "./index.ts";
export * from "./reads.ts";
export * from "./states.ts";
