import { equalBytes } from "@touchmark/core";
import { documentReaders, type ListedDocument, noteOrder } from "@touchmark/tasks/trade";
import { Plus } from "lucide-preact";
import { useMe } from "../account/account.ts";
import { ActionPrompt } from "../account/action-controls.tsx";
import { DocumentList } from "../records/document-list.tsx";
import { Card } from "../ui/card.tsx";
import { useForm } from "../ui/forms/use-form.ts";
import type { OrderView } from "./order-view.ts";
import { EMPTY_STATEMENT, StatementFields, statementOf } from "./statement-fields.tsx";

function NotePrompt({ view }: { readonly view: OrderView }) {
  const [statement, bind] = useForm(EMPTY_STATEMENT);
  const noun = view.order.status === "DISPUTED" ? "evidence" : "a note";
  return (
    <ActionPrompt
      small
      icon={Plus}
      buttonLabel={`Add ${noun}`}
      title={`Add ${noun}`}
      success={`You added ${noun}.`}
      run={async (client) => noteOrder(client, await statementOf(view.id, statement))}
    >
      <StatementFields label="Message" bind={bind} />
    </ActionPrompt>
  );
}

export function OrderDocuments({ view }: { readonly view: OrderView }) {
  const { order, documents, party, outcome } = view;
  const me = useMe();
  const canAdd = party !== undefined && outcome === undefined;
  if (documents.length === 0 && !canAdd) return null;
  const canRead = ({ by }: ListedDocument) =>
    me !== undefined && [by, ...documentReaders(order.terms)].some((it) => equalBytes(it, me.id));
  const own = documents.filter((it) => me !== undefined && equalBytes(it.by, me.id));
  // The key empties the form once the viewer's note has been recorded.
  return (
    <Card
      title="Notes and documents"
      description="Only the buyer, the maker and the arbiters can read them."
      actions={canAdd && <NotePrompt key={own.length} view={view} />}
    >
      {documents.length > 0 && <DocumentList documents={documents} canRead={canRead} />}
    </Card>
  );
}
