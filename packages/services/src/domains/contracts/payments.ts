import { idToText } from "@touchmark/core";
import type { EventOf } from "@touchmark/state";
import type { EventRules } from "../../indexer/event-rule.ts";
import type { Payment, PaymentsOf } from "../../indexer/statements/payment-rule.ts";

function contractPayment(
  it: EventOf<"contract.billed" | "contract.disputeEnded" | "contract.closed">,
  amount: number,
): Payment {
  const parties = { from: it.customer, to: it.provider };
  return {
    currency: it.currency,
    amount,
    ...parties,
    reason: "contract",
    record: idToText("ctrt", it.contract),
  };
}

const disputePayments: PaymentsOf<"contract.disputeEnded"> = (it) => {
  const payment = contractPayment(it, it.toProvider);
  return [payment, { ...payment, reason: "arbiter", amount: it.fee, from: it.feeFrom, to: it.arbiter }];
};

export const CONTRACT_PAYMENTS: EventRules<Payment> = {
  "contract.billed": (it) => [contractPayment(it, it.paid)],
  "contract.disputeEnded": disputePayments,
  "contract.closed": (it) => [contractPayment(it, it.toProvider)],
};
