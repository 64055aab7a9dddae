export { element, leaf } from "../xml/xml-writer.ts";
export { type BankFile, type Rejection, readBankFile, requireBankFileSize } from "./bank-file.ts";
export { creditTransferXml, iso20022Document } from "./credit-transfer.ts";
export * from "./identifiers.ts";
export {
  BANK_DECIMALS,
  type BankAmount,
  type BankStatement,
  type BankTransaction,
  textAt,
  toMinorUnits,
} from "./statements.ts";
