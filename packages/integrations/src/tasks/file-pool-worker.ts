/** Parses the files of tasks and draws labels, outside the server's process. */
import { bytesSource, type FileInput, renderThumbnail } from "@touchmark/client/files";
import { readModelInNode } from "@touchmark/client/native";
import { readQif } from "@touchmark/standards/qif";
import type { labelsToPdf } from "@touchmark/tasks/internal/labels";
import { tooComplex } from "../workers/protocol.ts";
import { serveJobs } from "../workers/serve-jobs.ts";

/** The server checks an import on its own thread. Its memory and its longest pause grow with the size of the table. */
const TABLE_ROWS_MAX = 60_000;
const TABLE_CELLS_MAX = 1_000_000;

interface FileBytes {
  readonly name: string;
  readonly bytes: Uint8Array;
}

function inputOf({ name, bytes }: FileBytes): FileInput {
  return { name, source: bytesSource(bytes) };
}

const jobs = {
  readModel: (file: FileBytes) => readModelInNode(inputOf(file)),
  readQif: (file: FileBytes, units?: readonly string[]) => readQif(inputOf(file), units),
  async readSheets(file: FileBytes) {
    // Imported on demand, because it loads the ledger's modules.
    const { readSheets } = await import("@touchmark/tasks/internal/imports");
    const sheets = await readSheets(inputOf(file));
    const rows = sheets.flatMap((it) => it.rows);
    const cellCount = rows.reduce((sum, it) => sum + it.cells.length, 0);
    if (rows.length > TABLE_ROWS_MAX || cellCount > TABLE_CELLS_MAX)
      throw tooComplex(`has more than ${TABLE_ROWS_MAX} rows or ${TABLE_CELLS_MAX} cells`);
    return sheets;
  },
  renderThumbnail,
  labelsToPdf: async (...args: Parameters<typeof labelsToPdf>) =>
    (await import("@touchmark/tasks/internal/labels")).labelsToPdf(...args),
};

export type FileJobs = typeof jobs;

serveJobs(jobs);
