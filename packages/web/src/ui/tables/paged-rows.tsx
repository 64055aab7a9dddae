import type { ComponentChildren } from "preact";
import { useState } from "preact/hooks";
import { Button } from "../button.tsx";

const PAGE_ITEMS = 20;

interface PagedRowsProps<T> {
  readonly items: readonly T[];
  /** The number of rows at first. */
  readonly first?: number;
  /** It must not call hooks. Render a component instead. */
  readonly children: (shown: readonly T[], all: readonly T[]) => ComponentChildren;
}

/** Like `ShowMore`, for a table. It shows a page at a time, because each row may read proofs. */
export function PagedRows<T>({ items, first = PAGE_ITEMS, children }: PagedRowsProps<T>) {
  const [count, setCount] = useState(first);
  return (
    <>
      {children(items.slice(0, count), items)}
      {items.length > count && (
        <div>
          <Button small onClick={() => setCount(count + PAGE_ITEMS)}>
            Show more ({items.length - count} left)
          </Button>
        </div>
      )}
    </>
  );
}
