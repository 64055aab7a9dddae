import type { ComponentChildren } from "preact";
import { useState } from "preact/hooks";
import { Button } from "../button.tsx";

interface ShowMoreProps<T> {
  readonly items: readonly T[];
  /** The number of items at first, and the number that each click adds. */
  readonly step: number;
  readonly children: (item: T, index: number) => ComponentChildren;
}

/** Renders the start of a long list whose items may each read records from the node. */
export function ShowMore<T>({ items, step, children }: ShowMoreProps<T>) {
  const [count, setCount] = useState(step);
  const remaining = items.length - count;
  return (
    <>
      {items.slice(0, count).map(children)}
      {remaining > 0 && (
        <div>
          <Button small onClick={() => setCount(count + step)}>
            Show more ({remaining} left)
          </Button>
        </div>
      )}
    </>
  );
}
