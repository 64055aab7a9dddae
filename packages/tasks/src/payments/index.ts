export * from "./balances.ts";
export * from "./bank-protocol.ts";
export * from "./bank-server.ts";
export * from "./currencies.ts";
export * from "./holds.ts";
export * from "./payments.ts";
export * from "./sales.ts";
export * from "./withdrawals.ts";
