/**
 * Records of supply-chain finance. An invoice is a debt. A receivable is one holder's part of an invoice, in a
 * record of its own so that neither the debtor nor other holders learn who holds it and at what price.
 */
import {
  Amount,
  boolean,
  Duration,
  type Id,
  idSchema,
  idToText,
  integer,
  list,
  must,
  Nanos,
  optional,
  trailing,
  tuple,
  type ValueOf,
} from "@touchmark/core";
import {
  acct,
  canRead,
  choice,
  countSchema,
  currencyCode,
  entity,
  isAmong,
  keyParties,
  keyspace,
  type Manifest,
  membersAnd,
  recordParties,
} from "@touchmark/engine";
import { bps, versionId } from "./designs.ts";

export const invoiceId = idSchema("inv");
export const receivableId = idSchema("rcv");
export const advanceId = idSchema("advn");

export const INVOICE_PARTS_MAX = 32;

/** FI-9: simple interest on an overdue amount. The cap is a share of the amount unpaid at maturity. */
export const lateInterestSchema = tuple({ bpsPerYear: bps, capBps: bps });
export type LateInterest = ValueOf<typeof lateInterestSchema>;

/** FI-1: the maker's share of an order is due `period` after settlement, instead of being held in escrow. */
export const paymentTermsSchema = tuple({ period: Duration.schema, lateInterest: lateInterestSchema });
export type PaymentTerms = ValueOf<typeof paymentTermsSchema>;

/** The terms of a sale or pledge. The recipient repeats them to accept. */
export const receivableTermsFields = {
  amount: Amount.schema,
  /** What the recipient pays: the sale price, or the loan that a pledge secures. */
  price: Amount.schema,
  /** Set for a pledge: what the financier receives from the receivable before its holder does. */
  repayment: optional(Amount.schema),
  /** FI-10: whether the holder owes the recipient what the debtor fails to pay. */
  hasRecourse: boolean,
} as const;

const receivable = tuple({
  invoice: invoiceId,
  holder: acct,
  currency: currencyCode,
  /** The share of the invoice's face value, and how much of it is still unpaid. */
  amount: Amount.schema,
  unpaid: Amount.schema,
  /** Interest that has been charged and not yet paid. */
  interest: Amount.schema,
  /** Everything that the debtor has paid for this receivable, including interest. */
  paid: Amount.schema,
  /** FI-4: the most receivables that this one can become, counting itself. */
  partsMax: integer(1, INVOICE_PARTS_MAX),
  /** FI-10: the participant that sold the receivable to its holder with recourse. */
  recourse: optional(acct),
  offer: optional(
    tuple({
      to: acct,
      price: Amount.schema,
      repayment: optional(Amount.schema),
      hasRecourse: boolean,
      until: Nanos.schema,
    }),
  ),
  pledge: optional(tuple({ financier: acct, owed: Amount.schema, hasRecourse: boolean })),
  status: choice(["OPEN", "PAID", "WAIVED"]),
});
export type Receivable = ValueOf<typeof receivable>;
export const receivables = entity(
  keyspace(
    "receivables",
    281,
    receivableId,
    receivable,
    recordParties(
      "The holder, the recipient of an offer, the financier of a pledge and a seller with recourse",
      (member, it) => isAmong(member, [it.holder, it.offer?.to, it.pledge?.financier, it.recourse]),
    ),
  ),
  {
    noun: "receivable",
    namedBy: "invoice",
    columns: ["status", "currency", "amount", "unpaid", "holder"],
    linkIndex: 39,
  },
);

export const invoiceOrigin = choice(["order", "advance", "recourse", "purchase"]);

const invoice = tuple({
  debtor: acct,
  /** The first holder. */
  creditor: acct,
  /** Why the debt exists, and the order and design that it goes back to. */
  origin: invoiceOrigin,
  order: optional(idSchema("ordr")),
  version: versionId,
  currency: currencyCode,
  /** The face value, and how much of it has not been paid to holders or waived. */
  amount: Amount.schema,
  unpaid: Amount.schema,
  issuedAt: Nanos.schema,
  dueAt: Nanos.schema,
  lateInterest: lateInterestSchema,
  /** FI-7: the hold with the debtor's payments before maturity, and its balance. Only the debtor can read it. */
  pool: optional(idSchema("hold")),
  pooled: Amount.schema,
  /** FI-9: unpaid interest, the days that have been charged, and how much more the cap allows. */
  interest: Amount.schema,
  interestDays: countSchema,
  interestLeft: Amount.schema,
  /** L-54: the total length of pauses before the default. Later pauses carry no interest. */
  pausedBefore: Duration.schema,
  /** Everything that holders have been paid, including interest. */
  paid: Amount.schema,
  /** FI-10: set while holders can claim recourse. */
  recourseUntil: optional(Nanos.schema),
  receivables: list(receivableId, 1, INVOICE_PARTS_MAX),
  /** WAIVED: nothing is owed, but at least one holder gave up its claim. */
  status: choice(["OPEN", "DEFAULTED", "PAID", "WAIVED"]),
  /** PO-5: set instead of `order`. `version` is then the first part that was received. */
  purchaseOrder: trailing(idSchema("pord")),
  /** The receipt that it charges. */
  shipment: trailing(idSchema("ship")),
  /** RT-7: what credit notes have deducted from `amount`. */
  credited: trailing(Amount.schema),
});
export type Invoice = ValueOf<typeof invoice>;

/** The id of the order or purchase order that an invoice goes back to. */
export function invoicedOrderText({ order, purchaseOrder }: Invoice): string {
  return order === undefined
    ? idToText("pord", must(purchaseOrder, "the invoice's purchase order"))
    : idToText("ordr", order);
}

export const invoices = entity(
  keyspace(
    "invoices",
    280,
    invoiceId,
    invoice,
    recordParties<Id<"inv">, Invoice>(
      "The debtor, the first creditor and the readers of its receivables",
      (member, it) =>
        isAmong(member, [it.debtor, it.creditor]) ||
        it.receivables.some((id) => canRead(member, receivables, id)),
    ),
  ),
  {
    noun: "invoice",
    namedBy: "version",
    columns: ["status", "currency", "amount", "dueAt", "debtor"],
    linkIndex: 38,
  },
);

const advance = tuple({
  order: idSchema("ordr"),
  version: versionId,
  maker: acct,
  financier: acct,
  currency: currencyCode,
  /** What the financier pays out, and what it is owed. */
  amount: Amount.schema,
  repayment: Amount.schema,
  /** Applies to the invoice for a shortfall. */
  lateInterest: lateInterestSchema,
  /** FI-14: the invoice against the maker for what the order did not repay. */
  shortfall: optional(invoiceId),
  status: choice(["REQUESTED", "FUNDED", "REPAID", "INVOICED", "CANCELLED"]),
});
export type Advance = ValueOf<typeof advance>;
export const advances = entity(
  keyspace(
    "advances",
    282,
    advanceId,
    advance,
    recordParties("The maker and the financier", (member, it) => isAmong(member, [it.maker, it.financier])),
  ),
  {
    noun: "advance",
    namedBy: "version",
    columns: ["status", "currency", "amount", "repayment", "maker"],
    linkIndex: 40,
  },
);

/** FI-8: how many invoices a participant has ever defaulted on, and how many of those are still unpaid. */
const creditRecord = tuple({ defaults: countSchema, overdue: countSchema });
export type CreditRecord = ValueOf<typeof creditRecord>;
export const NO_DEFAULTS: CreditRecord = { defaults: 0, overdue: 0 };
export const creditRecords = keyspace(
  "creditRecords",
  283,
  acct,
  creditRecord,
  membersAnd(keyParties("The participant", (id) => [id])),
);

export const invoicesManifest = {
  name: "invoices",
  keyspaces: [invoices, receivables, creditRecords],
  commands: {
    invoice: "View and pay the invoices of orders with payment terms",
    receivable: "Manage your part of an invoice",
  },
  refusals: {
    IN_DEFAULT: [1600, "Participant has an invoice in default", "Pay it before taking on new debt."],
    RECEIVABLE_PLEDGED: [1601, "Receivable is pledged", "Repay the loan first."],
  },
  staffAreas: {
    accounts: { reads: ["invoices", "receivables"], events: ["invoice", "receivable"] },
    company: { reads: ["creditRecords"] },
  },
} as const satisfies Manifest;

export const financeManifest = {
  name: "finance",
  keyspaces: [advances],
  commands: {
    advance: "Borrow against an order that is in escrow",
  },
  refusals: {
    RECEIVABLE_OFFERED: [1602, "Receivable is already on offer", "Cancel that offer first."],
    AMOUNT_NOT_COVERED: [
      1603,
      "Amount is more than what backs it",
      "The price or loan must not exceed the repayment, nor either of them the face value or your share of the order.",
    ],
    TOO_MANY_PARTS: [1604, "Receivable cannot be split any further", "Offer all of it."],
    NO_RECOURSE: [
      1605,
      "Sender has no recourse for this receivable",
      "Recourse must be agreed in the sale or pledge, and claimed in time after a default.",
    ],
    NOT_IN_ESCROW: [
      1606,
      "Maker's share of the order is not in escrow",
      "Sell or pledge the order's invoice after settlement instead.",
    ],
    CONSENT_MISSING: [
      1607,
      "Financier of the order's advance has not consented",
      "Propose the change and ask the financier to consent, or have the maker repay the advance. To take units back, first have them offered to the maker, because a later offer by the buyer ends the consent. Then propose a settlement that voids them.",
    ],
  },
  staffAreas: { accounts: { reads: ["advances"], events: ["advance"] } },
} as const satisfies Manifest;
