import type { MovementReason } from "@touchmark/api";
import { type Id, idToText } from "@touchmark/core";
import type { EventRules } from "../../indexer/event-rule.ts";
import { type Money, money, type Payment } from "../../indexer/statements/payment-rule.ts";

export function invoicePayment(it: Money & { readonly invoice: Id<"inv"> }, reason: MovementReason): Payment {
  return { ...money(it), reason, record: idToText("inv", it.invoice) };
}

export const INVOICE_PAYMENTS: EventRules<Payment> = {
  "invoice.distributed": (it) => [{ ...invoicePayment(it, "invoice"), from: it.debtor }],
  "receivable.paid": (it) => [{ ...invoicePayment(it, "invoice"), to: it.payee }],
};
