import { idToText } from "@touchmark/core";
import { orders, rfqs } from "@touchmark/state";
import type { EventRules } from "../../indexer/event-rule.ts";
import { fundOf, money, type Payment, type PaymentsOf } from "../../indexer/statements/payment-rule.ts";

const settlement: PaymentsOf<"order.settled"> = (it, state) => {
  const { buyer, maker } = it;
  const order = { currency: it.currency, record: idToText("ordr", it.order) };
  // Under payment terms, the maker's share moves when the invoice is paid.
  const earned = it.invoice === undefined ? it.earned : 0;
  const price = earned + it.fund + it.royalties + it.kitFee;
  return [
    { ...order, reason: "order", from: buyer, amount: price },
    { ...order, reason: "order", to: maker, amount: earned },
    { ...order, reason: "shipping", from: buyer, to: maker, amount: it.charges?.shipping ?? 0 },
    { ...order, reason: "tax", from: buyer, to: maker, amount: it.charges?.tax ?? 0 },
    { ...order, reason: "fund", to: fundOf(state), amount: it.fund },
    { ...order, reason: "bond", from: maker, to: buyer, amount: it.forfeited },
  ];
};

const orderPayment: PaymentsOf<"order.paid"> = (it, state) => {
  const terms = state.get(orders, it.order)?.terms;
  const { currency, amount, fromBond, what: reason } = it;
  const common = { currency, reason, record: idToText("ordr", it.order), to: it.payee };
  return [
    { ...common, from: terms?.buyer, amount: amount - fromBond },
    { ...common, from: terms?.maker, amount: fromBond },
  ];
};

const forfeitedDeposit: PaymentsOf<"rfq.bidEnded"> = (it, state) => {
  const agreement = state.get(rfqs, it.rfq)?.agreement;
  if (it.status !== "FORFEITED" || agreement === undefined) return [];
  const parties = { from: it.bidder, to: fundOf(state), isPayerHidden: true };
  const { currency, bond: amount } = agreement;
  return [{ ...parties, reason: "bond", currency, amount, record: idToText("rfq", it.rfq) }];
};

const compensation: PaymentsOf<"rfq.compensated"> = (it, state) => {
  const parties = { from: state.get(rfqs, it.rfq)?.buyer, to: it.bidder };
  return [{ ...money(it), ...parties, reason: "compensation", record: idToText("rfq", it.rfq) }];
};

const bidBonus: PaymentsOf<"order.bonusPaid"> = (it) => {
  const parties = { from: it.buyer, to: it.maker };
  return [{ ...money(it), ...parties, reason: "bidBonus", record: idToText("ordr", it.order) }];
};

export const TRADE_PAYMENTS: EventRules<Payment> = {
  "order.settled": settlement,
  "order.paid": orderPayment,
  "rfq.bidEnded": forfeitedDeposit,
  "rfq.compensated": compensation,
  "order.bonusPaid": bidBonus,
};
