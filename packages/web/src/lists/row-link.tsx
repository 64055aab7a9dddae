import type { ComponentChildren } from "preact";
import { recordPath } from "../records/record-link.tsx";

interface RowLinkProps {
  readonly id: string;
  readonly note?: ComponentChildren;
  readonly children: ComponentChildren;
}

/** The cell that leads to the record's page. */
export function RowLink({ id, note, children }: RowLinkProps) {
  return (
    <>
      <a href={recordPath(id)}>
        <bdi>{children}</bdi>
      </a>
      {note && <div class="muted small">{note}</div>}
    </>
  );
}
