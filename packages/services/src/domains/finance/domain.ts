import { advances, invoices, orders } from "@touchmark/state";
import { rowRule } from "../../indexer/row-rule.ts";
import type { Domain } from "../domain.ts";
import { FINANCE_INBOX } from "./inbox.ts";
import { FINANCE_PAYMENTS } from "./payments.ts";

export const financeDomain: Domain = {
  name: "finance",
  rows: [
    rowRule("advn", advances, ({ version }) => ({ version })),
    // A financier's inbox lists an advance by the deadline of its order, and a receivable by that of its invoice.
    rowRule("ordr", orders, ({ advance }) => ({ related: advance ? [{ kind: "advn", id: advance }] : [] })),
    rowRule("inv", invoices, ({ receivables }) => ({
      related: receivables.map((id) => ({ kind: "rcv", id })),
    })),
  ],
  inbox: FINANCE_INBOX,
  payments: FINANCE_PAYMENTS,
};
