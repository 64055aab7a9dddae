import { DAY, MINUTE } from "@touchmark/core";
import { count, duration, waitingPeriod } from "@touchmark/engine";

/** Numbers 120 to 129. */
export const unitsParameters = {
  proofAge: duration(120, 5n * MINUTE, [MINUTE, 5n * MINUTE]),
  caseTerm: waitingPeriod(121, 14n * DAY, [DAY, 60n * DAY]),
  reportBond: count(122, 1_000, [0, Number.MAX_SAFE_INTEGER]),
} as const;
