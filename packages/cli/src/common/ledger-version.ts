import { SUPPORTED_VERSION } from "@touchmark/client";
import { parseInteger } from "./flags.ts";

export const LEDGER_VERSION_FLAG = [
  "--ledger-version <number>",
  `Ledger version that the chain starts at (default: ${SUPPORTED_VERSION}, the latest)`,
] as const;

export function parseLedgerVersion(text: string | undefined): number | undefined {
  return text === undefined ? undefined : parseInteger("--ledger-version", text, 1, SUPPORTED_VERSION);
}
