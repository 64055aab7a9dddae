import { idToText } from "@touchmark/core";
import type { Domain } from "../domain.ts";
import { DESIGN_INBOX } from "./inbox.ts";
import { DESIGN_PAYMENTS } from "./payments.ts";
import { DESIGN_ROWS } from "./rows.ts";

/** These records change hands with a design, without an event of their own. */
const OWNED_WITH_DESIGN = `SELECT r.kind, r.id FROM versions v CROSS JOIN records r
  WHERE r.version = v.id AND v.design = ?
  AND (r.kind IN ('vers', 'file') OR (r.kind = 'freq' AND r.status = 'WAITING'))`;

export const designsDomain: Domain = {
  name: "designs",
  tables: [
    {
      name: "versions",
      columns: `id TEXT PRIMARY KEY, design TEXT NOT NULL, seq INTEGER NOT NULL, meta_digest TEXT NOT NULL,
      is_available INTEGER NOT NULL, is_listed INTEGER NOT NULL, process_digest TEXT`,
      indexes: {
        versions_by_design: "(design, is_listed, is_available, seq)",
        versions_by_metadata: "(meta_digest)",
        versions_by_process: "(process_digest)",
      },
      recordColumn: "id",
    },
    {
      name: "metadata",
      columns: `digest TEXT PRIMARY KEY, status TEXT NOT NULL, attempts INTEGER NOT NULL, retry_at INTEGER NOT NULL,
      title TEXT, title_key TEXT, tags TEXT, format TEXT, description TEXT, process TEXT`,
      indexes: { metadata_by_title: "(title_key)", metadata_to_retry: "(retry_at) WHERE status = 'missing'" },
    },
    {
      name: "designs",
      columns: `number INTEGER PRIMARY KEY, id TEXT NOT NULL UNIQUE, version TEXT NOT NULL, owner TEXT NOT NULL,
      is_available INTEGER NOT NULL, title_key TEXT, policy TEXT NOT NULL, licence TEXT NOT NULL,
      currency TEXT NOT NULL, price INTEGER NOT NULL`,
      indexes: { designs_by_title: "(title_key, number)", designs_by_price: "(currency, price, number)" },
    },
    { name: "design_words", columns: "word TEXT PRIMARY KEY" },
  ],
  rows: DESIGN_ROWS,
  dependants: { "design.accepted": (it) => [[OWNED_WITH_DESIGN, idToText("dsgn", it.design)]] },
  inbox: DESIGN_INBOX,
  payments: DESIGN_PAYMENTS,
  routes: async () => (await import("./routes.ts")).DESIGN_ROUTES,
};
