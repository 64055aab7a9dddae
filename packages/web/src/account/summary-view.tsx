/** What a user confirms or approves. */
import type { Op } from "@touchmark/state";
import type { Summary, TaskClient } from "@touchmark/tasks";
import { CodeText } from "../ui/code-text.tsx";
import { type DetailItems, Details } from "../ui/details.tsx";
import { Notice } from "../ui/notice.tsx";
import { capitalize } from "../ui/text.ts";
import { Read } from "./reads.tsx";

interface SummaryProps {
  readonly summary: Summary;
  /** These follow the summary's lines. */
  readonly items?: DetailItems;
  /** The heading directly above, which the summary does not repeat. */
  readonly under?: string | undefined;
}

export function SummaryView({
  summary: { title, lines, notes = [], warnings = [], needsAcknowledgement },
  items = [],
  under,
}: SummaryProps) {
  const all: DetailItems = [...lines.map((it) => [capitalize(it.label), it.value] as const), ...items];
  return (
    <div class="stack-tight">
      {title !== under && <h3>{title}</h3>}
      {warnings.map((it) => (
        <Notice tone={needsAcknowledgement ? "danger" : "warning"}>{it}</Notice>
      ))}
      {all.length > 0 && <Details items={all} />}
      {notes.map((note) => (
        <p class="muted small">
          <CodeText text={note} />
        </p>
      ))}
    </div>
  );
}

/** Every field of the operations that a user signs or approves. */
export function SignedOperations({ ops }: { readonly ops: readonly Op[] }) {
  const read = async (client: TaskClient) =>
    (await import("@touchmark/tasks/internal/operations")).describeOperations(client, ops, {
      isComplete: true,
    });
  return (
    <Read inline read={read} inputs={[ops.length]}>
      {(summaries) => summaries.map((it) => <SummaryView summary={it} />)}
    </Read>
  );
}
