/** The link to an invoice, and the button of a receivable. */
import { type Id, idToText } from "@touchmark/core";
import { type Receivable, receivables } from "@touchmark/state";
import type { Found } from "@touchmark/tasks";
import { waiveReceivable } from "@touchmark/tasks/internal/invoices";
import { RecordTasks } from "../../tasks/task-controls.tsx";
import { ButtonLink } from "../../ui/button.tsx";

export function InvoiceLink({ id }: { readonly id: Id<"inv"> }) {
  return <ButtonLink href={`/invoices/${idToText("inv", id)}`}>See the invoice</ButtonLink>;
}

export function WaiveButton({ id, record }: Found<"rcv", Receivable>) {
  return <RecordTasks tasks={[waiveReceivable]} entity={receivables} id={id} record={record} />;
}
