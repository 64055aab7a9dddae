import { equalBytes, idToText } from "@touchmark/core";
import { units } from "@touchmark/state";
import { directSale, money, type PaymentsOf } from "../../indexer/statements/payment-rule.ts";
import type { Domain } from "../domain.ts";
import { UNIT_INBOX } from "./inbox.ts";
import { UNIT_ROWS } from "./rows.ts";

/** A reporter that gets its bond back is its own payee. */
const reportBond: PaymentsOf<"seal.caseEnded"> = (it) => {
  const from = it.by;
  const to = it.payee;
  if (equalBytes(from, to)) return [];
  return [{ ...money(it), from, to, reason: "bond", record: idToText("seal", it.seal) }];
};

export const unitsDomain: Domain = {
  name: "units",
  tables: [
    {
      name: "units",
      columns: `id TEXT PRIMARY KEY, job TEXT NOT NULL, maker TEXT NOT NULL, serial TEXT NOT NULL,
      version TEXT NOT NULL, parent TEXT, market TEXT, stock_owner TEXT`,
      indexes: {
        units_by_job: "(job, id)",
        units_in_stock: "(stock_owner, version) WHERE stock_owner IS NOT NULL",
      },
      recordColumn: "id",
    },
  ],
  rows: UNIT_ROWS,
  inbox: UNIT_INBOX,
  payments: { "seal.caseEnded": reportBond },
  sales: {
    "unit.accepted": ({ from, unit, price }, state) =>
      price ? [directSale(from, state.get(units, unit)?.version, price)] : [],
  },
  routes: async () => (await import("./routes.ts")).UNIT_ROUTES,
};
