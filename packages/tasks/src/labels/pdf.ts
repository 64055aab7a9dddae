/** Labels on A4 sheets. Load this file on demand, because its libraries are large. */
import { PageSizes, PDFDocument, type PDFFont, PDFName, StandardFonts } from "@cantoo/pdf-lib";
import { qrModules } from "@touchmark/client/light";
import { bytesToHex, must } from "@touchmark/core";
import type { Barcode, Label } from "./layout.ts";

const SHEET = { width: 210, height: 297 };
const POINTS_PER_MM = 72 / 25.4;

/** Rows of modules, which are true if dark. */
type Modules = readonly (readonly boolean[])[];

async function modulesOf({ type, data }: Barcode): Promise<Modules> {
  const isGs1 = typeof data !== "string";
  const text = isGs1 ? data.map((it) => `^FNC1${it}`).join("") : data;
  if (type === "qr") return qrModules(text);
  // The named export `raw` is a symbology, and not this function.
  const { default: bwip } = await import("bwip-js/generic");
  const symbol = must(bwip.raw(type, text, { parsefnc: isGs1 })[0], "a symbol");
  if ("sbs" in symbol) {
    return [symbol.sbs.flatMap((length, at) => Array.from({ length }, () => at % 2 === 0))];
  }
  const { pixs, pixx, pixy } = symbol;
  return Array.from({ length: pixy }, (_, y) => pixs.slice(y * pixx, (y + 1) * pixx).map(Boolean));
}

/** An inline image with one bit for each module, which is far smaller and faster than a rectangle for each. */
function imageOf(modules: Modules): string {
  const width = must(modules[0], "a row of modules").length;
  const rows = modules.map((row) => {
    const bytes = new Uint8Array(Math.ceil(width / 8));
    for (let x = 0; x < width; x++) if (!row[x]) bytes[x >> 3] = (bytes[x >> 3] ?? 0) | (0x80 >> (x % 8));
    return bytesToHex(bytes);
  });
  return `BI /W ${width} /H ${modules.length} /IM true /BPC 1 /F /AHx ID ${rows.join("")}>\nEI`;
}

/** The standard fonts share one encoding, which has only Western European characters. */
function textEncoder(font: PDFFont): (text: string) => string {
  const characters = font.getCharacterSet().map((it) => String.fromCodePoint(it));
  const codes = new Map(characters.map((it) => [it, font.encodeText(it).asString()]));
  const codeOf = (it: string) => codes.get(it) ?? codes.get(it.normalize("NFKD").charAt(0)) ?? codes.get("?");
  return (text) => `<${[...text].map(codeOf).join("")}>`;
}

/** The origin is the label's top left corner, and y grows upwards. */
async function drawLabel({ barcode, lines }: Label, encode: (text: string) => string): Promise<string> {
  const { x, y, width, height } = barcode;
  return [
    `q ${width} 0 0 ${height} ${x} ${-y - height} cm ${imageOf(await modulesOf(barcode))} Q`,
    ...lines.map(
      (it) =>
        `BT /${it.isBold ? "Bold" : "Regular"} ${it.size} Tf ${it.x} -${it.y.toFixed(2)} Td ${encode(it.text)} Tj ET`,
    ),
  ].join("\n");
}

/** All labels must have the same size. */
export async function labelsToPdf(labels: readonly Label[]): Promise<Uint8Array> {
  const { width, height } = must(labels[0], "a label");
  const columns = Math.floor(SHEET.width / width);
  const rows = Math.floor(SHEET.height / height);
  const top = (SHEET.height + rows * height) / 2;
  const pdf = await PDFDocument.create();
  const regular = pdf.embedStandardFont(StandardFonts.Helvetica);
  const bold = pdf.embedStandardFont(StandardFonts.HelveticaBold);
  const encode = textEncoder(regular);
  for (let first = 0; first < labels.length; first += columns * rows) {
    const content = [`${POINTS_PER_MM} 0 0 ${POINTS_PER_MM} 0 0 cm`];
    for (const [at, label] of labels.slice(first, first + columns * rows).entries()) {
      const x = (at % columns) * width;
      const y = top - Math.floor(at / columns) * height;
      content.push(`q 1 0 0 1 ${x} ${y} cm`, await drawLabel(label, encode), "Q");
    }
    const { node } = pdf.addPage(PageSizes.A4);
    node.setFontDictionary(PDFName.of("Regular"), regular.ref);
    node.setFontDictionary(PDFName.of("Bold"), bold.ref);
    node.addContentStream(pdf.context.register(pdf.context.flateStream(content.join("\n"))));
    // Lets a browser handle input between the pages.
    await new Promise((resolve) => setTimeout(resolve));
  }
  return await pdf.save();
}
