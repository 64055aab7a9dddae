/** The "Download CSV" action of tables and lists. */
import { eachPage, type PageReader } from "@touchmark/client";
import { csvLines } from "@touchmark/client/text";
import { Download } from "lucide-preact";
import { Button } from "../button.tsx";
import { download } from "../download.ts";
import { useSubmit } from "../forms/use-submit.ts";
import { ErrorNotice } from "../states.tsx";
import { showToast } from "../toasts.tsx";
import type { Column } from "./column.ts";
import { type CsvCell, fullIdsIn, readCsvCells } from "./csv-cells.tsx";

/** A shorter list is quicker to read than to download. */
const CSV_ROWS_MIN = 5;
/** Bounds the memory and the requests of one download. The CLI has no such limit. */
const ROWS_MAX = 10_000;
/** Each row may read proofs, so only this many are rendered at once. */
const BATCH_ROWS = 50;
/** Without it, Excel does not read the file as UTF-8. */
const BYTE_ORDER_MARK = "\ufeff";

/** Every row of a list, or a function that reads its pages from the node. */
export type AllRows<Row> = readonly Row[] | PageReader<Row>;

interface DownloadCsvProps<Row> {
  /** Names the file. */
  readonly label: string;
  readonly columns: readonly Column<Row>[];
  readonly rows: AllRows<Row>;
  /** How many rows the page shows. It is needed only if `rows` is a function. */
  readonly shownCount?: number;
  /** A key that is a full id becomes the column "Id". */
  readonly keyOf?: ((row: Row) => string | number) | undefined;
}

async function readRows<Row>(source: AllRows<Row>): Promise<readonly Row[]> {
  if (typeof source !== "function") return source;
  const rows: Row[] = [];
  for await (const items of eachPage(source, ROWS_MAX + 1)) rows.push(...items);
  return rows;
}

/** A column with amounts of money is followed by a column with their currencies. */
function tableOf(headers: readonly string[], cells: readonly (readonly CsvCell[])[]): readonly string[][] {
  const hasMoney = headers.map((_, at) => cells.some((row) => row[at]?.currency !== undefined));
  return [
    headers.flatMap((header, at) => (hasMoney[at] ? [header, `${header} currency`] : [header])),
    ...cells.map((row) =>
      row.flatMap(({ text, currency = "" }, at) => (hasMoney[at] ? [text, currency] : [text])),
    ),
  ];
}

async function saveCsv<Row>({ label, columns, rows: source, keyOf }: DownloadCsvProps<Row>): Promise<void> {
  const all = await readRows(source);
  const rows = all.slice(0, ROWS_MAX);

  const idsOf = (row: Row) => fullIdsIn(`${keyOf?.(row)}`);
  const hasIds = keyOf !== undefined && rows.some((row) => idsOf(row)[0] === keyOf(row));
  const id: Column<Row> = { header: "Id", cell: (row) => idsOf(row)[0] };
  const exported = [
    ...columns.filter((it) => it.header !== "Actions" && !it.control),
    ...(hasIds ? [id] : []),
  ];

  const cells: (readonly CsvCell[])[] = [];
  for (let at = 0; at < rows.length; at += BATCH_ROWS) {
    cells.push(...(await readCsvCells(exported, rows.slice(at, at + BATCH_ROWS), idsOf)));
  }

  const headers = exported.map((it) => it.csvHeader ?? it.header);
  const name = label.toLowerCase().replaceAll(/[^\p{L}\p{N}]+/gu, "-");
  const isCut = all.length > rows.length;
  download(`${name}${isCut ? "-partial" : ""}.csv`, BYTE_ORDER_MARK, csvLines(tableOf(headers, cells)));
  if (isCut) {
    showToast(`The file has only the first ${ROWS_MAX} rows. The CLI exports all with --csv.`, "warning");
  }
}

export function DownloadCsv<Row>(props: DownloadCsvProps<Row>) {
  const { submit, isBusy, error } = useSubmit(() => saveCsv(props));
  const { rows, shownCount = CSV_ROWS_MIN } = props;
  const knownCount = typeof rows === "function" ? shownCount : rows.length;
  if (knownCount < CSV_ROWS_MIN) return null;

  return (
    <>
      <div class="download-csv">
        <Button small variant="quiet" icon={Download} disabled={isBusy} onClick={submit}>
          {isBusy ? "Preparing CSV…" : "Download CSV"}
        </Button>
      </div>
      {error !== undefined && <ErrorNotice error={error} />}
    </>
  );
}
