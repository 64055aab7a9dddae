import { idToText } from "@touchmark/core";
import { kits } from "@touchmark/state";
import type { EventRules } from "../../indexer/event-rule.ts";
import { fundOf, money, type Payment, type PaymentsOf } from "../../indexer/statements/payment-rule.ts";

const royalties: PaymentsOf<"design.royaltiesPaid"> = ({ currency, version, payees }) => {
  const common = { currency, version, record: idToText("vers", version) };
  return payees.map(({ payee, amount }) => ({ ...common, reason: "royalty", to: payee, amount }));
};

const kitFee: PaymentsOf<"kit.feePaid"> = (it, state) => {
  const version = state.get(kits, it.kit)?.version;
  return [{ ...money(it), reason: "kitFee", to: it.payee, version, record: idToText("kit", it.kit) }];
};

const contestBond: PaymentsOf<"design.contestDismissed"> = (it, state) => {
  const parties = { from: it.contester, to: fundOf(state) };
  return [
    {
      currency: it.currency,
      amount: it.bond,
      ...parties,
      reason: "bond",
      record: idToText("vers", it.version),
    },
  ];
};

export const DESIGN_PAYMENTS: EventRules<Payment> = {
  "design.royaltiesPaid": royalties,
  "kit.feePaid": kitFee,
  "design.contestDismissed": contestBond,
};
