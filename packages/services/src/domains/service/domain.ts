import { idToText } from "@touchmark/core";
import { money, type PaymentsOf } from "../../indexer/statements/payment-rule.ts";
import type { Domain } from "../domain.ts";
import { SERVICE_INBOX } from "./inbox.ts";
import { meterRows, SERVICE_ROWS } from "./rows.ts";

const warrantyArbiterFee: PaymentsOf<"warranty.claimEnded"> = (it) => {
  if (it.ruling === undefined || it.fee === undefined) return [];
  const parties = { from: it.outcome === "UNHONOURED" ? it.warrantor : it.claimant, to: it.ruling.arbiter };
  return [{ ...money(it.fee), ...parties, reason: "arbiter", record: idToText("wclm", it.claim) }];
};

export const serviceDomain: Domain = {
  name: "service",
  tables: [
    {
      name: "meter_readings",
      columns: `unit TEXT NOT NULL, meter TEXT NOT NULL, height INTEGER NOT NULL, position INTEGER NOT NULL,
      time INTEGER NOT NULL, source TEXT NOT NULL, total INTEGER NOT NULL, PRIMARY KEY (unit, meter, height, position)`,
      indexes: { readings_by_height: "(height)" },
      isHistory: true,
      rowsOf: meterRows,
    },
    {
      name: "warranties",
      columns: `unit TEXT NOT NULL, number INTEGER NOT NULL, basis TEXT NOT NULL, warrantor TEXT NOT NULL,
      ends_at INTEGER NOT NULL, is_unhonoured INTEGER NOT NULL, PRIMARY KEY (unit, number)`,
      recordColumn: "unit",
    },
  ],
  rows: SERVICE_ROWS,
  inbox: SERVICE_INBOX,
  payments: { "warranty.claimEnded": warrantyArbiterFee },
  routes: async () => (await import("./routes.ts")).SERVICE_ROUTES,
};
