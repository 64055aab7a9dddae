import type { Domain } from "../domain.ts";
import { REMANUFACTURE_INBOX } from "./inbox.ts";
import { REMANUFACTURE_PAYMENTS } from "./payments.ts";
import { REMANUFACTURE_ROWS } from "./rows.ts";

export const remanufactureDomain: Domain = {
  name: "remanufacture",
  tables: [
    {
      name: "unit_conditions",
      columns:
        "unit TEXT PRIMARY KEY, label TEXT NOT NULL, worked_by TEXT NOT NULL, worked_at INTEGER NOT NULL",
      recordColumn: "unit",
    },
  ],
  rows: REMANUFACTURE_ROWS,
  inbox: REMANUFACTURE_INBOX,
  payments: REMANUFACTURE_PAYMENTS,
};
