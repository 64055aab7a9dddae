export * from "./contract-closing.ts";
export * from "./contract-page.ts";
export * from "./contracts.ts";
export * from "./reads.ts";
