import { idToText } from "@touchmark/core";
import type { EventOf } from "@touchmark/state";
import type { EventRules } from "../../indexer/event-rule.ts";
import { money, type Payment, type PaymentsOf } from "../../indexer/statements/payment-rule.ts";
import { invoicePayment } from "../invoices/payments.ts";

const receivablePrice: PaymentsOf<"receivable.sold" | "receivable.pledged"> = (it) => [
  { ...invoicePayment({ ...it, amount: it.price }, "receivable"), from: it.to, to: it.from },
];

function advancePayment(it: EventOf<"advance.funded" | "advance.ended">): Payment {
  return { ...money(it), reason: "advance", record: idToText("ordr", it.order) };
}

export const FINANCE_PAYMENTS: EventRules<Payment> = {
  "receivable.sold": receivablePrice,
  "receivable.pledged": receivablePrice,
  "receivable.redeemed": (it) => [{ ...invoicePayment(it, "receivable"), from: it.holder, to: it.financier }],
  "advance.funded": (it) => [{ ...advancePayment(it), from: it.financier, to: it.maker }],
  "advance.ended": (it) => [{ ...advancePayment(it), from: it.maker, to: it.financier }],
};
