import type { Op } from "@touchmark/state";

export const FINANCE_TITLES = {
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
} satisfies Partial<Record<Op["kind"], string>>;
