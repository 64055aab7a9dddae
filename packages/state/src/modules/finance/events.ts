/** The events of financing. No event that a debtor can read names a later holder. */
import { Amount, digestSchema, Nanos } from "@touchmark/core";
import { acct, event, moneyFields, named, readersOf } from "@touchmark/engine";
import { invoiceId, receivableId, receivableTermsFields } from "../../records/finance.ts";
import { orderId, orders } from "../../records/orders.ts";
import { loan, loanParties, part } from "../invoices/events.ts";

const deal = { ...part, from: acct, to: acct, currency: moneyFields.currency, ...receivableTermsFields };

/** `receivable` is new, and took `amount` from `source`. */
export const receivableSplit = event(
  "receivable.split",
  1610,
  { ...part, source: receivableId, holder: acct, ...moneyFields },
  named("holder"),
);
export const receivableOffered = event(
  "receivable.offered",
  1611,
  { ...deal, until: Nanos.schema },
  named("from", "to"),
);
export const receivableRescinded = event(
  "receivable.rescinded",
  1612,
  { ...part, from: acct, to: acct },
  named("from", "to"),
);
export const receivableSold = event("receivable.sold", 1613, deal, named("from", "to"));
export const receivablePledged = event("receivable.pledged", 1614, deal, named("from", "to"));
export const receivableRedeemed = event(
  "receivable.redeemed",
  1615,
  { ...part, holder: acct, financier: acct, ...moneyFields },
  named("holder", "financier"),
);
/** `claim` is the new invoice against `seller`, which is the receivable's unencumbered holder again. */
export const receivableReturned = event(
  "receivable.returned",
  1617,
  { ...part, by: acct, seller: acct, claim: invoiceId },
  named("by", "seller"),
);

export const advanceRequested = event(
  "advance.requested",
  1630,
  { ...loan, ...moneyFields, repayment: Amount.schema },
  loanParties,
);
export const advanceFunded = event("advance.funded", 1632, { ...loan, ...moneyFields }, loanParties);
export const advanceConsented = event(
  "advance.consented",
  1633,
  { order: orderId, digest: digestSchema },
  readersOf(orders, "order"),
);
