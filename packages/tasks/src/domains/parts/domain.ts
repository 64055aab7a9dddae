import type { Domain } from "../../runtime/domain.ts";

export const partsDomain: Domain = {
  name: "parts",
  title: "Parts",
  prefixes: ["part"],
  load: () => import("./index.ts"),
  reads: () => import("./reads.ts"),
  states: () => import("./states.ts"),
  entities: ["versions"],
  records: { vers: { isSearched: true } },
};
