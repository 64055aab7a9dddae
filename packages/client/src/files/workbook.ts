import { InputError } from "../errors.ts";
import { ModelDefect } from "./catalogue/model-defect.ts";
import type { Sheet } from "./catalogue/xlsx.ts";
import type { FileInput } from "./file-source.ts";

/** Reads the visible sheets of an XLSX file. */
export async function readWorkbook({ name, source }: FileInput): Promise<readonly Sheet[]> {
  // Imported on demand, because it loads the ZIP and XML libraries.
  const { readXlsx } = await import("./catalogue/xlsx.ts");
  try {
    return await readXlsx(source);
  } catch (cause) {
    if (!(cause instanceof ModelDefect)) throw cause;
    const message = `${name} cannot be read: ${cause.message}`;
    throw new InputError(message, "Save the sheet as XLSX or CSV.", "USAGE", { cause });
  }
}
