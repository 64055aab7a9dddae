export * from "./advances.ts";
export * from "./receivables.ts";
