import { TransactionError } from "@touchmark/client";

/** One line for the log: what went wrong and, if the error has advice, what to do. */
export function errorText(error: unknown): string {
  if (!(error instanceof Error)) return `${error}`;
  const advice = "advice" in error && typeof error.advice === "string" ? error.advice : "";
  // A failed connection to a host with several addresses has only a code.
  const message = error.message || ("code" in error ? `${error.code}` : error.name);
  const text = error instanceof TransactionError ? refusalText(error) : message;
  return `${text.replace(/\.$/, "")}. ${advice}`.replaceAll(/\s*\n\s*/g, " ").trimEnd();
}

function refusalText({ code, message, details }: TransactionError): string {
  const values = Object.entries(details).map(([name, value]) => `${name}: ${value}`);
  return `${code}: ${message}${values.length === 0 ? "" : ` (${values.join(", ")})`}`;
}
