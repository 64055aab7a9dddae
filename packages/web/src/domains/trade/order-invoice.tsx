/** The cards on an order's page that lead to its invoice. */
import { readOrderCharge } from "@touchmark/tasks/internal/invoices";
import { Card } from "../../ui/card.tsx";
import { ExportPrompt } from "../invoices/export-prompt.tsx";
import { InvoiceLink } from "../invoices/sections.tsx";
import type { OrderView } from "./order-view.ts";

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
