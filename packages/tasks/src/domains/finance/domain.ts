import type { Domain, InboxTexts } from "../../runtime/domain.ts";

export const financeDomain: Domain = {
  name: "finance",
  title: "Finance",
  prefixes: ["finance"],
  load: () => import("./index.ts"),
  reads: () => import("./reads.ts"),
  states: () => import("./states.ts"),
  entities: ["advances"],
  inbox: {
    "receivable.accept": {
      summary: "Accept or decline a part of an invoice",
      departments: ["finance"],
      risk: "none",
    },
    "receivable.claim": { summary: "Claim recourse for an invoice in default", departments: ["finance"] },
    "advance.fund": {
      summary: "Pay or decline an advance on an order",
      departments: ["finance"],
      risk: "none",
    },
    "advance.consent": {
      summary: "Consider a proposal about an order that you financed",
      departments: ["finance"],
    },
  } satisfies InboxTexts<"finance">,
};
