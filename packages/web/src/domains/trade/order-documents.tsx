import { equalBytes, idToText } from "@touchmark/core";
import { documentReaders, type ListedDocument, noteOrder } from "@touchmark/tasks/internal/trade";
import { Plus } from "lucide-preact";
import { useMe } from "../../account/account.ts";
import { DocumentList } from "../../records/document-list.tsx";
import { TaskButton } from "../../tasks/task-controls.tsx";
import { Card } from "../../ui/card.tsx";
import type { OrderView } from "./order-view.ts";

export function OrderDocuments({ view }: { readonly view: OrderView }) {
  const { order, documents, party, outcome, can } = view;
  const me = useMe();
  const canAdd = (party !== undefined && outcome === undefined) || can("giveEvidence");
  if (documents.length === 0 && !canAdd) return null;
  const canRead = ({ by }: ListedDocument) =>
    me !== undefined && [by, ...documentReaders(order)].some((it) => equalBytes(it, me.id));
  return (
    <Card
      title="Notes and documents"
      description="Only the buyer, the maker and the arbiters can read them."
      actions={
        canAdd && (
          <TaskButton small icon={Plus} task={noteOrder} fixed={{ order: idToText("ordr", view.id) }}>
            {can("giveEvidence") ? "Add evidence" : noteOrder.title}
          </TaskButton>
        )
      }
    >
      {documents.length > 0 && <DocumentList documents={documents} canRead={canRead} />}
    </Card>
  );
}
