export * from "./reads.ts";
