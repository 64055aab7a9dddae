import type { ComponentChildren } from "preact";

export type DetailItems = readonly (readonly [label: string, value: ComponentChildren])[];

/** A list of labels and values. It leaves out an item whose value is undefined or false. */
export function Details({ items }: { readonly items: DetailItems }) {
  return (
    <dl class="details">
      {items
        .filter(([, value]) => value !== undefined && value !== false)
        .map(([label, value]) => (
          <div>
            <dt>{label}</dt>
            <dd>{value}</dd>
          </div>
        ))}
    </dl>
  );
}

/** One line for each value. False if there are none, so that `Details` leaves out the item. */
export function lines(values: readonly ComponentChildren[]) {
  return values.length > 0 && values.map((it) => <div>{it}</div>);
}
