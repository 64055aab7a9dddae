import { nextInvoiceStep } from "@touchmark/api";
import { type Invoice, invoices } from "@touchmark/state";
import { entry, type InboxContext, type InboxEntry, isMe } from "../../indexer/inbox-rule.ts";
import { type InboxSource, recordSource } from "../../indexer/inbox-source.ts";

function* invoiceEntries(ctx: InboxContext, invoice: Invoice): Iterable<InboxEntry> {
  if (!isMe(ctx, invoice.debtor)) return;

  const step = nextInvoiceStep(invoice);
  if (step !== undefined) yield entry("invoice.pay", step.until, step.otherwise);
  if (invoice.status === "DEFAULTED") {
    yield entry(
      "invoice.pay",
      undefined,
      "You are in default. Interest may accrue, and you cannot take on new debt.",
    );
  }
}

export const INVOICE_INBOX: readonly InboxSource[] = [
  recordSource("inv", invoices, {
    name: "invoice",
    parties: {
      ownSigned: ({ status, debtor }) => (status === "OPEN" || status === "DEFAULTED" ? [debtor] : []),
    },
    deadline: (it) => it.dueAt,
    entries: invoiceEntries,
  }),
];
