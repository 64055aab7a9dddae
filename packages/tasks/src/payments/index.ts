export * from "./balances.ts";
export * from "./currencies.ts";
export * from "./holds.ts";
export * from "./payments.ts";
export * from "./sales.ts";
