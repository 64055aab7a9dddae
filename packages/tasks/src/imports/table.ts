/** Reads a CSV file in the encodings and with the separators that spreadsheets and ERP systems export. */
import { InputError, inputErrorFrom } from "@touchmark/client";
import { type FileInput, readAllBytes } from "@touchmark/client/files";
import { formatSize } from "@touchmark/client/text";
import { parseCsv } from "../runtime/csv.ts";

const FILE_BYTES_MAX = 64 * 1024 * 1024;
/** An empty line or cell takes one byte of a file, but far more memory. */
const LINES_MAX = 250_000;
const CELLS_MAX = 10_000_000;
const SEPARATORS = ["\t", ";", ",", "|"];
const SPLIT = "Split it into several files.";
const SAVE_AS_CSV = "Save the sheet as CSV in UTF-8.";

export interface TableRow {
  /** As a spreadsheet counts rows, from 1. */
  readonly number: number;
  readonly cells: readonly string[];
}

export interface Table {
  readonly name: string;
  readonly header: readonly string[];
  readonly rows: readonly TableRow[];
}

function decodeText(bytes: Uint8Array): string {
  const [first, second] = bytes;
  if ((first === 0xff && second === 0xfe) || second === 0) return new TextDecoder("utf-16le").decode(bytes);
  if ((first === 0xfe && second === 0xff) || first === 0) return new TextDecoder("utf-16be").decode(bytes);
  try {
    const hasMark = first === 0xef && second === 0xbb;
    return new TextDecoder("utf-8", { fatal: !hasMark }).decode(bytes);
  } catch {
    // Without `stream`, some versions of Node decode Latin-1 instead, which has no euro sign.
    return new TextDecoder("windows-1252").decode(bytes, { stream: true });
  }
}

function countOf(part: string, text: string): number {
  let count = 0;
  for (let at = text.indexOf(part); at >= 0; at = text.indexOf(part, at + 1)) count++;
  return count;
}

/** The most frequent separator in the header. A list with one column can contain commas. */
function separatorOf(text: string, headerRow: number): string {
  const header =
    text
      .replaceAll(/"[^"]*"/g, "")
      .split(/\r\n|\n|\r/, headerRow)
      .at(-1) ?? "";
  return SEPARATORS.reduce((best, it) => (countOf(it, header) > countOf(best, header) ? it : best));
}

async function parseRecords(name: string, content: string, headerRow: number) {
  // Excel hides a first line that names the separator.
  const [directive = "", named] = /^sep=(.)\r?\n/.exec(content) ?? [];
  const text = content.slice(directive.length);
  const delimiter = named ?? separatorOf(text, headerRow);
  if (Math.max(countOf("\n", text), countOf("\r", text)) > LINES_MAX)
    throw new InputError(`${name} has more than ${LINES_MAX} lines`, SPLIT);
  if (countOf(delimiter, text) > CELLS_MAX)
    throw new InputError(`${name} has more than ${CELLS_MAX} cells`, SPLIT);
  try {
    return await parseCsv(text, {
      delimiter,
      record_delimiter: ["\r\n", "\n", "\r"],
      relax_column_count: true,
      // Allows inches, as in 1/4" bolt.
      relax_quotes: true,
    });
  } catch (error) {
    if (!(error instanceof Error && "records" in error)) throw error;
    const row = Number(error.records) + 1;
    throw inputErrorFrom(error, `${name}, row ${row}: ${error.message}`, SAVE_AS_CSV);
  }
}

export async function readTable({ name, source }: FileInput, headerRow = 1): Promise<Table> {
  if (source.size > FILE_BYTES_MAX)
    throw new InputError(`${name} is larger than ${formatSize(FILE_BYTES_MAX)}`, SPLIT);
  const text = decodeText(await readAllBytes(source.stream(0)));
  if (text.includes("\0")) throw new InputError(`${name} is not a text file`, SAVE_AS_CSV);
  const [header, ...rows] = (await parseRecords(name, text, headerRow))
    .map(({ cells }, at) => ({ number: at + 1, cells: cells.map((it) => it.trim()) }))
    .filter(({ number, cells }) => number >= headerRow && cells.some((it) => it !== ""));
  if (header === undefined) throw new InputError(`${name} is empty`, "Its first row must name the columns.");
  return { name, header: header.cells, rows };
}
