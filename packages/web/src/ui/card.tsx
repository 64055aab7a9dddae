import type { ComponentChildren } from "preact";

import { type DetailItems, Details } from "./details.tsx";

interface CardProps {
  readonly title?: ComponentChildren;
  readonly description?: ComponentChildren;
  readonly actions?: ComponentChildren;
  /** Labels and values, shown above the children. */
  readonly details?: DetailItems;
  readonly children?: ComponentChildren;
}

export function Card({ title, description, actions, details, children }: CardProps) {
  // A child can render nothing, so the style sheet decides whether the card is empty.
  const needsContent = !actions && (details ?? children) !== undefined;
  return (
    <section class={needsContent ? "card needs-content" : "card"}>
      {title !== undefined && (
        <div class="card-heading row-between">
          <div>
            <h2>{title}</h2>
            {description && <p class="muted small">{description}</p>}
          </div>
          {actions && <div class="row">{actions}</div>}
        </div>
      )}
      {details && <Details items={details} />}
      {children}
    </section>
  );
}

interface StatProps {
  readonly label: string;
  readonly value: ComponentChildren;
  readonly note?: ComponentChildren;
}

/** One key figure. */
export function Stat({ label, value, note }: StatProps) {
  return (
    <div class="card stat">
      <p class="muted small">{label}</p>
      <p class="stat-value">{value}</p>
      {note && <p class="muted small">{note}</p>}
    </div>
  );
}
