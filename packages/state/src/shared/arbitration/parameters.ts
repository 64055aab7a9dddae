import { DAY, HOUR } from "@touchmark/core";
import { count, waitingPeriod } from "@touchmark/engine";

/** Numbers 80 to 89, shared with designs. */
export const arbitrationParameters = {
  /** AR-1: the time from filing a case to drawing its arbiter. */
  caseAnswerTerm: waitingPeriod(84, 3n * DAY, [HOUR, 30n * DAY]),
  drawRejectionTerm: waitingPeriod(85, 3n * DAY, [DAY, 30n * DAY]),
  /** AR-6: the lowest arbiter's fee that terms can name, in minor units. */
  arbiterFeeMin: count(86, 500, [0, 1_000_000_000]),
} as const;
