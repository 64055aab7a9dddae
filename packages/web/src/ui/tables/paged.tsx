import type { ComponentChildren, ComponentProps } from "preact";
import { useState } from "preact/hooks";
import { Button } from "../button.tsx";
import { Table } from "./table.tsx";

const ROWS_PER_PAGE = 12;

interface PagedProps<Row> {
  readonly rows: readonly Row[];
  readonly children: (shown: readonly Row[]) => ComponentChildren;
}

/** Renders the rows a page at a time, because each row can read proofs. */
export function Paged<Row>({ rows, children }: PagedProps<Row>) {
  const [count, setCount] = useState(ROWS_PER_PAGE);
  return (
    <>
      {children(rows.slice(0, count))}
      {rows.length > count && (
        <div>
          <Button small onClick={() => setCount(count + ROWS_PER_PAGE)}>
            Show more ({rows.length - count} left)
          </Button>
        </div>
      )}
    </>
  );
}

export function PagedTable<Row>(props: ComponentProps<typeof Table<Row>>) {
  return <Paged rows={props.rows}>{(shown) => <Table {...props} rows={shown} allRows={props.rows} />}</Paged>;
}
