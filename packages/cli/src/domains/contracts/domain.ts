import type { Domain } from "../../session/domain.ts";

export const contractsDomain: Domain = {
  name: "contracts",
  isOptional: true,
  topics: { trade: ["contracts"] },
  nouns: ["trade contract"],
  load: () => import("./local-commands.ts"),
};
