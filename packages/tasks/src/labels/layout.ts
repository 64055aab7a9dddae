/** What a label shows, and where. Lengths are in millimetres from its top left corner. */
import { wrapText } from "@touchmark/client/light";

export interface Barcode {
  readonly type: "qr" | "datamatrix" | "code128";
  /** A string, or GS1 elements, each with its application identifier. Every element is encoded after an FNC1. */
  readonly data: string | readonly string[];
}

interface TextLine {
  readonly text: string;
  readonly x: number;
  /** The baseline. */
  readonly y: number;
  readonly size: number;
  readonly isBold: boolean;
}

export interface Label {
  readonly width: number;
  readonly height: number;
  /** The box excludes the quiet zone. */
  readonly barcode: Barcode & Readonly<Record<"x" | "y" | "width" | "height", number>>;
  readonly lines: readonly TextLine[];
}

type Block = readonly [text: string, size: number, linesMax: number, isBold?: boolean];

const LINE_SPACING = 1.25;
const CONTENT_LINES_MAX = 6;
/** GS1 asks for at least 0.495 mm on a logistic label. */
export const BAR_MODULE = 0.5;
const SSCC_MODULES = 156;

function stack(x: number, top: number, width: number, blocks: readonly Block[]): readonly TextLine[] {
  const lines: TextLine[] = [];
  let y = top;
  for (const [content, size, linesMax, isBold = false] of blocks) {
    for (const text of wrapText(content.replace(/[\p{Cc}\p{Cf}\p{Cs}]/gu, ""), size, linesMax, width)) {
      y += size * LINE_SPACING;
      lines.push({ text, x, y, size, isBold });
    }
  }
  return lines;
}

export interface Item {
  readonly title: string;
  readonly maker: string;
  readonly batch?: string | undefined;
  readonly serial?: string | undefined;
  readonly gtin?:
    | { readonly gtin: string; readonly batch?: string | undefined; readonly serial?: string | undefined }
    | undefined;
  /** The text that opens the item's passport. */
  readonly token: string;
  readonly url: string;
}

/** GS1 reserves the application identifier 91 for a company's own data. The GTIN has a fixed length, so no FNC1 follows it. */
function gs1Elements({ gtin, batch, serial }: NonNullable<Item["gtin"]>, token: string): readonly string[] {
  const [first, ...others] = [
    ...(batch ? [`10${batch}`] : []),
    ...(serial ? [`21${serial}`] : []),
    `91${token}`,
  ];
  return [`01${gtin}${first}`, ...others];
}

/** 70 × 36 mm, of which an A4 sheet has 24. */
export function itemLabel(
  { title, maker, batch, serial, gtin, token, url }: Item,
  type: "qr" | "datamatrix",
): Label {
  const data = type === "datamatrix" && gtin !== undefined ? gs1Elements(gtin, token) : url;
  const numbers = gtin
    ? [`(01) ${gtin.gtin}`, gtin.batch && `(10) ${gtin.batch}`, gtin.serial && `(21) ${gtin.serial}`]
    : [batch && `Batch ${batch}`];
  const lines = stack(34, 3, 33, [
    [title, 2.6, 2, true],
    [serial ?? "", 2.4, 3, true],
    ...numbers.map((it): Block => [it ?? "", 2.1, 3]),
    [maker, 2.1, 2],
  ]);
  return { width: 70, height: 36, barcode: { type, data, x: 5, y: 5, width: 25, height: 25 }, lines };
}

export interface LogisticUnit {
  readonly sscc: string;
  /** For example "Pallet 1 of 3". */
  readonly title: string;
  readonly sender: string;
  readonly receiver: string;
  readonly reference: string;
  readonly contents: readonly string[];
}

/** A6, of which an A4 sheet has 4. It also fits a roll of 4 × 6 inches. */
export function logisticLabel({ sscc, title, sender, receiver, reference, contents }: LogisticUnit): Label {
  const hidden = contents.length - CONTENT_LINES_MAX;
  const lines = [
    ...stack(8, 6, 90, [
      [`From ${sender}`, 3.5, 1],
      [`To ${receiver}`, 5, 2, true],
      [`Shipment ${reference}`, 3.5, 2],
    ]),
    ...stack(8, 33, 90, [
      [title, 5, 1, true],
      ...contents.slice(0, CONTENT_LINES_MAX).map((it): Block => [it, 3, 2]),
      [hidden > 0 ? `and ${hidden} more` : "", 3, 1],
    ]),
    ...stack(12, 90, 86, [[`SSCC ${sscc}`, 5.5, 1, true]]),
    ...stack(27, 134, 70, [[`(00) ${sscc}`, 4, 1]]),
  ];
  const box = { x: 12, y: 101, width: SSCC_MODULES * BAR_MODULE, height: 32 };
  return { width: 105, height: 148, barcode: { type: "code128", data: [`00${sscc}`], ...box }, lines };
}
