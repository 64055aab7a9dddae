import { TransactionError } from "@touchmark/client";

/** One line for the log: what went wrong and, if the error has advice, what to do. */
export function errorText(error: unknown): string {
  if (!(error instanceof Error)) return `${error}`;
  const advice = "advice" in error && typeof error.advice === "string" ? error.advice : "";
  // A failed connection to a host with several addresses has only a code.
  const message = error.message || ("code" in error ? `${error.code}` : error.name);
  const text = error instanceof TransactionError ? `${error.code}: ${message}` : message;
  return `${text.replace(/\.$/, "")}. ${advice}`.replaceAll(/\s*\n\s*/g, " ").trimEnd();
}
