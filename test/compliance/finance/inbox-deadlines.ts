import type { InboxAction } from "@touchmark/api";
import { advances } from "@touchmark/state";
import { type Deadlines, NO_DEADLINE, OPPORTUNITY, signed, template, VICTIM } from "../inbox-flood/cases.ts";

export const FINANCE_DEADLINES: Deadlines<InboxAction<"finance">> = {
  "receivable.accept": OPPORTUNITY,
  "receivable.claim": [signed("Max", "invoice-defaulted", "claimRecourse")],
  "advance.fund": NO_DEADLINE,
  "advance.consent": [signed("Max", "advance-repaid", "advance.consent")],
};

export const HOSTILE_ADVANCE_REQUEST = template(
  "advn",
  advances,
  ["advance-repaid", "advance.fund", "loan"],
  () => ({ financier: VICTIM }),
);
