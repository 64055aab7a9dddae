import { DAY } from "@touchmark/core";
import { duration, waitingPeriod } from "@touchmark/engine";

/** Numbers 40 to 49. */
export const certificationParameters = {
  programmeMax: duration(40, 730n * DAY, [DAY, 1_460n * DAY]),
  applicationTerm: waitingPeriod(41, 90n * DAY, [DAY, 365n * DAY]),
  accreditationMax: duration(42, 1_825n * DAY, [DAY, 3_650n * DAY]),
} as const;
