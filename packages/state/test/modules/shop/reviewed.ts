import * as records from "../../../src/modules/shop/reviews/records.ts";
import type { ReviewedDomain } from "../../reviewed/domain.ts";

export const shopReviewed: ReviewedDomain = {
  records,
  publicAmounts: ["rateCards"],
  deniedToIntegrations: {},
  impossibleCodes: [
    ["LICENCE_MISMATCH LICENCE_EXHAUSTED", "order.buy", "It has no licence."],
    ["TERMS_INCOMPLETE", "rateCard.set order.buy", "A rate card needs no inspector."],
    ["KIT_MISMATCH IN_DEFAULT", "order.buy", "It has no kit and no payment terms."],
    ["BOND_TOO_LOW", "order.buy", "`rateCard.set` checked the bond."],
  ],
  acceptances: ["order.buy"],
  provenAbsences: ["ordersLeft"],
  privateIds: [],
};
