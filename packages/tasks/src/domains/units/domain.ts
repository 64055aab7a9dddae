import type { Domain, InboxTexts } from "../../runtime/domain.ts";

export const unitsDomain: Domain = {
  name: "units",
  title: "Products and seals",
  prefixes: ["unit", "dispute"],
  load: () => import("./index.ts"),
  reads: () => import("./reads.ts"),
  states: () => import("./states.ts"),
  entities: ["units", "seals"],
  records: { unit: { isSearched: true } },
  events: {
    "seal.bound": "Seal attached",
    "seal.proven": "Seal scanned",
    "unit.conceded": "Deviation accepted",
    "unit.noted": "Note added",
    "unit.paid": "Royalties paid",
    "unit.rescinded": "Transfer cancelled",
  },
  inbox: {
    "unit.accept": { summary: "Accept a unit", departments: ["warehouse"], risk: "none" },
    "unit.inspect": { summary: "Inspect a unit for its maker", departments: ["quality"], risk: "none" },
    "unit.handBack": {
      summary: "Transfer the custody of an inspected unit back to its maker",
      values: { only: "custody" },
      risk: "none",
      departments: ["warehouse"],
    },
    "seal.rule": { summary: "Rule on a suspect seal" },
  } satisfies InboxTexts<"units">,
};
