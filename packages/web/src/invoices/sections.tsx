/** The cards that invoices add to an order's page. */
import { type Id, idToText } from "@touchmark/core";
import { readOrderCharge } from "@touchmark/tasks/invoices";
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
