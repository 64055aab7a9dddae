import { DAY } from "@touchmark/core";
import { duration, waitingPeriod } from "@touchmark/engine";

/** Numbers 240 to 259, shared with service. */
export const remanufactureParameters = {
  /** RM-2: the full warranty term of a version whose service plan has none. */
  defaultWarranty: duration(240, 365n * DAY, [DAY, 3_650n * DAY]),
  coreReviewTerm: waitingPeriod(241, 30n * DAY, [DAY, 90n * DAY]),
} as const;
