import { advances } from "@touchmark/state";
import { entityList } from "../../declarations/entity-list.ts";
import { advanceState } from "./states.ts";

export const advanceList = entityList(advances, {
  title: "Advances",
  description: "Loans against orders that are in escrow.",
  columns(out) {
    const money = out.moneyIn((it) => it.record.currency);
    return {
      design: out.reference("Order", "vers", (it) => it.record.version).only("web"),
      status: out.state(advanceState, (it) => it.record),
      maker: out.participant("Maker", (it) => it.record.maker).wide(),
      financier: out.participant("Financier", (it) => it.record.financier).wide(),
      amount: money("Amount", (it) => it.record.amount).wide(),
      repayment: money("Repayment", (it) => it.record.repayment),
    };
  },
});
