export * from "./currencies.ts";
export * from "./holds.ts";
export { transferMoney } from "./payments.ts";
export { listWithdrawals, showHold, showPayInDetails } from "./reads.ts";
export * from "./withdrawals.ts";
