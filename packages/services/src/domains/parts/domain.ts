import type { Domain } from "../domain.ts";
import { PART_ROWS } from "./rows.ts";

export const partsDomain: Domain = {
  name: "parts",
  tables: [
    {
      name: "parts",
      columns: `id TEXT PRIMARY KEY, owner TEXT NOT NULL, number_key TEXT NOT NULL, label_key TEXT NOT NULL,
      sort_key TEXT NOT NULL, words TEXT NOT NULL`,
      indexes: {
        parts_by_owner: "(owner, sort_key)",
        parts_by_number: "(number_key, owner)",
        parts_by_label: "(label_key, owner)",
      },
      recordColumn: "id",
    },
    {
      name: "bill_lines",
      columns: "assembly TEXT NOT NULL, part TEXT NOT NULL, owner TEXT, PRIMARY KEY (assembly, part)",
      indexes: { bills_by_part: "(part, assembly)", bills_by_owner: "(owner, part)" },
      recordColumn: "assembly",
    },
    {
      name: "ordered_parts",
      columns:
        "record TEXT NOT NULL, company TEXT NOT NULL, part TEXT NOT NULL, PRIMARY KEY (record, company, part)",
      indexes: { ordered_parts_by_company: "(company, part)" },
      recordColumn: "record",
      withoutRowid: true,
    },
  ],
  rows: PART_ROWS,
  routes: async () => (await import("./routes.ts")).PART_ROUTES,
};
