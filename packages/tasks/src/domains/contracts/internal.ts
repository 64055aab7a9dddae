export * from "./contract-page.ts";
export * from "./contracts.ts";
export * from "./index.ts";
export * from "./reads.ts";
