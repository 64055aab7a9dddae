/** Lays out a business document on A4 pages. Lengths are in points. */
import {
  concatTransformationMatrix,
  drawObject,
  grayscale,
  PageSizes,
  PDFDocument,
  type PDFFont,
  type PDFPage,
  popGraphicsState,
  pushGraphicsState,
  StandardFonts,
} from "@cantoo/pdf-lib";
import { type FallbackFont, LINE_IMAGE } from "./fallback-font.ts";

interface Column {
  /** A fraction of the width between the margins. */
  readonly width: number;
  readonly isNumber?: boolean;
}

type Row = readonly string[];

export interface Table {
  readonly columns: readonly (Column & { readonly label: string })[];
  readonly rows: readonly Row[];
  readonly total?: Row;
}

export interface PrintedDocument {
  readonly title: string;
  readonly fileName: string;
  /** Those without a value are left out. */
  readonly facts: Readonly<Record<string, string | undefined>>;
  /** The lines under each heading. */
  readonly parties: Readonly<Record<string, readonly string[]>>;
  readonly tables: readonly Table[];
  readonly notes: readonly string[];
}

interface Style {
  readonly size: number;
  readonly isBold?: boolean;
}

const [PAGE_WIDTH, PAGE_HEIGHT] = PageSizes.A4;
const MARGIN = 56;
const CONTENT_WIDTH = PAGE_WIDTH - 2 * MARGIN;
const GUTTER = 12;
const SECTION_GAP = 20;
const ROW_GAP = 5;
const LINE_SPACING = 1.45;
/** A table's heading stays with at least its first line. */
const TABLE_HEIGHT_MIN = 60;
const TITLE: Style = { size: 22, isBold: true };
const BODY: Style = { size: 10 };
const BOLD: Style = { size: 10, isBold: true };
const SMALL: Style = { size: 8.5 };
const FULL_WIDTH = [{ width: 1 }];
const FACT_COLUMNS = [{ width: 0.2 }, { width: 0.8 }];
const HALF_OPAQUE = 128;

const GRAPHEMES = new Intl.Segmenter();

/** Breaks at spaces, and inside a word only if that word alone is too wide. */
function wrap(text: string, fits: (line: string) => boolean): readonly string[] {
  const lines: string[] = [];
  let line = "";
  for (const word of text.split(/(?<= )/)) {
    for (const part of fits(word.trimEnd())
      ? [word]
      : Array.from(GRAPHEMES.segment(word), (it) => it.segment)) {
      if (line !== "" && !fits((line + part).trimEnd())) {
        lines.push(line.trimEnd());
        line = "";
      }
      line += part;
    }
  }
  return [...lines, line];
}

class Writer {
  isComplete = true;
  private readonly pdf: PDFDocument;
  private readonly regular: PDFFont;
  private readonly bold: PDFFont;
  private readonly standard: ReadonlySet<string>;
  private readonly fallback: FallbackFont | undefined;
  private page: PDFPage;
  private y = PAGE_HEIGHT - MARGIN;
  /** Its heading is repeated on each new page. */
  private openTable: Table | undefined;

  constructor(pdf: PDFDocument, fallback: FallbackFont | undefined) {
    this.pdf = pdf;
    this.fallback = fallback;
    this.regular = pdf.embedStandardFont(StandardFonts.Helvetica);
    this.bold = pdf.embedStandardFont(StandardFonts.HelveticaBold);
    this.standard = new Set(this.regular.getCharacterSet().map((it) => String.fromCodePoint(it)));
    this.page = pdf.addPage(PageSizes.A4);
  }

  skip(height: number): void {
    this.y -= height;
  }

  row(columns: readonly Column[], cells: Row, style: Style): void {
    const wrapped = columns.map(({ width }, at) =>
      (cells[at] ?? "")
        .split("\n")
        .flatMap((it) =>
          wrap(this.printable(it), (line) => this.widthOf(line, style) <= width * CONTENT_WIDTH - GUTTER),
        ),
    );
    for (let line = 0; wrapped.some((it) => line < it.length); line++) {
      this.reserve(style.size * LINE_SPACING);
      let left = MARGIN;
      for (const [at, { width, isNumber }] of columns.entries()) {
        const text = wrapped[at]?.[line] ?? "";
        const right = left + width * CONTENT_WIDTH;
        this.draw(text, isNumber ? right - this.widthOf(text, style) : left, style);
        left = right;
      }
      this.skip(style.size * LINE_SPACING);
    }
  }

  table(given: Table): void {
    const table = { ...given, columns: this.fitColumns(given) };
    this.reserve(TABLE_HEIGHT_MIN);
    this.heading(table);
    this.openTable = table;
    for (const cells of table.rows) {
      this.row(table.columns, cells, BODY);
      this.rule();
    }
    if (table.total !== undefined) this.row(table.columns, table.total, BOLD);
    this.openTable = undefined;
  }

  numberPages(): void {
    for (const [at, page] of this.pdf.getPages().entries()) {
      page.drawText(`Page ${at + 1} of ${this.pdf.getPageCount()}`, {
        x: MARGIN,
        y: MARGIN / 2,
        size: SMALL.size,
        font: this.regular,
      });
    }
  }

  /** Widens each column to its longest word, if the other columns can spare that width. */
  private fitColumns({ columns, rows, total = [] }: Table): Table["columns"] {
    const longestWord = (text: string, style: Style) =>
      this.printable(text)
        .split(" ")
        .reduce((max, it) => Math.max(max, this.widthOf(it, style)), 0);
    const measured = columns.map((column, at) => {
      const longest = rows.reduce(
        (max, cells) => Math.max(max, longestWord(cells[at] ?? "", BODY)),
        longestWord(`${column.label} ${total[at] ?? ""}`, BOLD),
      );
      // The extra point keeps a rounding error from breaking the word.
      const min = (longest + GUTTER + 1) / CONTENT_WIDTH;
      return { column, min, spare: column.width - min };
    });
    const missing = measured.reduce((sum, it) => sum + Math.max(0, -it.spare), 0);
    const available = measured.reduce((sum, it) => sum + Math.max(0, it.spare), 0);
    if (missing >= available) return columns;
    const kept = 1 - missing / available;
    return measured.map(({ column, min, spare }) => ({ ...column, width: min + Math.max(0, spare) * kept }));
  }

  private heading({ columns }: Table): void {
    this.row(
      columns,
      columns.map((it) => it.label),
      BOLD,
    );
    this.rule();
  }

  private rule(): void {
    const y = this.y - ROW_GAP;
    this.page.drawLine({
      start: { x: MARGIN, y },
      end: { x: PAGE_WIDTH - MARGIN, y },
      thickness: 0.5,
      color: grayscale(0.8),
    });
    this.skip(2 * ROW_GAP);
  }

  private reserve(height: number): void {
    if (this.y - height >= MARGIN) return;
    this.page = this.pdf.addPage(PageSizes.A4);
    this.y = PAGE_HEIGHT - MARGIN;
    if (this.openTable !== undefined) this.heading(this.openTable);
  }

  private printable(text: string): string {
    const characters = [...text.normalize().replace(/[\s\p{Cc}]+/gu, " ")];
    const isKnown = (it: string) => this.standard.has(it) || this.fallback?.canDraw(it);
    this.isComplete &&= characters.every(isKnown);
    return characters.map((it) => (isKnown(it) ? it : "?")).join("");
  }

  private fallbackFor(text: string): FallbackFont | undefined {
    return [...text].every((it) => this.standard.has(it)) ? undefined : this.fallback;
  }

  private widthOf(text: string, { size, isBold }: Style): number {
    const pixels = this.fallbackFor(text)?.widthOf(text);
    return pixels === undefined
      ? (isBold ? this.bold : this.regular).widthOfTextAtSize(text, size)
      : (pixels * size) / LINE_IMAGE.em;
  }

  private draw(text: string, x: number, { size, isBold }: Style): void {
    const font = this.fallbackFor(text);
    const y = this.y - size;
    if (font === undefined) this.page.drawText(text, { x, y, size, font: isBold ? this.bold : this.regular });
    else this.drawAsImage(font, text, x, y, size / LINE_IMAGE.em);
  }

  private drawAsImage(font: FallbackFont, text: string, x: number, y: number, scale: number): void {
    const { height, baseline } = LINE_IMAGE;
    // Each row fills whole bytes.
    const width = 8 * (Math.ceil(font.widthOf(text) / 8) + 1);
    const pixels = font.draw(text, width);
    const bits = new Uint8Array((width * height) / 8);
    for (let at = 0; at < pixels.length; at++) {
      if ((pixels[at] ?? 0) < HALF_OPAQUE) bits[at >> 3] = (bits[at >> 3] ?? 0) | (0x80 >> (at % 8));
    }

    const { context } = this.pdf;
    const image = context.flateStream(bits, {
      Subtype: "Image",
      ImageMask: true,
      BitsPerComponent: 1,
      Width: width,
      Height: height,
    });

    this.page.pushOperators(
      pushGraphicsState(),
      concatTransformationMatrix(width * scale, 0, 0, height * scale, x, y - (height - baseline) * scale),
      drawObject(this.page.node.newXObject("Text", context.register(image))),
      popGraphicsState(),
    );
  }
}

/** `isComplete` is false if a character that no font has is printed as a question mark. */
export async function documentToPdf(
  { title, facts, parties, tables, notes }: PrintedDocument,
  fallback?: FallbackFont,
): Promise<{ readonly bytes: Uint8Array; readonly isComplete: boolean }> {
  const pdf = await PDFDocument.create();
  pdf.setTitle(title);
  const writer = new Writer(pdf, fallback);

  writer.row(FULL_WIDTH, [title], TITLE);
  writer.skip(ROW_GAP);
  for (const [label, value] of Object.entries(facts)) {
    if (value) writer.row(FACT_COLUMNS, [label, value], BODY);
  }

  writer.skip(SECTION_GAP);
  const headings = Object.keys(parties);
  const columns = headings.map(() => ({ width: 1 / headings.length }));
  writer.row(columns, headings, BOLD);
  const addresses = Object.values(parties).map((it) => it.join("\n"));
  writer.row(columns, addresses, BODY);

  for (const table of tables.filter((it) => it.rows.length > 0 || it.total)) {
    writer.skip(SECTION_GAP);
    writer.table(table);
  }

  writer.skip(SECTION_GAP);
  for (const note of notes) writer.row(FULL_WIDTH, [note], SMALL);

  writer.numberPages();
  return { bytes: await pdf.save(), isComplete: writer.isComplete };
}
