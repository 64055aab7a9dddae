import { DAY, HOUR } from "@touchmark/core";
import { count, duration, waitingPeriod } from "./parameter-definitions.ts";

/** Numbers 60 to 79. */
export const paymentsParameters = {
  holdMax: duration(60, 730n * DAY, [HOUR, 1_460n * DAY]),
  redemptionTerm: waitingPeriod(61, 5n * DAY, [DAY, 30n * DAY]),
  attestationMax: duration(62, 90n * DAY, [DAY, 365n * DAY]),
  fundBps: count(63, 150, [0, 2_000], "fundBps"),
} as const;
