export * from "./recall-remedies.ts";
export * from "./recalls.ts";
