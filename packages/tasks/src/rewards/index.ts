export * from "./reward-page.ts";
export * from "./rewards.ts";
