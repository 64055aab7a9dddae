/** Everything that a party needs to know about an invoice. All of it is proven. */

import type { Amount, Id, Nanos } from "@touchmark/core";
import { amountDue, type Invoice, invoices, type Receivable, receivables } from "@touchmark/state";
import { versionTitle } from "../records/design-metadata.ts";
import { type Found, participantName } from "../records/names.ts";
import type { TaskClient } from "../runtime/client.ts";
import { getIfReadable } from "../runtime/ledger-reads.ts";
import { formatDeadline } from "../runtime/summary.ts";
import { describeCredit, describeLateInterest } from "../trade/order-summary.ts";

export interface InvoicePart extends Found<"rcv", Receivable> {
  /** One sentence each for an offer, a pledge and recourse. */
  readonly notes: readonly string[];
}

export interface InvoicePage {
  readonly invoice: Invoice;
  /** The title of the design. */
  readonly title: string;
  /** The payment that would close the invoice now. */
  readonly due: Amount;
  /** The receivables that the caller may read, and the face value of the others. */
  readonly parts: readonly InvoicePart[];
  readonly hiddenAmount: number;
  readonly notes: readonly string[];
}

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
  if (pledge !== undefined)
    notes.push(
      `Pledged to ${await name(pledge.financier)} for ${await client.money(pledge.owed, currency)}${withRecourse(pledge)}.`,
    );
  if (recourse !== undefined) notes.push(`Bought from ${await name(recourse)} with recourse.`);
  return notes;
}

export async function readInvoicePage(client: TaskClient, id: Id<"inv">): Promise<InvoicePage> {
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
  const isOwed = status === "OPEN" || status === "DEFAULTED";
  const notes = [
    ORIGINS[invoice.origin],
    status === "OPEN" && "What is still unpaid on the due date is debited from the debtor's balance.",
    isOwed && describeLateInterest(invoice.lateInterest),
    recourseUntil !== undefined &&
      `Holders with recourse can claim it until ${formatDeadline(recourseUntil)}.`,
    isOwed && (await describeCredit(client, debtor)),
  ];
  return {
    invoice,
    title: await versionTitle(client, invoice.version),
    due: amountDue(invoice, await client.businessTime()),
    parts,
    hiddenAmount: parts.reduce<number>((rest, it) => rest - it.record.amount, invoice.amount),
    notes: notes.filter((it) => it !== false),
  };
}
