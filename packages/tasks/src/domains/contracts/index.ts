export * from "./contract-closing.ts";
export type { NumberedStatement } from "./contract-page.ts";
export {
  acceptContract,
  cancelContract,
  createContract,
  endOutage,
  fundContract,
  rejectContract,
  reportOutage,
  terminateContract,
} from "./contracts.ts";
export { showContract } from "./reads.ts";
