import { DAY, HOUR } from "@touchmark/core";
import { waitingPeriod } from "@touchmark/engine";

/** Numbers 90 to 119, shared with trade. */
export const shopParameters = {
  /** how long after accepting a rate-card order its maker can leave it. */
  fileCheckTerm: waitingPeriod(97, DAY, [HOUR, 7n * DAY]),
} as const;
