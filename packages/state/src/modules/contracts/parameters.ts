import { DAY, HOUR, MINUTE } from "@touchmark/core";
import { duration, waitingPeriod } from "@touchmark/engine";

/** Numbers 260 to 279. */
export const contractsParameters = {
  contractPeriodMin: waitingPeriod(260, DAY, [HOUR, 30n * DAY]),
  contractTermMax: duration(261, 3_660n * DAY, [30n * DAY, 10_980n * DAY]),
  /** How long the customer has to return the unit, and then the provider to dispute the return. */
  contractReturnTerm: waitingPeriod(262, 7n * DAY, [DAY, 60n * DAY]),
  /** The greatest age of the readings with which a contract starts and ends. */
  contractReadingAge: duration(263, HOUR, [MINUTE, 7n * DAY]),
} as const;
