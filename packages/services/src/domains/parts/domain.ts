import type { Domain } from "../domain.ts";

export const partsDomain: Domain = {
  name: "parts",
  tables: [
    {
      name: "parts",
      columns: `id TEXT PRIMARY KEY, owner TEXT NOT NULL, number_key TEXT NOT NULL, label_key TEXT NOT NULL,
      sort_key TEXT NOT NULL, words TEXT NOT NULL`,
      indexes: {
        parts_by_owner: "(owner, sort_key)",
        parts_by_number: "(number_key)",
        parts_by_label: "(label_key)",
      },
      recordColumn: "id",
    },
    {
      name: "bill_lines",
      columns: "assembly TEXT NOT NULL, part TEXT NOT NULL, PRIMARY KEY (assembly, part)",
      indexes: { bills_by_part: "(part, assembly)" },
      recordColumn: "assembly",
    },
  ],
  routes: async () => (await import("./routes.ts")).PART_ROUTES,
};
