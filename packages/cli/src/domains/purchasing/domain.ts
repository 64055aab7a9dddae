import type { Domain } from "../../session/domain.ts";

export const purchasingDomain: Domain = {
  name: "purchasing",
  topLevel: [
    { name: "purchase", position: 130, summary: "Purchase orders between companies" },
    { name: "shipment", position: 135, summary: "Despatch and receive lots and units" },
  ],
  nouns: ["purchase", "purchase credit", "purchase partner", "shipment", "shipment delivery"],
  load: () => import("./local-commands.ts"),
};
