import { DAY, HOUR, MINUTE } from "@touchmark/core";
import { duration, waitingPeriod } from "@touchmark/engine";

/** Numbers 400 to 419. */
export const channelsParameters = {
  anchorTimeoutMin: waitingPeriod(400, HOUR, [MINUTE, 30n * DAY]),
  /** How long a channel has to anchor a recent block after a member requests its closure. */
  channelGrace: waitingPeriod(401, 3n * DAY, [HOUR, 30n * DAY]),
  /** How long only the members of a closed channel can divide its pool. */
  payoutAgreementTerm: waitingPeriod(402, 14n * DAY, [DAY, 90n * DAY]),
  /** The latest deadline of a deposit or withdrawal. */
  transferTermMax: duration(403, 7n * DAY, [HOUR, 30n * DAY]),
} as const;
