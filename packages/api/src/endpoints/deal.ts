/** The other party and the money of any record. The inbox, forms and pickers show them beside its name. */
import { Amount, type Id, propertiesOf, toId } from "@touchmark/core";
import {
  amountDue,
  type BusinessTime,
  invoices,
  isRecordOf,
  orders,
  orderTotal,
  purchaseOrders,
  purchaseTotal,
} from "@touchmark/state";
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

function offeredPrice({ offer }: Fields): Fields {
  return propertiesOf(propertiesOf(offer)["price"]);
}

function amountOf(kind: string, record: unknown, fields: Fields, time: BusinessTime): unknown {
  if (isRecordOf(invoices, kind, record)) return amountDue(record, time);
  if (isRecordOf(purchaseOrders, kind, record)) {
    // An order that is paid outside the ledger can be in a currency that the ledger does not have.
    return record.payment.kind === "outside" ? undefined : purchaseTotal(record.lines);
  }
  if (isRecordOf(orders, kind, record)) return orderTotal(record.terms);
  return offeredPrice(fields)["amount"] ?? fields["amount"] ?? fields["deposit"];
}

export function dealOf(
  kind: string,
  record: unknown,
  isMe: (id: Id<"acct">) => boolean,
  time: BusinessTime,
): Deal {
  const own = propertiesOf(record);
  const fields: Fields = { ...propertiesOf(own["terms"]), ...own };
  // The community fund is only the formal issuer of a quality notice.
  if (kind === "rcll" && fields["cause"] !== "recall" && fields["cause"] !== "block") {
    return { party: undefined, price: undefined };
  }
  const party = PARTY_FIELDS.flatMap((role) => {
    const id = fields[role];
    return id instanceof Uint8Array ? [{ role, id: toId("acct", id) }] : [];
  }).find((it) => !isMe(it.id));
  const currency = fields["currency"] ?? offeredPrice(fields)["currency"];
  const amount = amountOf(kind, record, fields, time);
  const isPriced =
    typeof currency === "string" && typeof amount === "number" && Amount.is(amount) && amount > 0;
  return { party, price: isPriced ? { currency, amount } : undefined };
}
