import { DAY, HOUR } from "@touchmark/core";
import { count, duration, STORAGE_LIMIT_MIB_MAX, waitingPeriod } from "./parameter-definitions.ts";

/** Numbers 20 to 39, except 27. */
export const identityParameters = {
  rotationObjection: waitingPeriod(20, 72n * HOUR, [HOUR, 30n * DAY]),
  suspensionTerm: waitingPeriod(21, 30n * DAY, [DAY, 90n * DAY]),
  recoveryKeyDelay: waitingPeriod(22, 72n * HOUR, [HOUR, 30n * DAY]),
  recoveryDelay: waitingPeriod(23, 7n * DAY, [DAY, 30n * DAY]),
  recoveryCooldown: waitingPeriod(25, 30n * DAY, [DAY, 180n * DAY]),
  sessionMax: duration(26, 90n * DAY, [HOUR, 365n * DAY]),
  /** I-26: the bytes per day that all customers of one registrar may add, beyond their own allowances. */
  customerBudgetMiB: count(37, 128, [16, STORAGE_LIMIT_MIB_MAX]),
  /** I-27: the total size of the files of one registrar's customers. */
  customerStorageMiB: count(38, 102_400, [1, 16_777_216]),
  /** I-16: how many customers one registrar can admit. 0 disables admission. */
  admissionsPerHour: count(39, 10, [0, 100_000]),
} as const;
