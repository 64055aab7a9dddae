/** A message with files, which only the buyer, the maker and the arbiters can read. */
import type { Id } from "@touchmark/core";
import { PARTY_DOCUMENTS_MAX } from "@touchmark/state";
import type { Statement } from "@touchmark/tasks/trade";
import { TextArea } from "../ui/forms/fields.tsx";
import type { Bind } from "../ui/forms/use-form.ts";
import { AttachmentField } from "./attachment-field.tsx";
import { hashFiles } from "./form-values.ts";

export interface StatementForm {
  readonly text: string;
  readonly files: readonly File[];
}

export const EMPTY_STATEMENT: StatementForm = { text: "", files: [] };

export async function statementOf(order: Id<"ordr">, { text, files }: StatementForm): Promise<Statement> {
  return { order, text: text.trim() || undefined, documents: await hashFiles(files) };
}

export function StatementFields({
  label,
  bind,
}: {
  readonly label: string;
  readonly bind: Bind<StatementForm>;
}) {
  return (
    <>
      <TextArea
        label={label}
        required
        hint="Stored encrypted, for the buyer, the maker and the arbiters."
        {...bind("text")}
      />
      <AttachmentField
        label="Files"
        multiple
        hint={`Optional. Up to ${PARTY_DOCUMENTS_MAX - 1} photos or documents.`}
        onChange={bind("files").onChange}
      />
    </>
  );
}
