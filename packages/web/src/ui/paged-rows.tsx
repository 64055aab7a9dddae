import type { ComponentChildren } from "preact";
import { useState } from "preact/hooks";
import { Button } from "./button.tsx";

const PAGE_ITEMS = 20;

interface PagedRowsProps<T> {
  readonly items: readonly T[];
  /** It must not call hooks. Render a component instead. */
  readonly children: (shown: readonly T[]) => ComponentChildren;
}

/** Shows a long list a page at a time, because each row may read proofs. */
export function PagedRows<T>({ items, children }: PagedRowsProps<T>) {
  const [count, setCount] = useState(PAGE_ITEMS);
  return (
    <>
      {children(items.slice(0, count))}
      {items.length > count && (
        <div>
          <Button onClick={() => setCount(count + PAGE_ITEMS)}>Show more</Button>
        </div>
      )}
    </>
  );
}
