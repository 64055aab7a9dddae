import { DAY, HOUR } from "@touchmark/core";
import { duration } from "@touchmark/engine";

/** Numbers 50 to 59. */
export const productionParameters = {
  lotWithdrawal: duration(50, 24n * HOUR, [HOUR, 7n * DAY]),
} as const;
