import { DAY, HOUR } from "@touchmark/core";
import { duration, waitingPeriod } from "../../records/parameter-definitions.ts";

/** Numbers 140 to 159. */
export const governanceParameters = {
  proposalTerm: duration(140, 14n * DAY, [HOUR, 90n * DAY]),
  parametersDelay: waitingPeriod(141, 7n * DAY, [HOUR, 30n * DAY]),
  roleDelay: waitingPeriod(142, DAY, [HOUR, 30n * DAY]),
  versionDelay: waitingPeriod(143, 7n * DAY, [7n * DAY, 60n * DAY]),
  fundDelay: waitingPeriod(144, 3n * DAY, [DAY, 30n * DAY]),
} as const;
