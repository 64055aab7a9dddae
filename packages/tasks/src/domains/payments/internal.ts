export * from "./balances.ts";
export * from "./bank-protocol.ts";
export * from "./bank-server.ts";
export * from "./index.ts";
export * from "./payments.ts";
export * from "./reads.ts";
