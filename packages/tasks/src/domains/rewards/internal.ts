export * from "./index.ts";
export * from "./reads.ts";
export * from "./reward-page.ts";
export * from "./rewards.ts";
