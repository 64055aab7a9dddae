/**
 * The operator confirms that the bed is clear by printing a file that only shows a message. This needs no
 * other tool than OctoPrint, and uses its accounts. Deleting the file or losing OctoPrint's data confirms nothing.
 */
import type { Printer } from "./api.ts";

export const CONFIRMATION_FILE = "touchmark-bed-is-clear.gcode";
const CONFIRMATION_GCODE = "M117 Bed is clear\n";

/** Uploads the file if necessary. A confirmation lapses as soon as another file is selected. */
export async function isBedConfirmed(printer: Printer): Promise<boolean> {
  const file = (await printer.files()).find((it) => it.name === CONFIRMATION_FILE);
  if (file === undefined) await printer.upload(CONFIRMATION_FILE, new Blob([CONFIRMATION_GCODE]));
  if (file === undefined || file.successes === 0) return false;
  const { state, selectedFile } = await printer.status();
  if (selectedFile === CONFIRMATION_FILE) return state === "ready";
  // Otherwise, merely selecting the file again would count as a confirmation.
  await printer.delete(CONFIRMATION_FILE);
  return false;
}
