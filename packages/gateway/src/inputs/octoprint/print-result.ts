/** Works out from OctoPrint's state what became of a print. */
import type { Printer } from "./api.ts";
import type { Print } from "./state.ts";

export interface PrintResult {
  readonly kind: "succeeded" | "failed" | "unknown" | "not-started";
  /** More than one if an operator printed the file again in OctoPrint before the gateway could delete it. */
  readonly prints: number;
  /** In seconds, by OctoPrint's clock. */
  readonly endedAt?: number | undefined;
  readonly error?: string | undefined;
}

/**
 * Asks the printer how a print has ended. Undefined while the file is printing. `unknown` and `not-started`
 * can also be brief transitions.
 */
export async function readResult(printer: Printer, print: Print): Promise<PrintResult | undefined> {
  const { state, selectedFile, hasProgress, error } = await printer.status();
  const isSelected = selectedFile === print.file;
  if (isSelected && state === "busy") return undefined;
  const file = (await printer.files()).find((it) => it.name === print.file);
  if (file !== undefined && file.successes + file.failures > 0) {
    const kind = file.successes > 0 ? "succeeded" : "failed";
    return { kind, prints: file.successes + file.failures, endedAt: file.lastEndedAt, error };
  }
  // The file was selected before the print was requested, and a restart of OctoPrint would have cleared that.
  const isUntouched = isSelected && state === "ready" && !hasProgress && !print.isStepOpen;
  return isUntouched ? { kind: "not-started", prints: 0 } : { kind: "unknown", prints: 1, error };
}
