import type { ComponentChildren } from "preact";
import type { Column } from "./column.ts";
import { type AllRows, DownloadCsv } from "./download-csv.tsx";

export type { Column };

interface TableProps<Row> {
  /** Names the table for screen readers. */
  readonly label: string;
  readonly columns: readonly Column<Row>[];
  readonly rows: readonly Row[];
  /** The rows for the CSV file, if `rows` is only one page of them. */
  readonly allRows?: AllRows<Row> | undefined;
  readonly keyOf: (row: Row) => string | number;
  /** Replaces a table that has no rows. Without it, such a table renders nothing. */
  readonly empty?: ComponentChildren;
}

function classOf<Row>({ number, wideOnly }: Column<Row>): string {
  return [number && "number", wideOnly && "wide-only"].filter(Boolean).join(" ");
}

export function Table<Row>({ label, columns, rows, allRows = rows, keyOf, empty }: TableProps<Row>) {
  if (rows.length === 0) return typeof empty === "string" ? <p class="muted small">{empty}</p> : empty;
  return (
    <div>
      {/* biome-ignore lint/a11y/noNoninteractiveTabindex: a keyboard user must be able to scroll a wide table */}
      <section class="table-scroll" aria-label={label} tabIndex={0}>
        <table class="table">
          <thead>
            <tr>
              {columns.map((column) => (
                <th scope="col" class={classOf(column)}>
                  {column.control ?? column.header}
                </th>
              ))}
            </tr>
          </thead>
          <tbody>
            {rows.map((row) => (
              <tr key={keyOf(row)}>
                {columns.map((column) => (
                  <td class={classOf(column)}>{column.cell(row)}</td>
                ))}
              </tr>
            ))}
          </tbody>
        </table>
      </section>
      <DownloadCsv label={label} columns={columns} rows={allRows} keyOf={keyOf} />
    </div>
  );
}

/** A cell with a value and a smaller note under it. */
export function TwoLines({ first, second }: Readonly<Record<"first" | "second", ComponentChildren>>) {
  return (
    <>
      <div>{first}</div>
      <div class="muted small">{second}</div>
    </>
  );
}

/** The column of a row's buttons. The CSV file leaves it out. */
export function actionsColumn<Row>(buttons: (row: Row) => ComponentChildren): Column<Row> {
  return { header: "Actions", number: true, cell: (row) => <div class="row">{buttons(row)}</div> };
}
