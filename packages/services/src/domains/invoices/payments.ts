import type { MovementReason } from "@touchmark/api";
import { type Id, idToText } from "@touchmark/core";
import { invoices, type StateView } from "@touchmark/state";
import type { EventRules } from "../../indexer/event-rule.ts";
import { type Money, money, type Payment } from "../../indexer/statements/payment-rule.ts";

export function invoicePayment(it: Money & { readonly invoice: Id<"inv"> }, reason: MovementReason): Payment {
  return { ...money(it), reason, record: idToText("inv", it.invoice) };
}

function reasonOf(state: StateView, invoice: Id<"inv">): MovementReason {
  return state.get(invoices, invoice)?.origin === "credit" ? "creditNote" : "invoice";
}

export const INVOICE_PAYMENTS: EventRules<Payment> = {
  "invoice.distributed": (it, state) => [
    { ...invoicePayment(it, reasonOf(state, it.invoice)), from: it.debtor },
  ],
  "receivable.paid": (it, state) => [{ ...invoicePayment(it, reasonOf(state, it.invoice)), to: it.payee }],
};
