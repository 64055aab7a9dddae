import { DAY, HOUR, MILLISECOND, MINUTE, SECOND } from "@touchmark/core";
import { count, duration, waitingPeriod } from "./parameter-definitions.ts";

const MIB = 1024 * 1024;

/** Numbers 140 to 159. */
export const governanceParameters = {
  proposalTerm: duration(140, 14n * DAY, [HOUR, 90n * DAY]),
  parametersDelay: waitingPeriod(141, 7n * DAY, [HOUR, 30n * DAY]),
  roleDelay: waitingPeriod(142, DAY, [HOUR, 30n * DAY]),
  versionDelay: waitingPeriod(143, 7n * DAY, [7n * DAY, 60n * DAY]),
  fundDelay: waitingPeriod(144, 3n * DAY, [DAY, 30n * DAY]),
  // L-1040: consensus uses the next four. Every combination within the bounds is safe.
  viewTimeout: duration(150, SECOND, [500n * MILLISECOND, 10n * SECOND]),
  /** Clients, alerts and `outageGap` rely on a block every minute. */
  idleInterval: duration(151, MINUTE, [5n * SECOND, MINUTE]),
  /** L-99: a larger block would refuse one company's further transfers, which this limit only delays. */
  blockTransactionsMax: count(152, 10_000, [100, 10_000]),
  blockBytesMax: count(153, 8 * MIB, [MIB, 8 * MIB]),
} as const;
