/** Labels in the Zebra Programming Language. The printer draws the barcodes. */
import { qrModules } from "@touchmark/client/light";
import { BAR_MODULE, type Label } from "./layout.ts";

const MM_PER_INCH = 25.4;
const DATA_MATRIX_MODULE = 0.5;
const QR_MAGNIFICATION_MAX = 10;

/** Participants choose the texts, so the characters that start a command are written in hexadecimal. */
function field(text: string): string {
  return `^FH^FD${text.replace(/[_^~]/g, (it) => `_${it.charCodeAt(0).toString(16).toUpperCase()}`)}^FS`;
}

function barcodeCommand(
  { type, data, width, height }: Label["barcode"],
  dots: (mm: number) => number,
): string {
  const withFnc1 = (fnc1: string) => (typeof data === "string" ? data : data.map((it) => fnc1 + it).join(""));
  // ">;" starts code set C.
  if (type === "code128") {
    return `^BY${dots(BAR_MODULE)}^BCN,${dots(height)},N,N,N${field(`>;${withFnc1(">8")}`)}`;
  }
  // The escape character "|" is valid neither in GS1 data nor in a URL.
  if (type === "datamatrix") return `^BXN,${dots(DATA_MATRIX_MODULE)},200,,,,|${field(withFnc1("|1"))}`;
  const text = withFnc1("");
  const magnification = Math.min(QR_MAGNIFICATION_MAX, Math.floor(dots(width) / qrModules(text).length));
  return `^BQN,2,${magnification}${field(`MA,${text}`)}`;
}

export function labelsToZpl(labels: readonly Label[], dpi: number): string {
  const dots = (mm: number) => Math.round((mm * dpi) / MM_PER_INCH);
  const commands = labels.flatMap(({ width, height, barcode, lines }) => [
    `^XA^CI28^PW${dots(width)}^LL${dots(height)}`,
    `^FO${dots(barcode.x)},${dots(barcode.y)}${barcodeCommand(barcode, dots)}`,
    ...lines.map(
      ({ x, y, size, text }) => `^FT${dots(x)},${dots(y)}^A0N,${dots(size)},${dots(size)}${field(text)}`,
    ),
    "^XZ",
  ]);
  return `${commands.join("\n")}\n`;
}
