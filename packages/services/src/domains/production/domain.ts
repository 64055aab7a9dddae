import type { Domain } from "../domain.ts";
import { inspectionRows, PRODUCTION_ACTIVITY } from "./activity.ts";
import { flowRows } from "./flows.ts";
import { PRODUCTION_INBOX } from "./inbox.ts";
import { PRODUCTION_PAYMENTS } from "./payments.ts";
import { PRODUCTION_ROWS, transferRows } from "./rows.ts";
import { SERIAL_ROWS, SERIAL_TABLES } from "./serial-rows.ts";

export const productionDomain: Domain = {
  name: "production",
  tables: [
    ...SERIAL_TABLES,
    {
      name: "machines",
      columns: `id TEXT PRIMARY KEY, owner TEXT NOT NULL, kind TEXT NOT NULL, model TEXT NOT NULL,
      region TEXT NOT NULL, country TEXT NOT NULL, status TEXT NOT NULL`,
      indexes: { machines_by_owner: "(owner, id)" },
      recordColumn: "id",
    },
    {
      name: "machine_tags",
      columns: "machine TEXT NOT NULL, tag TEXT NOT NULL, PRIMARY KEY (machine, tag)",
      recordColumn: "machine",
    },
    {
      name: "lot_parents",
      columns: "lot TEXT NOT NULL, parent TEXT NOT NULL, PRIMARY KEY (lot, parent)",
      indexes: { lots_by_parent: "(parent, lot)" },
      recordColumn: "lot",
    },
    {
      name: "stock",
      columns: `id TEXT PRIMARY KEY, owner TEXT NOT NULL, batch_key TEXT NOT NULL, version TEXT,
      name_key TEXT NOT NULL, status TEXT NOT NULL`,
      indexes: {
        stock_by_owner: "(owner, batch_key, id)",
        stock_by_part: "(owner, version, batch_key, id)",
        stock_by_name: "(owner, name_key, batch_key, id)",
        stock_by_status: "(owner, status, batch_key, id)",
      },
      recordColumn: "id",
    },
    {
      name: "batch_entries",
      columns: "id TEXT PRIMARY KEY, owner TEXT NOT NULL, batch_key TEXT NOT NULL",
      indexes: { entries_by_batch: "(owner, batch_key, id)" },
      recordColumn: "id",
    },
    {
      name: "job_lots",
      columns: "job TEXT NOT NULL, lot TEXT NOT NULL, PRIMARY KEY (job, lot)",
      indexes: { jobs_by_lot: "(lot, job)" },
      recordColumn: "job",
    },
    {
      name: "transfers",
      columns: `height INTEGER NOT NULL, position INTEGER NOT NULL, record TEXT NOT NULL, seller TEXT NOT NULL,
      buyer TEXT NOT NULL, PRIMARY KEY (height, position)`,
      indexes: {
        transfers_by_record: "(record, seller)",
        transfers_by_seller: "(seller, record)",
        transfers_by_buyer: "(buyer, seller)",
      },
      isHistory: true,
      rowsOf: transferRows,
      withoutRowid: true,
    },
    {
      name: "flows",
      columns: `height INTEGER NOT NULL, position INTEGER NOT NULL, company TEXT NOT NULL, kind TEXT NOT NULL,
      source TEXT NOT NULL, target TEXT NOT NULL, partner TEXT NOT NULL, quantity INTEGER NOT NULL, first_piece INTEGER`,
      indexes: {
        flows_by_source: "(source, company)",
        flows_by_target: "(target, company)",
        flows_by_height: "(height)",
      },
      isHistory: true,
      rowsOf: flowRows,
    },
    {
      name: "inspections",
      columns: `height INTEGER NOT NULL, position INTEGER NOT NULL, time INTEGER NOT NULL, maker TEXT NOT NULL,
      version TEXT NOT NULL, record TEXT NOT NULL, results TEXT NOT NULL, PRIMARY KEY (height, position)`,
      indexes: {
        inspections_by_maker: "(maker, height)",
        inspections_by_version: "(maker, version, height, position)",
      },
      isHistory: true,
      rowsOf: inspectionRows,
      withoutRowid: true,
    },
  ],
  rows: [...PRODUCTION_ROWS, ...SERIAL_ROWS],
  inbox: PRODUCTION_INBOX,
  payments: PRODUCTION_PAYMENTS,
  activity: PRODUCTION_ACTIVITY,
  routes: async () => (await import("./routes.ts")).PRODUCTION_ROUTES,
};
