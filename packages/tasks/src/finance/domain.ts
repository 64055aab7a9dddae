import type { Domain, InboxTexts } from "../runtime/domain.ts";

export const financeDomain: Domain = {
  name: "finance",
  title: "Finance",
  prefixes: ["finance"],
  load: () => import("./index.ts"),
  reads: () => import("./reads.ts"),
  entities: ["advances"],
  operationTitles: {
    "advance.cancel": "Cancel the request for an advance",
    "advance.consent": "Agree to the change of an order that you financed",
    "advance.fund": "Pay an advance",
    "advance.repay": "Repay an advance",
    "advance.request": "Ask for an advance on an order",
    "receivable.accept": "Accept a receivable, and pay its price",
    "receivable.claimRecourse": "Reclaim your money for an unpaid receivable",
    "receivable.offer": "Offer to sell or pledge a receivable",
    "receivable.redeem": "Repay the loan on a receivable",
    "receivable.rescind": "Cancel the offer of a receivable",
  },
  inbox: {
    "receivable.accept": { summary: "Accept or decline a part of an invoice", departments: ["finance"] },
    "receivable.claim": { summary: "Claim recourse for an invoice in default", departments: ["finance"] },
    "advance.fund": { summary: "Pay or decline an advance on an order", departments: ["finance"] },
    "advance.consent": {
      summary: "Consider a proposal about an order that you financed",
      departments: ["finance"],
    },
  } satisfies InboxTexts<"finance">,
};
