import { DAY } from "@touchmark/core";
import { count, duration, waitingPeriod } from "@touchmark/engine";

/** Numbers 80 to 89, shared with arbitration. */
export const designsParameters = {
  claimTerm: duration(80, 30n * DAY, [DAY, 90n * DAY]),
  contestTerm: waitingPeriod(81, 30n * DAY, [DAY, 90n * DAY]),
  contestBond: count(82, 1_000, [1, 1_000_000_000]),
  appealTerm: waitingPeriod(83, 14n * DAY, [DAY, 60n * DAY]),
} as const;
