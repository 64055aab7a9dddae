/** A payee's part of an invoice. It exists also on a network without financing. */

import { firstClaim } from "@touchmark/api/finance";
import { op } from "@touchmark/client";
import { equalBytes, type Id, idToText } from "@touchmark/core";
import { type Invoice, invoices, type Receivable, receivables } from "@touchmark/state";
import { task } from "../../declarations/task.ts";
import { field } from "../../fields/field.ts";
import { versionTitle } from "../../records/design-metadata.ts";
import { participantName } from "../../records/names.ts";
import type { TaskClient } from "../../runtime/client.ts";
import type { Viewer } from "../../runtime/field.ts";
import { getIfReadable } from "../../runtime/ledger-reads.ts";
import { moneyLine } from "../../runtime/summary.ts";
import { suggest } from "../../runtime/task-runner.ts";

/** For example "the invoice to cy for Wheel hub". */
export async function describeInvoice(client: TaskClient, { debtor, version }: Invoice): Promise<string> {
  return `the invoice to ${await participantName(client, debtor)} for ${await versionTitle(client, version)}`;
}

export async function readWithInvoice(client: TaskClient, id: Id<"rcv">) {
  const receivable = await client.require(receivables, id);
  return { receivable, invoice: await client.require(invoices, receivable.invoice) };
}

/** A field for a receivable that fits while its invoice has this status. */
export function receivableField(
  status: Invoice["status"],
  fits: (receivable: Receivable, viewer: Viewer) => boolean,
) {
  const where = async (it: Receivable, viewer: Viewer) =>
    it.status === "OPEN" &&
    fits(it, viewer) &&
    (await viewer.client.get(invoices, it.invoice))?.status === status;
  return field.record(receivables, { where }).positional();
}

/** Reports a message with the receivable's invoice, unless the task has ended the user's access to the receivable. */
export function withInvoice(message: string) {
  return async ({ client, input }: { client: TaskClient; input: { receivable: Id<"rcv"> } }) => {
    const record = await getIfReadable(client, receivables, input.receivable);
    if (record === undefined) return { message };
    const invoice = idToText("inv", record.invoice);
    return { message, invoice, next: [suggest("finance.invoice.show", invoice)] };
  };
}

export const waiveReceivable = task({
  name: "finance.receivable.waive",
  operations: ["receivable.waive"],
  title: "Waive the claim",
  summary: "Give up your claim on an invoice in default",
  details: "Use it to write the debt off, or after the debtor has paid you in another way.",
  examples: ['"Wheel hub" --as financier'],
  input: { receivable: receivableField("DEFAULTED", (it, { isMe }) => isMe(firstClaim(it).claimant)) },
  execute: (client, input, run) =>
    run.submitOnly(async () => {
      const { receivable, invoice } = await readWithInvoice(client, input.receivable);
      const { claimant, amount } = firstClaim(receivable);
      await client.confirm({
        title: `Waive your claim on ${await describeInvoice(client, invoice)}`,
        lines: [await moneyLine(client, "You give up", amount, invoice.currency)],
        notes: [
          equalBytes(claimant, receivable.holder)
            ? "You also give up interest and recourse."
            : "The pledge ends.",
          "This cannot be undone.",
        ],
      });
      return op("receivable.waive", input);
    }),
  report: withInvoice("Waived the claim."),
  output: (out) => ({ invoice: out.optional.text("Invoice", (it) => it.report.invoice) }),
});
