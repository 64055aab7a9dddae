import * as records from "../../../src/records/finance.ts";
import type { ReviewedDomain } from "../../reviewed/domain.ts";

export const financeReviewed: ReviewedDomain = {
  records,
  deniedToIntegrations: {},
  unmeasuredOperations: ["receivable.offer", "advance.consent"],
  impossibleCodes: [],
  acceptances: ["advance.consent", "advance.fund", "receivable.accept"],
  privateIds: [],
};
