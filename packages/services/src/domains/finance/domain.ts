import { advances } from "@touchmark/state";
import { rowRule } from "../../indexer/row-rule.ts";
import type { Domain } from "../domain.ts";
import { FINANCE_INBOX } from "./inbox.ts";
import { FINANCE_PAYMENTS } from "./payments.ts";

export const financeDomain: Domain = {
  name: "finance",
  rows: [rowRule("advn", advances, ({ version }) => ({ version }))],
  inbox: FINANCE_INBOX,
  payments: FINANCE_PAYMENTS,
};
