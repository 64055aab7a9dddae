/** What is wrong with a model file. `readModel` adds the file's name and reports it as `MODEL_INVALID`. */
export class ModelDefect extends Error {}

const QUOTE_LENGTH_MAX = 60;

/** Quotes text from a file for an error message, shortened and without characters that a terminal obeys. */
export function quote(text: string): string {
  const shown = text.slice(0, QUOTE_LENGTH_MAX).replace(/[^\x20-\x7e]/g, "?");
  return `"${shown}${text.length > QUOTE_LENGTH_MAX ? "..." : ""}"`;
}

const DECIMAL = /^[+-]?(?:\d+(?:\.\d*)?|\.\d+)(?:e[+-]?\d+)?$/i;

/** Parses a decimal number. Unlike `Number`, it returns NaN for an empty string and for hexadecimal. */
export function decimalOf(text: string): number {
  return DECIMAL.test(text) ? Number(text) : Number.NaN;
}
