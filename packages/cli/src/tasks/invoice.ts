import {
  amountDue,
  equalBytes,
  formatDeadline,
  type Id,
  type Invoice,
  type InvoicePage,
  idToText,
  invoices,
  participantName,
  payInvoice,
  readInvoicePage,
  receivables,
  resolvePreferring,
  shortId,
  toJson,
} from "@touchmark/client";
import type { Command } from "commander";
import { withCsv } from "../common/csv.ts";
import { subcommand } from "../common/flags.ts";
import type { SessionOf } from "../common/session.ts";
import { defineTask, onRead, onWrite, type Task } from "../common/task.ts";
import { moneyOf } from "./pay.ts";

export const INVOICE_ARGUMENT = "The invoice's id or id prefix, or the title of its order's design";

function isOwed({ status }: Invoice): boolean {
  return status === "OPEN" || status === "DEFAULTED";
}

export function addInvoiceTasks(program: Command, sessionOf: SessionOf): void {
  const invoice = subcommand(program, "invoice");
  const pay = defineTask(invoice, "pay", {
    summary: "Pay all or part of an invoice, as its debtor",
    details:
      "One payment reaches every holder. Whatever you have not paid by the due date is debited from your balance then.",
    examples: ['invoice pay "Wheel hub" --as cy', 'invoice pay "Wheel hub" 20.00 --as cy'],
  })
    .argument("<invoice>", INVOICE_ARGUMENT)
    .argument("[amount]", "How much to pay (default: all that is due)");
  onWrite(pay, sessionOf, async (task, name: string, text: string | undefined, _: object) => {
    const { client } = task;
    const me = await client.me();
    const isMine = (it: Invoice) => equalBytes(it.debtor, me);
    const { id, record } = await resolvePreferring(
      client,
      invoices,
      name,
      (it) => isMine(it) && isOwed(it),
      isMine,
    );
    const amount = text === undefined ? undefined : (await moneyOf(task, text, record.currency)).amount;
    const after = await payInvoice(client, { invoice: id, amount });
    const due = await client.money(amountDue(after, await client.businessTime()), after.currency);
    task.done({
      message: isOwed(after) ? `Paid part of the invoice. ${due} is left.` : "Paid the invoice.",
      fields: { invoice: idToText("inv", id), status: after.status },
      next: [`invoice show ${shortId("inv", id)}`],
    });
  });

  const show = defineTask(invoice, "show", {
    summary: "Show what is owed on an invoice, and who holds its parts",
    examples: ['invoice show "Wheel hub" --as mia'],
  }).argument("<invoice>", INVOICE_ARGUMENT);
  onRead(withCsv(show), sessionOf, async (task, name: string, _: object) => {
    const { id } = await resolvePreferring(task.client, invoices, name, isOwed);
    const page = await readInvoicePage(task.client, id);
    if (!task.session.isJson) return await printInvoice(task, id, page);
    task.out.record({
      id: idToText("inv", id),
      isProven: true,
      record: toJson(invoices.value, page.invoice),
      due: page.due,
      receivables: page.parts.map((it) => ({
        id: idToText("rcv", it.id),
        record: toJson(receivables.value, it.record),
      })),
    });
  });
}

async function printInvoice(task: Task, id: Id<"inv">, page: InvoicePage): Promise<void> {
  const { client, out } = task;
  const { invoice, title, due, parts, hiddenAmount, notes } = page;
  const money = (amount: number) => client.money(amount, invoice.currency);
  const interest = due + invoice.pooled - invoice.unpaid;
  out.record({
    invoice: idToText("inv", id),
    status: invoice.status,
    for: `${title}, order ${shortId("ordr", invoice.order)}`,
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
    "face value": await task.amount(record.amount, record.currency),
    paid: await task.amount(record.paid, record.currency),
    currency: record.currency,
    status: record.status,
  }));
  if (rows.length > 0 || task.session.isCsv)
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
