import { idToText } from "@touchmark/core";
import { money, type PaymentsOf } from "../../indexer/statements/payment-rule.ts";
import type { Domain } from "../domain.ts";
import { RECALL_INBOX } from "./inbox.ts";
import { locationRows, RECALL_ROWS } from "./rows.ts";
import { WITHDRAWAL_TABLES } from "./withdrawals.ts";

const recallRefund: PaymentsOf<"unit.recallRefunded"> = (it) => {
  const parties = { from: it.issuer, to: it.owner };
  return [{ ...money(it), ...parties, reason: "recallRefund", record: idToText("rcll", it.recall) }];
};

export const recallsDomain: Domain = {
  name: "recalls",
  tables: [
    {
      name: "recall_marks",
      columns: `subject TEXT NOT NULL, recall TEXT NOT NULL, party TEXT NOT NULL, outcome TEXT NOT NULL,
      is_waiting INTEGER NOT NULL, PRIMARY KEY (subject, recall, party)`,
      indexes: {
        marks_by_party: "(party, recall, subject)",
        waiting_marks: "(party, is_waiting, recall, outcome)",
      },
      recordColumn: "subject",
    },
    {
      name: "remedy_steps",
      columns: `unit TEXT NOT NULL, recall TEXT NOT NULL, party TEXT NOT NULL, step TEXT NOT NULL,
      deadline INTEGER NOT NULL, PRIMARY KEY (unit, recall, step)`,
      indexes: {
        remedy_steps_by_party: "(party, step, recall, unit)",
        remedy_deadlines_by_recall: "(party, step, recall, deadline)",
        remedy_deadlines_by_unit: "(party, step, unit, deadline)",
      },
      recordColumn: "unit",
    },
    {
      name: "unit_locations",
      columns: `height INTEGER NOT NULL, position INTEGER NOT NULL, time INTEGER NOT NULL, unit TEXT NOT NULL,
      source TEXT NOT NULL, country TEXT NOT NULL, PRIMARY KEY (height, position)`,
      isHistory: true,
      rowsOf: locationRows,
      withoutRowid: true,
    },
    ...WITHDRAWAL_TABLES,
  ],
  rows: RECALL_ROWS,
  inbox: RECALL_INBOX,
  payments: { "unit.recallRefunded": recallRefund },
  routes: async () => (await import("./routes.ts")).RECALL_ROUTES,
};
