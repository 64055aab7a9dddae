export * from "./advances.ts";
export * from "./reads.ts";
export * from "./receivables.ts";
