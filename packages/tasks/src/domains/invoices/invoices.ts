import { op } from "@touchmark/client";
import { Amount, idToText } from "@touchmark/core";
import { amountDue, type Invoice, invoices } from "@touchmark/state";
import { task } from "../../declarations/task.ts";
import { amountEntry } from "../../fields/entries.ts";
import { field } from "../../fields/field.ts";
import { versionTitle } from "../../records/design-metadata.ts";
import { participantName } from "../../records/names.ts";
import { formatDeadline, moneyLine } from "../../runtime/summary.ts";
import { suggest } from "../../runtime/task-runner.ts";

export function isOwed({ status }: Invoice): boolean {
  return status === "OPEN" || status === "DEFAULTED";
}

export const payInvoice = task({
  name: "finance.invoice.pay",
  operations: ["invoice.pay"],
  title: "Pay the invoice",
  summary: "Pay all or part of an invoice, as its debtor",
  details:
    "One payment reaches every holder. Whatever you have not paid by the due date is debited from your balance then.",
  examples: ['"Wheel hub" 20.00 --as cy', '"Wheel hub" --as cy'],
  input: {
    invoice: field.record(invoices, { where: (it, { isMe }) => isMe(it.debtor) && isOwed(it) }).positional(),
    amount: field.money("Amount", "Leave it out to pay all that is due").optional().positional(),
  },
  inbox: ["invoice.pay"],
  initial: {
    from: "invoice",
    async read(client, id) {
      const invoice = await client.require(invoices, id);
      const due = amountDue(invoice, await client.businessTime());
      return { amount: await amountEntry(client, due, invoice.currency) };
    },
  },
  async execute(client, input, run) {
    const { invoice: id } = input;
    await run.submitOnly(async () => {
      const invoice = await client.require(invoices, id);
      const { status, currency, dueAt } = invoice;
      const due = amountDue(invoice, await client.businessTime());
      const amount = Amount.of(Math.min(input.amount ?? due, due));
      const waits = status === "OPEN" && amount < due;
      await client.confirm({
        title: `Pay your invoice for ${await versionTitle(client, invoice.version)}`,
        lines: [
          { label: "Creditor", value: await participantName(client, invoice.creditor) },
          await moneyLine(client, "You pay", amount, currency),
          await moneyLine(client, "Left to pay", due - amount, currency),
        ],
        notes: [
          waits
            ? `The money is held until ${formatDeadline(dueAt)}, or until you pay the rest. You cannot take it back.`
            : "The holders are paid at once.",
        ],
      });
      return op("invoice.pay", { invoice: id, amount });
    });
    return await client.require(invoices, id);
  },
  fixes: { WRONG_STATUS: "finance.invoice.show" },
  async report({ client, input, result }) {
    const due = await client.money(amountDue(result, await client.businessTime()), result.currency);
    return {
      message: isOwed(result) ? `Paid part of the invoice. ${due} is left.` : "Paid the invoice.",
      next: [suggest("finance.invoice.show", idToText("inv", input.invoice))],
    };
  },
  output: (out) => ({ status: out.text("Status", (it) => it.result.status) }),
});
