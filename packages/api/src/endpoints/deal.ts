/** The other party and the money of any record. The inbox, forms and pickers show them beside its name. */
import { Amount, type Id, toId } from "@touchmark/core";
import { amountDue, type BusinessTime, orderTotal, purchaseTotal } from "@touchmark/state";
import type { InboxItem } from "./inbox.ts";

export type Deal = Pick<InboxItem, "party" | "price">;
type Fields = Readonly<Record<string, unknown>>;

/** The first of these that is not the reader is the other party. */
const PARTY_FIELDS = [
  "creditor",
  "debtor",
  "owner",
  "buyer",
  "seller",
  "maker",
  "supplier",
  "provider",
  "customer",
  "producer",
  "sender",
  "receiver",
  "holder",
  "payer",
  "payee",
  "financier",
  "claimant",
  "warrantor",
  "grantee",
  "issuer",
  "certifier",
  "author",
  "funder",
];

function amountOf(kind: string, fields: Fields, time: BusinessTime): unknown {
  const { amount, deposit, terms, offer, lines, payment } = fields;
  if (kind === "inv") return amountDue(Object(fields), time);
  // An order that is paid outside the ledger can be in a currency that the ledger does not have.
  if (kind === "pord") return Object(payment).kind === "outside" ? undefined : purchaseTotal(Object(lines));
  if (kind === "ordr") return terms === undefined ? undefined : orderTotal(Object(terms));
  return Object(offer).price?.amount ?? amount ?? deposit;
}

export function dealOf(
  kind: string,
  record: unknown,
  isMe: (id: Id<"acct">) => boolean,
  time: BusinessTime,
): Deal {
  const fields: Fields = { ...Object(record).terms, ...Object(record) };
  // The community fund is only the formal issuer of a quality notice.
  if (kind === "rcll" && fields["cause"] !== "recall" && fields["cause"] !== "block") {
    return { party: undefined, price: undefined };
  }
  const party = PARTY_FIELDS.flatMap((role) => {
    const id = fields[role];
    return id instanceof Uint8Array ? [{ role, id: toId("acct", id) }] : [];
  }).find((it) => !isMe(it.id));
  const currency: unknown = fields["currency"] ?? Object(fields["offer"]).price?.currency;
  const amount = amountOf(kind, fields, time);
  const isPriced =
    typeof currency === "string" && typeof amount === "number" && Amount.is(amount) && amount > 0;
  return { party, price: isPriced ? { currency, amount } : undefined };
}
