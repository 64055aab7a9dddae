import { currencies, holds } from "@touchmark/state";
import { rowRule } from "../../indexer/row-rule.ts";
import { money } from "../../indexer/statements/payment-rule.ts";
import type { Domain } from "../domain.ts";
import { PAYMENT_INBOX } from "./inbox.ts";

export const paymentsDomain: Domain = {
  name: "payments",
  rows: [
    rowRule("hold", holds, ({ owner }, { id }) => ({
      held: owner.kind === "redemption" ? { redemption: id } : { payment: id },
    })),
  ],
  inbox: PAYMENT_INBOX,
  payments: {
    "pay.transferred": ({ currency, amount, from, to }) => [
      { currency, amount, reason: "transfer", from, to },
    ],
    "pay.posted": (it) => [{ ...money(it), reason: "hold", from: it.payer, to: it.payee }],
    "currency.minted": (it) => [{ ...money(it), reason: "mint", to: it.to }],
    "currency.honoured": (it) => [{ ...money(it), reason: "redemption", from: it.holder }],
    "currency.burned": (it, state) => [
      { ...money(it), reason: "burn", from: state.get(currencies, it.currency)?.issuer },
    ],
  },
  routes: async () => (await import("./routes.ts")).PAYMENT_ROUTES,
};
