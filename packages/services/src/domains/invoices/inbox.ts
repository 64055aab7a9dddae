import { type Invoice, invoices } from "@touchmark/state";
import { entry, type InboxContext, type InboxEntry, isMe } from "../../indexer/inbox-rule.ts";
import { type InboxSource, recordSource } from "../../indexer/inbox-source.ts";

function* invoiceEntries(ctx: InboxContext, { debtor, status, dueAt }: Invoice): Iterable<InboxEntry> {
  if (!isMe(ctx, debtor)) return;
  if (status === "OPEN") {
    yield entry("invoice.pay", dueAt, "Your balance is debited. If it is too low, you are in default.");
  }
  if (status === "DEFAULTED") {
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
