import type { ComponentChildren } from "preact";
import { useState } from "preact/hooks";

interface DisclosureProps {
  readonly summary: ComponentChildren;
  readonly class?: string;
  readonly startsOpen?: boolean;
  /** Renders the content while the section is closed too, so that a file input keeps its file. */
  readonly keepsContent?: boolean;
  readonly children: ComponentChildren;
}

/** A section that opens and closes. Its content is rendered only while it is open. */
export function Disclosure({
  summary,
  class: name,
  startsOpen = false,
  keepsContent = false,
  children,
}: DisclosureProps) {
  const [isOpen, setOpen] = useState(startsOpen);
  return (
    <details class={name} open={isOpen} onToggle={(event) => setOpen(event.currentTarget.open)}>
      <summary>{summary}</summary>
      {(isOpen || keepsContent) && children}
    </details>
  );
}
