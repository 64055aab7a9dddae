import type { ComponentChildren } from "preact";

/** A list of labels and values. It leaves out an item whose value is undefined or false. */
export function Details({ items }: { readonly items: readonly (readonly [string, ComponentChildren])[] }) {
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
