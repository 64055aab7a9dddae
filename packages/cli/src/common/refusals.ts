/** N-244: turns a failed transaction into an error with its details and the fix. */
import type { TransactionError } from "@touchmark/client";
import { CliError, EXIT } from "./errors.ts";
import { formatTime } from "./output.ts";

export function refusalError({ code, message, operation, details, advice }: TransactionError): CliError {
  const values = Object.entries(details).map(([name, value]) => `${name}: ${formatTime(value)}`);
  const subject = operation === undefined ? "" : `the ledger refused ${operation}: `;
  const text = `${subject}${message}${values.length === 0 ? "" : ` (${values.join(", ")})`}`;
  return new CliError(code, EXIT.refused, text, advice);
}
