import { shortId } from "@touchmark/client/text";
import { type Id, idToText } from "@touchmark/core";
import { invoicedOrderText, invoices, receivables } from "@touchmark/state";
import { formatDeadline, participantName, resolvePreferred } from "@touchmark/tasks";
import { type InvoicePage, isOwed, readInvoicePage } from "@touchmark/tasks/invoices";
import { command } from "../session/command.ts";
import type { Invocation } from "../session/invocation.ts";
import { recordJson } from "../terminal/output.ts";

export const INVOICE_ARGUMENT = "The invoice's id or id prefix, or the title of its order's design";

export const addInvoiceCommands = command("finance invoice show <invoice>", {
  summary: "Show what is owed on an invoice, and who holds its parts",
  examples: ['finance invoice show "Wheel hub" --as mia'],
  argument: INVOICE_ARGUMENT,
  csv: true,
}).onRead(async (cli, name: string) => {
  const { id } = await resolvePreferred(cli.client, invoices, name, isOwed);
  const page = await readInvoicePage(cli.client, id);
  if (!cli.session.isJson) return await printInvoice(cli, id, page);
  cli.out.record({
    ...recordJson(invoices, { id, record: page.invoice }),
    isProven: true,
    due: page.due,
    receivables: page.parts.map((it) => recordJson(receivables, it)),
  });
});

async function printInvoice(cli: Invocation, id: Id<"inv">, page: InvoicePage): Promise<void> {
  const { client, out } = cli;
  const { invoice, title, due, parts, hiddenAmount, notes } = page;
  const money = (amount: number) => client.money(amount, invoice.currency);
  const interest = due + invoice.pooled - invoice.unpaid;
  out.record({
    invoice: idToText("inv", id),
    status: invoice.status,
    for: `${title}, order ${invoice.order ? shortId("ordr", invoice.order) : invoicedOrderText(invoice)}`,
    debtor: await participantName(client, invoice.debtor),
    "face value": await money(invoice.amount),
    "due date": formatDeadline(invoice.dueAt),
    "paid to holders": await money(invoice.paid),
    "paid into the pool": invoice.pooled > 0 ? await money(invoice.pooled) : undefined,
    "unpaid late interest": interest > 0 ? await money(interest) : undefined,
    "left to pay": await money(due),
  });
  out.note("");
  const rows = parts.map(async ({ id: part, record }) => ({
    receivable: out.id("rcv", part),
    holder: await participantName(client, record.holder),
    "face value": await cli.amount(record.amount, record.currency),
    paid: await cli.amount(record.paid, record.currency),
    currency: record.currency,
    status: record.status,
  }));
  if (rows.length > 0 || cli.session.isCsv)
    out.list(["receivable", "holder", "face value", "paid", "status"], await Promise.all(rows), "", {
      csvColumns: ["currency"],
    });
  if (hiddenAmount > 0)
    out.note(`Receivables for ${await money(hiddenAmount)} are private to their holders.`);
  out.note(
    "",
    ...parts.flatMap((it) => it.notes.map((note) => `${shortId("rcv", it.id)}: ${note}`)),
    ...notes,
    "",
  );
  out.verification(true);
}
