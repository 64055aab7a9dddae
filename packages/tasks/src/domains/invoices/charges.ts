/** Reads the charge of an invoice or a settled order with proofs, for its export. */
import { InputError } from "@touchmark/client";
import { formatDecimal, shortId } from "@touchmark/client/text";
import { Amount, equalBytes, type Id, idToText } from "@touchmark/core";
import type { Charge } from "@touchmark/standards";
import {
  bpsOf,
  type Invoice,
  invoicedOrderText,
  invoices,
  type Order,
  type OrderOutcome,
  orderOutcomes,
  orders,
  type Receivable,
  receiptCharges,
  receivables,
} from "@touchmark/state";
import { versionTitle } from "../../records/design-metadata.ts";
import type { TaskClient } from "../../runtime/client.ts";
import { getIfReadable } from "../../runtime/ledger-reads.ts";
import { invoiceMoney, partyOf, purchaseCharge } from "./purchase-charges.ts";

type Settlement = Extract<OrderOutcome, { readonly kind: "settled" }>;

const BPS_DECIMALS = 2;
const ITEM_NAMES: Readonly<Record<Invoice["origin"], string>> = {
  order: "Maker's share of the order of",
  purchase: "Goods received on a purchase order, including",
  advance: "Unpaid advance on the order of",
  recourse: "Recourse for an unpaid invoice for",
};

function termsOf({ lateInterest: { bpsPerYear, capBps } }: Invoice): string {
  const payment = "Payable on the Touchmark ledger, which debits any unpaid amount on the due date.";
  if (bpsPerYear === 0 || capBps === 0) return payment;
  const rate = formatDecimal(bpsPerYear, BPS_DECIMALS);
  const cap = formatDecimal(capBps, BPS_DECIMALS);
  return `${payment} Late interest is ${rate}% a year, up to ${cap}% of the overdue amount, and is not included.`;
}

/** An undefined part is private to its holder, so the caller cannot know who is paid. */
function holdersOf({ creditor }: Invoice, parts: readonly (Receivable | undefined)[]) {
  const isHeldBy = (id: Id<"acct">) => parts.every((it) => it !== undefined && equalBytes(it.holder, id));
  const first = parts[0]?.holder;
  const isAssigned = parts.some((it) => it !== undefined && !equalBytes(it.holder, creditor));
  return { isAssigned, payee: isAssigned && first !== undefined && isHeldBy(first) ? first : undefined };
}

export async function readInvoiceCharge(client: TaskClient, id: Id<"inv">): Promise<Charge> {
  const invoice = await client.require(invoices, id);
  const { amount, unpaid, pooled, origin, shipment, credited = 0 } = invoice;
  const receipt = shipment && (await getIfReadable(client, receiptCharges, shipment));
  const goods = shipment && receipt && (await purchaseCharge(client, shipment));
  const parts = await Promise.all(invoice.receivables.map((it) => getIfReadable(client, receivables, it)));
  const { isAssigned, payee } = holdersOf(invoice, parts);

  const isSale = origin === "order" || origin === "purchase";
  // A later holder may not read the order, so the amounts come from the invoice alone.
  const order = isSale && invoice.order ? await getIfReadable(client, orders, invoice.order) : undefined;

  const isWaived =
    invoice.status === "WAIVED" ||
    amount - unpaid > invoice.paid ||
    parts.some((it) => it?.status === "WAIVED");
  const notes = [
    isAssigned &&
      "All or part of this claim has been assigned. A payment on the ledger reaches every holder.",
    ...(goods?.notes ?? []),
    credited > 0 &&
      `Separate credit notes reduce the amount due by ${await invoiceMoney(client, credited, invoice.currency)}.`,
    isWaived && "The paid amount includes a part that its holder waived.",
  ];

  return {
    id: idToText("inv", id),
    order: goods?.order ?? invoicedOrderText(invoice),
    issuedAt: invoice.issuedAt,
    dueAt: invoice.dueAt,
    deliveredAt: goods?.deliveredAt ?? order?.deliveredAt,
    seller: await partyOf(client, invoice.creditor),
    buyer: await partyOf(client, invoice.debtor),
    payee: payee && (await partyOf(client, payee)),
    isFinancial: !isSale,
    lines: goods?.lines ?? [
      {
        name: `${ITEM_NAMES[origin]} ${await versionTitle(client, invoice.version)}`,
        version: origin === "order" ? idToText("vers", invoice.version) : undefined,
        quantity: 1,
      },
    ],
    currency: await client.currency(invoice.currency),
    allowances: [],
    total: amount + credited,
    // A payment before the due date waits in the pool, but the debtor has made it.
    paid: Math.min(amount, amount - unpaid + pooled),
    paymentTerms: termsOf(invoice),
    taxBps: goods?.taxBps,
    notes: notes.filter((it) => it !== false),
  };
}

export async function readReceiptCharge(client: TaskClient, id: Id<"ship">): Promise<Charge> {
  const receipt = await getIfReadable(client, receiptCharges, id);
  if (receipt === undefined) {
    throw new InputError(
      `shipment ${shortId("ship", id)} has no charge that you can read`,
      "Name a received shipment that has a price or a purchase order.",
      "WRONG_STATUS",
    );
  }
  return await (receipt.invoice ? readInvoiceCharge(client, receipt.invoice) : purchaseCharge(client, id));
}

/** The buyer pays royalties and fees from escrow. The maker's share comes from escrow unless it is invoiced. */
function amountsOf({ terms }: Order, outcome: Settlement): Pick<Charge, "allowances" | "total"> {
  const { units, fund, kitFee, penalty, earned, invoice, charges } = outcome;
  const dues = fund + kitFee + terms.table.reduce((sum, it) => sum + it.amount * units, 0);
  const allowances = [
    { reason: "Penalty for late delivery", amount: penalty },
    {
      reason: "Price reduction by ruling or agreement",
      amount: terms.unitPrice * units - dues - penalty - earned,
    },
    ...(invoice === undefined
      ? []
      : [{ reason: `Invoiced separately as ${idToText("inv", invoice)}`, amount: earned }]),
  ];
  // A rate card's prices exclude tax, and the amounts of a charge include it.
  const withTax = (amount: number) => amount + bpsOf(Amount.of(amount), terms.charges?.taxBps ?? 0);
  return {
    allowances: allowances.filter((it) => it.amount > 0).map((it) => ({ ...it, amount: withTax(it.amount) })),
    total: dues + (invoice === undefined ? earned : 0) + (charges?.shipping ?? 0) + (charges?.tax ?? 0),
  };
}

export async function readOrderCharge(client: TaskClient, id: Id<"ordr">): Promise<Charge> {
  const order = await client.require(orders, id);
  const outcome = await client.get(orderOutcomes, id);
  const { terms, status } = order;
  const name = `order ${shortId("ordr", id)}`;
  if (outcome?.kind !== "settled") {
    throw new InputError(
      `${name} is ${status}, not SETTLED`,
      "Only a settled order has an invoice.",
      "WRONG_STATUS",
    );
  }

  const amounts = amountsOf(order, outcome);
  if (amounts.total === 0) {
    const advice = outcome.invoice && `Export its invoice ${idToText("inv", outcome.invoice)} instead.`;
    throw new InputError(
      `the buyer paid nothing from escrow for the goods of ${name}`,
      advice ?? "There is nothing to invoice.",
      "NOTHING_CHARGED",
    );
  }

  const fees = outcome.inspection;
  const shipping = outcome.charges?.shipping ?? 0;
  const money = (amount: number) => invoiceMoney(client, amount, terms.currency);
  const notes = [
    fees > 0 && `The buyer also paid ${await money(fees)} to the inspector. That amount is not included.`,
    shipping > 0 && `The price includes ${await money(shipping)} for shipping, before tax.`,
  ];

  return {
    ...amounts,
    id: idToText("ordr", id),
    order: idToText("ordr", id),
    issuedAt: outcome.at,
    dueAt: undefined,
    deliveredAt: order.deliveredAt,
    seller: await partyOf(client, terms.maker),
    buyer: await partyOf(client, terms.buyer),
    payee: undefined,
    isFinancial: false,
    lines: [
      {
        name: await versionTitle(client, terms.version),
        version: idToText("vers", terms.version),
        quantity: outcome.units,
      },
    ],
    currency: await client.currency(terms.currency),
    paid: amounts.total,
    paymentTerms: "Paid from escrow on the Touchmark ledger.",
    // A maker whose card adds no tax may have included it in its prices.
    taxBps: terms.charges?.taxBps || undefined,
    notes: notes.filter((it) => it !== false),
  };
}
