import { type Advance, advances } from "@touchmark/state";
import { entityList } from "../../declarations/entity-list.ts";
import type { Badges } from "../../declarations/output.ts";

export const ADVANCE_STATUSES: Badges<Advance["status"]> = {
  REQUESTED: ["Requested", "warning"],
  FUNDED: ["Funded", "info"],
  REPAID: ["Repaid", "success"],
  INVOICED: ["Shortfall invoiced", "warning"],
  CANCELLED: ["Cancelled", "neutral"],
};

export const advanceList = entityList(advances, {
  title: "Advances",
  description: "Loans against orders that are in escrow.",
  columns(out) {
    const money = out.moneyIn((it) => it.record.currency);
    return {
      design: out.reference("Order", "vers", (it) => it.record.version).only("web"),
      status: out.status(ADVANCE_STATUSES, (it) => it.record.status),
      maker: out.participant("Maker", (it) => it.record.maker).wide(),
      financier: out.participant("Financier", (it) => it.record.financier).wide(),
      amount: money("Amount", (it) => it.record.amount).wide(),
      repayment: money("Repayment", (it) => it.record.repayment),
    };
  },
});
