import type { ComponentChildren, ComponentProps } from "preact";
import { useState } from "preact/hooks";
import { Button } from "../button.tsx";
import { Table } from "./table.tsx";

const ROWS_PER_PAGE = 12;

interface PagedProps<Row> {
  readonly rows: readonly Row[];
  /** The number of rows at first, and the number that each click adds. */
  readonly step?: number | undefined;
  /** It must not call hooks. Render a component instead. */
  readonly children: (shown: readonly Row[]) => ComponentChildren;
}

/** Renders the start of a long list, because each row can read proofs. */
function Paged<Row>({ rows, step = ROWS_PER_PAGE, children }: PagedProps<Row>) {
  const [count, setCount] = useState(step);
  return (
    <>
      {children(rows.slice(0, count))}
      {rows.length > count && (
        <div>
          <Button small onClick={() => setCount(count + step)}>
            Show more ({rows.length - count} left)
          </Button>
        </div>
      )}
    </>
  );
}

/** A table that starts with `step` rows. Its CSV file has all of them. */
export function PagedTable<Row>({
  step,
  ...props
}: ComponentProps<typeof Table<Row>> & { readonly step?: number }) {
  return (
    <Paged rows={props.rows} step={step}>
      {(shown) => <Table {...props} rows={shown} allRows={props.rows} />}
    </Paged>
  );
}

interface ShowMoreProps<T> {
  readonly items: readonly T[];
  readonly step: number;
  readonly children: (item: T) => ComponentChildren;
}

/** For a list within one record, which has no CSV file. */
export function ShowMore<T>({ items, step, children }: ShowMoreProps<T>) {
  return (
    <Paged rows={items} step={step}>
      {(shown) => shown.map(children)}
    </Paged>
  );
}
