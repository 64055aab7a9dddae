import { DAY, HOUR } from "@touchmark/core";
import { count, waitingPeriod } from "@touchmark/engine";

/** Numbers 160 to 169, and 500 to 509 for telemetry. */
export const filesParameters = {
  storageQuotaMiB: count(160, 10_240, [1, 1_048_576]),
  /** F-12: the time in which a customer must upload a file. */
  uploadTerm: waitingPeriod(169, DAY, [HOUR, 30n * DAY]),
  challengeTerm: waitingPeriod(161, 72n * HOUR, [HOUR, 30n * DAY]),
  /** F-9: how much of its owner's storage quota one machine can use. */
  machineStorageMiB: count(500, 1_024, [1, 1_048_576]),
} as const;
