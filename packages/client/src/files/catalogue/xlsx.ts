/** Reads the cells of an XLSX file (ECMA-376), which has the same container as 3MF. Formulas are never evaluated. */
import type { FileSource } from "../file-source.ts";
import { decimalOf, ModelDefect, quote } from "./model-defect.ts";
import { attributeOf, parseXmlPart, type XmlElement } from "./xml-part.ts";
import { partKey, ZipArchive } from "./zip-archive.ts";

const EXPANDED_BYTES_MAX = 256 * 2 ** 20;
const SHEETS_MAX = 256;
/** For the whole workbook. A short reference can stand for many empty cells, or for a long shared string. */
const LIMITS = { rows: 250_000, cells: 10_000_000, characters: 64 * 2 ** 20, definitions: 2_000_000 };
const FORMAT_LENGTH_MAX = 255;
const WORKBOOK = "/xl/workbook.xml";
const DAY_MS = 86_400_000;
/** 31 December 9999. */
const DAY_MAX = 2_958_465;
const BUILT_IN_DATE_FORMAT = /^(1[4-7]|22|2[7-9]|3[016]|5[0-8])$/;
/** A spreadsheet shows 15 digits, which hides the errors of binary arithmetic. */
const DECIMAL = new Intl.NumberFormat("en", { useGrouping: false, maximumSignificantDigits: 15 });

export interface SheetRow {
  /** As a spreadsheet counts rows, from 1. */
  readonly number: number;
  /** A date cell is written as YYYY-MM-DD. */
  readonly cells: readonly string[];
  /** Marks the cells that are stored as numbers. They have a decimal point in every locale. */
  readonly isNumber?: readonly boolean[] | undefined;
  readonly isHidden?: boolean;
}

export interface Sheet {
  readonly name: string;
  readonly rows: readonly SheetRow[];
}

type Format = (value: number) => string;

function formatOf(code: string, epoch: number): Format {
  const [positive = ""] = code.slice(0, FORMAT_LENGTH_MAX).split(";");
  const symbols = positive.replaceAll(/"[^"]*"|\[[^\]]*\]|[\\_*]./g, "");

  if (/[dy]|mmm/i.test(symbols)) {
    return (days) =>
      days >= 1 && days <= DAY_MAX
        ? new Date(epoch + Math.floor(days) * DAY_MS).toISOString().slice(0, 10)
        : "#DATE";
  }
  if (symbols.includes("%")) return (value) => `${DECIMAL.format(value * 100)}%`;

  // The format 0.0 "kg" is the only place where such a cell has its unit.
  const [, unit] =
    /(?:[0#]|General) *(\p{L}[\p{L}. ]*[23²³]?)$/u.exec(
      positive.replaceAll(/["\\]|_./g, "").replace(/[. ]+$/, ""),
    ) ?? [];
  if (unit !== undefined) return (value) => `${DECIMAL.format(value)} ${unit}`;

  const width = /^0+$/.test(symbols) ? symbols.length : 0;
  return (value) => DECIMAL.format(value).padStart(value < 0 ? 0 : width, "0");
}

function builtInCode(id: string): string {
  if (BUILT_IN_DATE_FORMAT.test(id)) return "d";
  return id === "9" || id === "10" ? "%" : "";
}

function columnOf(cell: XmlElement): number | undefined {
  const [letters] = /^[A-Z]{1,3}/.exec(attributeOf(cell, "r") ?? "") ?? [];
  if (letters === undefined) return undefined;
  return [...letters].reduce((sum, it) => sum * 26 + Number.parseInt(it, 36) - 9, 0) - 1;
}

class Workbook {
  private readonly archive: ZipArchive;
  private readonly remaining = { ...LIMITS };
  private readonly strings: string[] = [];
  private readonly formats: Format[] = [];
  private epoch = Date.UTC(1899, 11, 30);

  constructor(archive: ZipArchive) {
    this.archive = archive;
  }

  async read(): Promise<readonly Sheet[]> {
    const targets = await this.readTargets();
    const names = await this.readSheetNames(targets);
    await this.readFormats(targets.get("styles"));
    await this.readSharedStrings(targets.get("sharedStrings"));

    const sheets: Sheet[] = [];
    for (const [key, name] of names) {
      if (key === undefined || !this.archive.has(key)) {
        throw new ModelDefect(`the sheet ${quote(name)} is missing`);
      }
      sheets.push({ name, rows: await this.readRows(key) });
    }
    return sheets;
  }

  /** The key of each part that the workbook refers to, by the id and by the type of the relationship. */
  private async readTargets(): Promise<ReadonlyMap<string | undefined, string>> {
    const targets = new Map<string | undefined, string>();
    await this.visit("/xl/_rels/workbook.xml.rels", (element) => {
      this.spend("definitions", 1);
      const target = attributeOf(element, "Target") ?? "";
      const key = partKey(target.startsWith("/") ? target : `/xl/${target}`);
      targets.set(attributeOf(element, "Id"), key);
      targets.set(attributeOf(element, "Type")?.split("/").at(-1), key);
    });
    return targets;
  }

  /** The names of the visible sheets, keyed by part so that no part is expanded twice. Also sets the epoch. */
  private async readSheetNames(targets: ReadonlyMap<string | undefined, string>) {
    const names = new Map<string | undefined, string>();
    await this.visit(WORKBOOK, (element) => {
      if (/^(1|true)$/.test(attributeOf(element, "date1904") ?? "")) this.epoch = Date.UTC(1904, 0, 1);
      if (element.local !== "sheet" || /hidden/i.test(attributeOf(element, "state") ?? "")) return;

      const id = Object.values(element.attributes).find((it) => it.local === "id");
      names.set(targets.get(id?.value), attributeOf(element, "name") ?? "");
      if (names.size > SHEETS_MAX) throw new ModelDefect(`it has more than ${SHEETS_MAX} sheets`);
    });
    return names;
  }

  private async readSharedStrings(key: string | undefined): Promise<void> {
    await this.visit(key, ({ local }, text) => {
      if (local !== "si") return;
      this.spend("definitions", 1);
      this.spend("characters", text.length);
      this.strings.push(text);
    });
  }

  private spend(limit: keyof typeof LIMITS, count: number): void {
    this.remaining[limit] -= count;
    if (this.remaining[limit] < 0) throw new ModelDefect(`it has more than ${LIMITS[limit]} ${limit}`);
  }

  /** Calls `onEnd` at the end of each element, with the text of the current cell or shared string. */
  private async visit(
    key: string | undefined,
    onEnd: (element: XmlElement, text: string, parent: string | undefined) => void,
  ): Promise<void> {
    if (key === undefined || !this.archive.has(key)) return;
    const path: XmlElement[] = [];
    let text = "";
    await parseXmlPart(this.archive, key, {
      open(element) {
        if (element.local === "c" || element.local === "si") text = "";
        path.push(element);
      },
      text(chunk) {
        // <rPh> holds a pronunciation.
        if (/^[tv]$/.test(path.at(-1)?.local ?? "") && path.at(-2)?.local !== "rPh") {
          text += chunk.replaceAll(/_x([\dA-F]{4})_/g, (_, hex) => String.fromCharCode(Number(`0x${hex}`)));
        }
      },
      close() {
        const element = path.pop();
        if (element) onEnd(element, text, path.at(-1)?.local);
      },
    });
  }

  private async readFormats(key: string | undefined): Promise<void> {
    const custom = new Map<string, Format>();
    await this.visit(key, (element, _, parent) => {
      this.spend("definitions", 1);
      const id = attributeOf(element, "numFmtId") ?? "";
      if (parent === "numFmts") {
        custom.set(id, formatOf(attributeOf(element, "formatCode") ?? "", this.epoch));
      }
      if (parent === "cellXfs") this.formats.push(custom.get(id) ?? formatOf(builtInCode(id), this.epoch));
    });
  }

  private textOf(cell: XmlElement, type: string, stored: string): string {
    if (stored === "") return "#UNCALCULATED!";
    if (type === "s") return this.strings[Number(stored)] ?? "#REF!";
    if (type === "b") return String(stored === "1");
    if (type !== "n" || /^\d{16,}$/.test(stored)) return stored;
    const format = this.formats[Number(attributeOf(cell, "s") ?? 0)] ?? DECIMAL.format;
    return format(decimalOf(stored.trim()));
  }

  private async readRows(key: string | undefined): Promise<readonly SheetRow[]> {
    const rows: SheetRow[] = [];
    let cells: string[] = [];
    let isNumber: boolean[] = [];
    let number = 0;
    let column = -1;
    let hasFormula = false;

    const endRow = (element: XmlElement) => {
      number = Math.max(number + 1, Number(/^\d{1,7}$/.exec(attributeOf(element, "r") ?? "")));
      if (cells.length > 0) {
        this.spend("rows", 1);
        const isHidden = /^(1|true)$/.test(attributeOf(element, "hidden") ?? "");
        rows.push({ number, cells, isNumber, isHidden });
      }

      cells = [];
      isNumber = [];
      column = -1;
    };

    const endCell = (element: XmlElement, stored: string) => {
      column = columnOf(element) ?? column + 1;
      const type = attributeOf(element, "t") ?? "n";
      // Libraries save formulas without results. Only a text formula can have an empty one.
      const isEmpty = stored === "" && (!hasFormula || type === "str");
      hasFormula = false;
      if (isEmpty) return;

      if (cells[column]) throw new ModelDefect("a cell has two values");
      const text = this.textOf(element, type, stored);
      this.spend("cells", Math.max(1, column + 1 - cells.length));
      this.spend("characters", text.length);

      while (cells.length < column) cells.push("");
      cells[column] = text;
      isNumber[column] = type === "n";
    };

    await this.visit(key, (element, stored) => {
      if (element.local === "row") endRow(element);
      else if (element.local === "f") hasFormula = true;
      else if (element.local === "c") endCell(element, stored);
    });
    return rows;
  }
}

export async function readXlsx(source: FileSource): Promise<readonly Sheet[]> {
  const archive = await ZipArchive.open(source, EXPANDED_BYTES_MAX);
  if (!archive.has(WORKBOOK)) throw new ModelDefect("it is not XLSX. ODS, XLSB and ZIP are not supported");
  return await new Workbook(archive).read();
}
