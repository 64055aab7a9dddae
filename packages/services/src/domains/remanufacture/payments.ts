import { idToText } from "@touchmark/core";
import type { EventRules } from "../../indexer/event-rule.ts";
import { money, type Payment, type PaymentsOf } from "../../indexer/statements/payment-rule.ts";

const remanufactureRoyalty: PaymentsOf<"licence.remanufactured"> = ({
  currency,
  royalty,
  grantee,
  licence,
}) => [
  { currency, amount: royalty, from: grantee, reason: "remanufacture", record: idToText("licn", licence) },
];

const forfeitedCoreDeposit: PaymentsOf<"core.depositEnded"> = (it) => {
  if (it.outcome !== "FORFEITED") return [];
  const parties = { from: it.buyer, to: it.seller };
  return [{ ...money(it), ...parties, reason: "coreDeposit", record: idToText("core", it.deposit) }];
};

export const REMANUFACTURE_PAYMENTS: EventRules<Payment> = {
  "licence.remanufactured": remanufactureRoyalty,
  "core.depositEnded": forfeitedCoreDeposit,
};
