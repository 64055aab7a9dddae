import { execFileSync } from "node:child_process";

/** The text that Poppler finds in a PDF file, with single spaces. */
export function pdfText(input: Uint8Array): string {
  return execFileSync("pdftotext", ["-layout", "-", "-"], { input, encoding: "utf8" }).replace(/\s+/g, " ");
}
