/** A unit's printable label. The passport and `touchmark unit label` both make it here. */
import { type Id, idToText } from "@touchmark/core";
import type { PublicUnit, Version } from "@touchmark/state";
import { encode } from "uqr";
import { UNLISTED_PART_TITLE } from "../files/catalogue/metadata.ts";
import { partLabel } from "../text/part-label.ts";
import { shortId } from "../text/short-id.ts";
import { type PassportSubject, subjectToText } from "./authenticity.ts";
import type { PassportDesign, Product } from "./passport-product.ts";

export interface UnitLabel {
  /** The address in the QR code. See `passportUrl`. */
  readonly url: string;
  readonly title: string;
  readonly serial: string;
  readonly maker: string;
}

/** In tenths of a millimetre, so that the label prints at 70 × 36 mm. */
const WIDTH = 700;
const HEIGHT = 360;
const TEXT_X = HEIGHT;
const TEXT_WIDTH = WIDTH - TEXT_X - 24;
/** The blank margin that a QR scanner needs, in modules. */
const QUIET_ZONE = 4;
/** A generous estimate of a character's width, as a fraction of the font size. */
const CHARACTER_WIDTH = 0.62;
const LINE_SPACING = 1.2;
/** Three lines hold the longest serial number, so it is never cut. */
const SERIAL_LINE = /.{1,22}/gsu;

/** `base` is a node's URL, or the URL of a static passport, which ends in `.html`. */
export function passportUrl(base: string, unit: Id<"unit">): string {
  return pageUrl(base, idToText("unit", unit));
}

/** Like `passportUrl`, for a record that a channel has disclosed. `base` belongs to the main chain. @beta */
export function disclosureUrl(base: string, disclosure: Id<"dscl">): string {
  return pageUrl(base, idToText("dscl", disclosure));
}

/** Like `passportUrl`, for anything that has a passport. */
export function subjectUrl(base: string, subject: PassportSubject): string {
  return pageUrl(base, subjectToText(subject));
}

/** OP-4: starts the id in the link of a delivery note. */
export const DELIVERY_PREFIX = "delivery-";

export function pageUrl(base: string, id: string): string {
  return base.endsWith(".html") ? `${base}#${id}` : `${base.replace(/\/$/, "")}/p/${id}`;
}

export function designTitle({ id, record, metadata }: PassportDesign): string {
  const { part } = record;
  if (part !== undefined) {
    return part.name === "" || part.name === part.number
      ? partLabel(part)
      : `${partLabel(part)} ${part.name}`;
  }
  return metadata?.title ?? (record.status === "UNLISTED" ? UNLISTED_PART_TITLE : shortId("vers", id));
}

/** CO-18: the part's name when the product was made, if it has another name now. */
export function formerPartName(record: Version, unit: Pick<PublicUnit, "partName">): string | undefined {
  const name = unit.partName ?? record.originalName;
  return name === "" || name === record.part?.name ? undefined : name;
}

export function labelOf({ design, unit, maker }: Product, url: string): UnitLabel {
  return { url, title: designTitle(design), serial: unit.serial, maker: maker.name };
}

/** The dark modules of a QR code as an SVG path, in a square of `size` units that includes the quiet zone. */
export function qrPath(text: string): { readonly path: string; readonly size: number } {
  const { data, size } = encode(text, { ecc: "M", border: QUIET_ZONE });
  const modules = data.flatMap((row, y) => row.map((isDark, x) => (isDark ? `M${x} ${y}h1v1h-1z` : "")));
  return { path: modules.join(""), size };
}

/** For labels in bulk, without a quiet zone. Their tokens are random, so choosing among the masks is not worth its time. */
export function qrModules(text: string): readonly (readonly boolean[])[] {
  return encode(text, { ecc: "M", border: 0, maskPattern: 2 }).data;
}

/** Participants choose the texts. XML cannot hold control characters, and format characters could reorder them. */
function escapeXml(text: string): string {
  return text
    .replace(/[\p{Cc}\p{Cf}\p{Cs}\ufffe\uffff]/gu, "")
    .replace(/[<>&"']/g, (it) => `&#${it.charCodeAt(0)};`);
}

/** Breaks at spaces where possible, and ends with an ellipsis if the text needs more lines. */
export function wrapText(
  text: string,
  size: number,
  linesMax: number,
  width = TEXT_WIDTH,
): readonly string[] {
  const length = Math.floor(width / (size * CHARACTER_WIDTH));
  const lines = text.match(new RegExp(`\\S.{0,${length - 1}}(?=\\s|$)|\\S{${length}}`, "gu")) ?? [];
  return lines
    .slice(0, linesMax)
    .map((it, at) => (at === linesMax - 1 && lines.length > linesMax ? `${it}…` : it));
}

/** Stacks blocks of text downwards from `top`. */
function textBlocks(
  top: number,
  ...blocks: readonly (readonly [lines: readonly string[], size: number, attributes?: string])[]
): string {
  const elements: string[] = [];
  let y = top;
  for (const [lines, size, attributes = ""] of blocks) {
    for (const line of lines) {
      y += Math.round(size * LINE_SPACING);
      elements.push(
        `<text x="${TEXT_X}" y="${y}" font-size="${size}"${attributes}>${escapeXml(line)}</text>`,
      );
    }
    y += size / 4;
  }
  return elements.join("\n");
}

export function labelSvg({ url, title, serial, maker }: UnitLabel): string {
  const { path, size } = qrPath(url);
  const bold = ' font-weight="bold"';
  const monospace = ' font-family="monospace"';
  return `<svg xmlns="http://www.w3.org/2000/svg" width="${WIDTH / 10}mm" height="${HEIGHT / 10}mm" viewBox="0 0 ${WIDTH} ${HEIGHT}" font-family="Helvetica, Arial, sans-serif">
<title>${escapeXml(`${title}, serial number ${serial}`)}</title>
<rect width="${WIDTH}" height="${HEIGHT}" fill="#fff"/>
<path transform="scale(${HEIGHT / size})" shape-rendering="crispEdges" d="${path}"/>
${textBlocks(22, [wrapText(title, 28, 2), 28, bold], [serial.match(SERIAL_LINE) ?? [], 22, monospace], [wrapText(`Made by ${maker}`, 22, 2), 22])}
${textBlocks(274, [["Scan for its passport"], 22, bold], [["It shows the record only"], 20])}
</svg>
`;
}
