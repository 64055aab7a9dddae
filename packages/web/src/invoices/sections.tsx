/** The cards that invoices add to an order's page, and the button of a receivable. */
import { type Id, idToText } from "@touchmark/core";
import { type Receivable, receivables } from "@touchmark/state";
import type { Found } from "@touchmark/tasks";
import { readOrderCharge, waiveReceivable } from "@touchmark/tasks/internal/invoices";
import { RecordTasks } from "../tasks/task-controls.tsx";
import type { OrderView } from "../trade/order-view.ts";
import { ButtonLink } from "../ui/button.tsx";
import { Card } from "../ui/card.tsx";
import { ExportPrompt } from "./export-prompt.tsx";

export function InvoiceLink({ id }: { readonly id: Id<"inv"> }) {
  return <ButtonLink href={`/invoices/${idToText("inv", id)}`}>See the invoice</ButtonLink>;
}

export function OrderInvoice({ view: { outcome } }: { readonly view: OrderView }) {
  if (outcome?.kind !== "settled" || outcome.invoice === undefined) return null;
  return (
    <Card
      title="Invoice"
      description="The maker's share is paid under an invoice."
      actions={<InvoiceLink id={outcome.invoice} />}
    />
  );
}

/** What a settled order paid from escrow can be exported as a paid invoice. */
export function OrderExport({ view: { id, outcome } }: { readonly view: OrderView }) {
  if (outcome?.kind !== "settled" || outcome.units === 0) return null;
  return (
    <Card
      title="E-invoice"
      description="The amount paid from escrow, as a paid invoice for your accounting system."
      actions={<ExportPrompt read={(client) => readOrderCharge(client, id)} />}
    />
  );
}

export function WaiveButton({ id, record }: Found<"rcv", Receivable>) {
  return <RecordTasks tasks={[waiveReceivable]} entity={receivables} id={id} record={record} />;
}
