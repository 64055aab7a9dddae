/** Reads a workbook, or a CSV file in the encodings and with the separators that spreadsheets and ERP systems export. */
import { InputError, inputErrorFrom } from "@touchmark/client";
import { type FileInput, readAllBytes, readWorkbook, type Sheet } from "@touchmark/client/files";
import { formatSize } from "@touchmark/client/text";
import { parseCsv } from "@touchmark/tasks/internal";
import { COLUMNS_MAX, PREAMBLE_ROWS_MAX } from "./header.ts";
import { isColumnName } from "./synonyms.ts";

const FILE_BYTES_MAX = 64 * 1024 * 1024;
/** An empty line or cell takes one byte of a file, but far more memory. */
export const LINES_MAX = 250_000;
const CELLS_MAX = 10_000_000;
const SEPARATORS = ["\t", ";", ",", "|"];
const SPLIT = "Split it into several files.";
const SAVE_AS_CSV = "Save the sheet as XLSX, or as CSV in UTF-8.";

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

/** The separator that yields the most column names, or else occurs in the most lines. */
function separatorOf(text: string): string {
  const lines = text
    .replaceAll(/"[^"]*"/g, (it) => it.replaceAll(/[\t;,|\r\n]/g, " "))
    .split(/\r\n|\n|\r/, PREAMBLE_ROWS_MAX);
  const ranked = SEPARATORS.map((separator) => {
    const rows = lines.map((it) => it.split(separator, COLUMNS_MAX)).filter((it) => it.length > 1);
    const names = Math.max(1, ...rows.map((it) => [...new Set(it)].filter(isColumnName).length));
    return { separator, names, rows: rows.length };
  });
  const [best] = ranked.sort((a, b) => b.names - a.names || b.rows - a.rows);
  const [first = ""] = lines;
  // A list with one column can contain commas.
  const isList = best?.names === 1 && !first.includes(best.separator) && isColumnName(first);
  return best === undefined || isList ? "\t" : best.separator;
}

async function parseRecords(name: string, content: string) {
  // Excel hides a first line that names the separator.
  const [directive = "", named] = /^sep=(.)\r?\n/.exec(content) ?? [];
  const text = content.slice(directive.length);
  const delimiter = named ?? separatorOf(text);

  if (Math.max(countOf("\n", text), countOf("\r", text)) > LINES_MAX) {
    throw new InputError(`${name} has more than ${LINES_MAX} lines`, SPLIT);
  }
  if (countOf(delimiter, text) > CELLS_MAX) {
    throw new InputError(`${name} has more than ${CELLS_MAX} cells`, SPLIT);
  }

  try {
    // Some of KiCad's generators put a space between a comma and a quote.
    const isSpaced = delimiter === "," && /^[^"\n]{1,200}, "/m.test(text);
    return await parseCsv(text, {
      ltrim: isSpaced,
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

async function parseSheets(file: FileInput): Promise<readonly Sheet[]> {
  const { name, source } = file;
  if (source.size > FILE_BYTES_MAX) {
    throw new InputError(`${name} is larger than ${formatSize(FILE_BYTES_MAX)}`, SPLIT);
  }

  const bytes = await readAllBytes(source.stream(0));
  const signature = String.fromCharCode(...bytes.subarray(0, 4));
  if (signature === "PK\x03\x04") return await readWorkbook(file);
  if (signature === "\xd0\xcf\x11\xe0") {
    throw new InputError(`${name} is in the old XLS format, or has a password`, SAVE_AS_CSV);
  }

  const text = decodeText(bytes);
  if (text.includes("\0")) throw new InputError(`${name} is not a text file`, SAVE_AS_CSV);
  if (/^\s*<(\?xml|!doctype|html|table)/i.test(text)) {
    throw new InputError(`${name} contains XML or HTML`, SAVE_AS_CSV);
  }

  const records = await parseRecords(name, text);
  return [{ name, rows: records.map(({ cells }, at) => ({ number: at + 1, cells })) }];
}

/** Leaves out the empty rows and sheets. A CSV file has one sheet. */
export async function readSheets(file: FileInput): Promise<readonly [Sheet, ...Sheet[]]> {
  const [first, ...others] = (await parseSheets(file))
    .map(({ name, rows }) => ({
      name,
      rows: rows.filter(({ cells }) => cells.some((it) => it.trim() !== "")),
    }))
    .filter((it) => it.rows.length > 0);
  if (first === undefined) throw new InputError(`${file.name} is empty`, "Export it again.");
  return [first, ...others];
}
