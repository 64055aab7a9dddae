import { DAY } from "@touchmark/core";
import { count, waitingPeriod } from "@touchmark/engine";

/** Numbers 240 to 259, shared with remanufacture. */
export const serviceParameters = {
  claimAnswerTerm: waitingPeriod(242, 14n * DAY, [DAY, 60n * DAY]),
  claimReviewTerm: waitingPeriod(243, 30n * DAY, [DAY, 90n * DAY]),
  /** RM-10: the arbiter's fee under an original warranty, in minor units of the version's currency. */
  warrantyFee: count(244, 500, [1, 1_000_000_000]),
} as const;
