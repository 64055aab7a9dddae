import type { Domain } from "../domain.ts";
import { CONTRACT_INBOX } from "./inbox.ts";
import { CONTRACT_PAYMENTS } from "./payments.ts";
import { CONTRACT_ROWS } from "./rows.ts";

export const contractsDomain: Domain = {
  name: "contracts",
  tables: [
    {
      name: "contracts",
      columns: `id TEXT PRIMARY KEY, unit TEXT NOT NULL, provider TEXT NOT NULL, customer TEXT NOT NULL, meter TEXT,
      started_at INTEGER, periods INTEGER NOT NULL, settled INTEGER NOT NULL, currency TEXT NOT NULL,
      paid INTEGER NOT NULL, arrears INTEGER NOT NULL, status TEXT NOT NULL`,
      recordColumn: "id",
    },
  ],
  rows: CONTRACT_ROWS,
  inbox: CONTRACT_INBOX,
  payments: CONTRACT_PAYMENTS,
};
