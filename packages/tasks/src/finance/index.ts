export * from "./advances.ts";
export * from "./order-advance.ts";
export * from "./receivables.ts";
