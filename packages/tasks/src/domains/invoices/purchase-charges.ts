/** Reads the charge of a receipt or a credit note with proofs, for its export. */

import { InputError } from "@touchmark/client";
import { COMMAND_NOTATION, formatMoney } from "@touchmark/client/text";
import { type Id, idToText, must } from "@touchmark/core";
import type { Charge, LedgerParty } from "@touchmark/standards";
import { type CreditNote, creditNotes, grossPrice, shipments } from "@touchmark/state";
import { participantName } from "../../records/names.ts";
import type { TaskClient } from "../../runtime/client.ts";
import { readChargedLines } from "../../shared/purchasing/credit-page.ts";

/** An e-invoice is the same file, whether a command or a page writes it. */
export async function invoiceMoney(client: TaskClient, amount: number, currency: string): Promise<string> {
  return formatMoney(amount, await client.currency(currency), COMMAND_NOTATION.number);
}

export async function partyOf(client: TaskClient, id: Id<"acct">): Promise<LedgerParty> {
  return { id: idToText("acct", id), name: await participantName(client, id) };
}

/** Ignores any invoice on the ledger. With `note`, the lines are those of that credit note. */
export async function purchaseCharge(
  client: TaskClient,
  shipment: Id<"ship">,
  note?: CreditNote,
): Promise<Charge> {
  const { charge, order, currency, rows, total } = await readChargedLines(client, shipment, note?.lines);
  const { endedAt, reference } = await client.require(shipments, shipment);
  if (total === undefined) {
    throw new InputError(
      `you cannot read a price for every line of ${order?.reference ?? reference}`,
      "If the prices are hidden, export with a key that can open them.",
      "NOTHING_CHARGED",
    );
  }

  const [taxBps, ...otherRates] = new Set(rows.flatMap((it) => it.price?.vatBps ?? []));
  if (otherRates.length > 0) {
    throw new InputError(
      `the goods of ${reference} have different VAT rates, but an export has only one`,
      "Issue this document in your accounting system.",
    );
  }

  const isPaidOutside = order?.payment.kind === "outside";
  return {
    id: idToText("ship", shipment),
    order: order?.reference ?? reference,
    issuedAt: must(endedAt, "the time of the receipt"),
    dueAt: undefined,
    deliveredAt: endedAt,
    seller: await partyOf(client, charge.supplier),
    buyer: await partyOf(client, charge.buyer),
    payee: undefined,
    isFinancial: false,
    lines: rows.map((it) => ({
      name: it.part,
      version: it.version && idToText("vers", it.version),
      ...(it.line !== undefined && { orderLine: it.line + 1 }),
      quantity: it.quantity,
      unit: it.unit,
      price: it.price && grossPrice(it.price),
      amount: it.amount,
    })),
    currency,
    allowances: [],
    total,
    paid: isPaidOutside ? 0 : total,
    isPaidOutside,
    taxBps,
    paymentTerms: isPaidOutside ? "Payable as agreed." : "Paid at receipt on the Touchmark ledger.",
    notes: [`Delivery note ${reference}.`],
  };
}

export async function readCreditCharge(client: TaskClient, id: Id<"crdn">): Promise<Charge> {
  const note = await client.require(creditNotes, id);
  const { invoice, deducted, covered, refunded } = note;
  const charge = await purchaseCharge(client, note.shipment, note);
  const terms = [
    deducted > 0 && `${await invoiceMoney(client, deducted, note.currency)} is deducted from the invoice.`,
    covered > 0 &&
      `${await invoiceMoney(client, covered, note.currency)} was paid towards the invoice for the buyer.`,
    refunded > 0 && `${await invoiceMoney(client, refunded, note.currency)} was refunded.`,
  ];
  return {
    ...charge,
    id: idToText("crdn", id),
    credits: invoice === undefined ? charge.id : idToText("inv", invoice),
    issuedAt: note.issuedAt,
    ...(note.lines.length === 0 && {
      lines: [{ name: "Price reduction", version: undefined, quantity: 1 }],
      total: note.amount,
    }),
    paid: 0,
    paymentTerms: terms.filter((it) => it !== false).join(" ") || "Settled as agreed.",
    notes: [...charge.notes, `${note.reference}: ${note.reason}`],
  };
}
