import { DAY, HOUR } from "@touchmark/core";
import { duration } from "@touchmark/engine";

/** Numbers 27 and 50 to 59. */
export const productionParameters = {
  calibrationMax: duration(27, 730n * DAY, [DAY, 1_460n * DAY]),
  lotWithdrawal: duration(50, 24n * HOUR, [HOUR, 7n * DAY]),
} as const;
