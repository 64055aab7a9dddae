/** The CSV writer (RFC 4180) of the CLI, the web app, the node and the simulator. */

/** Spreadsheets skip white space before a formula, and some also accept the full-width signs. */
const FORMULA = /^(?:[\t\r\n]|\s*[=+\-@\uff1d\uff0b\uff0d\uff20])/;
const NEGATIVE_NUMBER = /^-\d+(?:\.\d+)?$/;
/** A semicolon or a tab separates fields in some locales. */
const NEEDS_QUOTES = /[",;\t\r\n]/;
/** Control characters other than tabs and line breaks could inject escape sequences into a terminal. */
const CONTROL = /(?![\t\r\n])\p{Cc}/gu;

function textOf(value: unknown): string {
  if (value === undefined || value === null) return "";
  if (typeof value !== "object") return String(value);
  return JSON.stringify(value, (_, it: unknown) => (typeof it === "bigint" ? `${it}` : it));
}

function fieldOf(value: unknown): string {
  const text = textOf(value).replaceAll(CONTROL, "\ufffd");
  // Text that starts with an apostrophe gets one too, so a program can always remove the first one.
  const isEscaped = text.startsWith("'") || (FORMULA.test(text) && !NEGATIVE_NUMBER.test(text));
  const safe = isEscaped ? `'${text}` : text;
  return NEEDS_QUOTES.test(safe) ? `"${safe.replaceAll('"', '""')}"` : safe;
}

/** Writes one line for each row. An absent value is an empty field, and a list or an object is JSON. */
export function csvLines(rows: readonly (readonly unknown[])[]): string {
  // Readers skip an empty line, so a row with one empty field needs quotes.
  return rows.map((row) => `${row.map(fieldOf).join(",") || '""'}\r\n`).join("");
}
