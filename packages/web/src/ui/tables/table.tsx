import { type ComponentChildren, toChildArray } from "preact";
import { type Column, NO_VALUE } from "./column.ts";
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

function hasContent(cell: ComponentChildren): boolean {
  return toChildArray(cell).some((it) => it !== "" && it !== NO_VALUE);
}

/** Leaves out a column that is empty in every row. The CSV file has all columns. */
export function Table<Row>({ label, columns, rows, allRows = rows, keyOf, empty }: TableProps<Row>) {
  if (rows.length === 0) {
    return typeof empty === "string" ? <p class="no-rows muted small">{empty}</p> : empty;
  }
  const shown = columns
    .map((column, key) => ({ key, column, cells: rows.map((row) => column.cell(row)) }))
    .filter(({ cells }) => cells.some(hasContent));
  return (
    <div>
      {/* biome-ignore lint/a11y/noNoninteractiveTabindex: a keyboard user must be able to scroll a wide table */}
      <section class="table-scroll" aria-label={label} tabIndex={0}>
        <table class="table">
          <thead>
            <tr>
              {shown.map(({ key, column }) => (
                <th key={key} scope="col" class={classOf(column)}>
                  {column.control ?? column.header}
                </th>
              ))}
            </tr>
          </thead>
          <tbody>
            {rows.map((row, at) => (
              <tr key={keyOf(row)}>
                {shown.map(({ key, column, cells }) => (
                  <td key={key} class={classOf(column)}>
                    {cells[at]}
                  </td>
                ))}
              </tr>
            ))}
          </tbody>
        </table>
      </section>
      <DownloadCsv label={label} columns={columns} rows={allRows} shownCount={rows.length} keyOf={keyOf} />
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
  const cell = (row: Row) => {
    const content = buttons(row);
    return hasContent(content) && <div class="row">{content}</div>;
  };
  return { header: "Actions", number: true, cell };
}
