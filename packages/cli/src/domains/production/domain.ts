import type { Domain } from "../../session/domain.ts";

export const productionDomain: Domain = {
  name: "production",
  topLevel: [
    { name: "production", position: 210, summary: "Machines, batches, jobs, labels, agent and gateway" },
  ],
  nouns: [
    "production batch",
    "production deviation",
    "production job",
    "production lot",
    "production machine",
  ],
  groups: {
    "production deviation": "Approve and show deviations from a bill",
    "production serial": "Find items by their serial numbers",
  },
  load: () => import("./local-commands.ts"),
};
