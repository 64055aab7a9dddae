import type { Domain } from "../../session/domain.ts";

export const serviceDomain: Domain = {
  name: "service",
  topLevel: [{ name: "service", position: 230, summary: "Maintenance, meters, warranties and recalls" }],
  nouns: ["service", "service meter", "service warranty"],
  load: () => import("./local-commands.ts"),
};
