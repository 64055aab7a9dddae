import { nextInvoiceStep } from "@touchmark/api";
import { shortId } from "@touchmark/client/text";
import type { Id, Nanos } from "@touchmark/core";
import {
  amountDue,
  type Invoice,
  invoicedOrderText,
  invoices,
  type Receivable,
  receivables,
} from "@touchmark/state";
import { entityList } from "../../declarations/entity-list.ts";
import { tableColumns } from "../../declarations/output-kinds.ts";
import { read } from "../../declarations/read.ts";
import { subjectField } from "../../declarations/read-fields.ts";
import { versionTitle } from "../../records/design-metadata.ts";
import { type Found, participantName, resolvePreferred } from "../../records/names.ts";
import type { TaskClient } from "../../runtime/client.ts";
import { getIfReadable } from "../../runtime/ledger-reads.ts";
import { formatDeadline } from "../../runtime/summary.ts";
import { describeCredit, describeLateInterest } from "../../shared/trade/payment-text.ts";
import { isOwed } from "./invoices.ts";
import { invoiceState, receivableState } from "./states.ts";

const ORIGINS: Readonly<Record<Invoice["origin"], string>> = {
  order: "The invoice is the maker's share of a settled order, and can no longer be disputed.",
  purchase: "The invoice is for goods that the debtor has received on a purchase order.",
  advance: "The invoice is the part of an advance that its order did not repay.",
  recourse: "The invoice is a claim of recourse against the seller of an invoice in default.",
};

async function describePart(client: TaskClient, part: Receivable, isTradable: (until: Nanos) => boolean) {
  const { offer, pledge, recourse, currency } = part;
  const name = (id: Id<"acct">) => participantName(client, id);
  const withRecourse = (it: { readonly hasRecourse: boolean }) => (it.hasRecourse ? ", with recourse" : "");
  const notes: string[] = [];
  if (offer !== undefined && isTradable(offer.until)) {
    const price = await client.money(offer.price, currency);
    const terms =
      offer.repayment === undefined
        ? `for ${price}`
        : `as a pledge for a loan of ${price} and a repayment of ${await client.money(offer.repayment, currency)}`;
    notes.push(
      `Offered to ${await name(offer.to)} ${terms}${withRecourse(offer)}, until ${formatDeadline(offer.until)}.`,
    );
  }
  if (pledge !== undefined) {
    notes.push(
      `Pledged to ${await name(pledge.financier)} for ${await client.money(pledge.owed, currency)}${withRecourse(pledge)}.`,
    );
  }
  if (recourse !== undefined) notes.push(`Bought from ${await name(recourse)} with recourse.`);
  return notes;
}

async function loadInvoice(client: TaskClient, id: Id<"inv">) {
  const invoice = await client.require(invoices, id);
  const { status, debtor, recourseUntil } = invoice;
  const now = client.now();

  const found = await Promise.all(
    invoice.receivables.map(async (part) => {
      const record = await getIfReadable(client, receivables, part);
      const isTradable = (until: Nanos) => status === "OPEN" && now <= until;
      return record && { id: part, record, notes: await describePart(client, record, isTradable) };
    }),
  );
  const parts = found.filter((it) => it !== undefined);

  const step = nextInvoiceStep(invoice);
  const hidden = parts.reduce<number>((rest, it) => rest - it.record.amount, invoice.amount);
  const notes = [
    hidden > 0 &&
      `Receivables for ${await client.money(hidden, invoice.currency)} are private to their holders. One payment reaches them all.`,
    ORIGINS[invoice.origin],
    step !== undefined &&
      `If the ${step.by} has not paid by ${formatDeadline(step.until)}: ${step.otherwise}`,
    isOwed(invoice) && describeLateInterest(invoice.lateInterest),
    recourseUntil !== undefined &&
      `Holders with recourse can claim it until ${formatDeadline(recourseUntil)}.`,
    isOwed(invoice) && (await describeCredit(client, debtor)),
  ];

  const due = amountDue(invoice, await client.businessTime());
  return { id, invoice, title: await versionTitle(client, invoice.version), due, parts, notes };
}

export const RECEIVABLE_COLUMNS = tableColumns<
  Found<"rcv", Receivable> & { readonly notes: readonly string[] }
>((out) => {
  const money = out.moneyIn((it) => it.record.currency);
  return {
    id: out
      .reference(
        "Receivable",
        "rcv",
        (it) => it.id,
        (it) => shortId("rcv", it.id),
      )
      .only("text", "csv", "json"),
    record: out.raw(receivables.value, (it) => it.record),
    holder: out.participant("Holder", (it) => it.record.holder),
    amount: money("Face value", (it) => it.record.amount),
    paid: money("Paid", (it) => it.record.paid),
    status: out.state(receivableState, (it) => it.record),
    currency: out.currency((it) => it.record.currency),
    notes: out.texts("Notes", (it) => it.notes).optional(),
  };
});

export const showInvoice = read({
  name: "finance.invoice.show",
  summary: "Show what is owed on an invoice, and who holds its parts",
  examples: ['"Wheel hub" --as mia'],
  input: {
    invoice: subjectField(
      invoices,
      "The invoice's id or id prefix, or the title of its order's design",
      (client, text) => resolvePreferred(client, invoices, text, isOwed),
    ),
  },
  load: (client, { invoice }) => loadInvoice(client, invoice),
  isProven: true,
  title: (it) => `Invoice for ${it.title}`,
  output(out) {
    const money = out.moneyIn((it) => it.invoice.currency);
    return {
      ...out.record(invoices, ({ id, invoice }) => ({ id, record: invoice })),
      status: out.state(invoiceState, (it) => it.invoice),
      title: out.text("For", (it) => it.title).only("text", "json"),
      order: out.anyReference("Order", (it) => invoicedOrderText(it.invoice)),
      debtor: out.participant("Debtor", (it) => it.invoice.debtor),
      creditor: out.participant("Creditor", (it) => it.invoice.creditor),
      issuedAt: out.time("Issued", (it) => it.invoice.issuedAt),
      dueAt: out.time("Due date", (it) => it.invoice.dueAt),
      currency: out.currency((it) => it.invoice.currency),
      amount: money("Face value", (it) => it.invoice.amount),
      credited: money("Deducted by credit notes", (it) => it.invoice.credited),
      paid: money("Paid to holders", (it) => it.invoice.paid),
      pooled: money("Paid into the pool", (it) => it.invoice.pooled || undefined),
      interest: money(
        "Unpaid late interest",
        ({ due, invoice }) => Math.max(due + invoice.pooled - invoice.unpaid, 0) || undefined,
      ),
      amountDue: money("Left to pay", (it) => it.due),
      receivables: out.table(
        "Receivables",
        (it) => it.parts,
        () => RECEIVABLE_COLUMNS,
      ),
      notes: out.notes("", (it) => it.notes),
    };
  },
});

export const invoiceList = entityList(invoices, {
  title: "Invoices",
  description: "What you owe and have invoiced for orders with payment terms.",
  roles: { any: "All", debtor: "To pay", creditor: "Issued by you" },
  columns: (out) => ({
    design: out.reference("Invoice", "vers", (it) => it.record.version).only("web"),
    status: out.state(invoiceState, (it) => it.record),
    debtor: out.participant("Debtor", (it) => it.record.debtor).wide(),
    creditor: out.participant("Creditor", (it) => it.record.creditor).wide(),
    issued: out.time("Issued", (it) => it.record.issuedAt).wide(),
    due: out.time("Due", (it) => it.record.dueAt).wide(),
    amount: out.moneyIn((it) => it.record.currency)("Amount", (it) => it.record.amount),
  }),
});

export const receivableList = entityList(receivables, {
  title: "Receivables",
  description: "The parts of invoices that are owed, pledged or offered to you.",
  roles: {
    "holder,pledge,offer": "All",
    holder: "Owed to you",
    pledge: "Pledged to you",
    offer: "Offered to you",
  },
  columns: (out) => ({
    invoice: out.reference("Invoice", "inv", (it) => it.record.invoice),
    status: out.state(receivableState, (it) => it.record),
    holder: out.participant("Holder", (it) => it.record.holder).only("text"),
    amount: out.price("Amount", (it) => it.record),
    unpaid: out
      .moneyIn((it) => it.record.currency)("Unpaid", (it) => it.record.unpaid)
      .only("text"),
  }),
});
