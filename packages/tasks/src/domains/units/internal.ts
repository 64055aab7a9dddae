export * from "./flag-badge.ts";
export * from "./index.ts";
export * from "./reads.ts";
export * from "./seal-tags.ts";
export * from "./seals.ts";
export * from "./states.ts";
