import { DAY } from "@touchmark/core";
import { duration } from "@touchmark/engine";

/** Numbers 280 to 299. */
export const invoicesParameters = {
  paymentPeriodMax: duration(280, 365n * DAY, [DAY, 730n * DAY]),
  /** The time to pay an invoice for recourse or for the shortfall of an advance. */
  repaymentTerm: duration(281, 14n * DAY, [DAY, 90n * DAY]),
  recourseTerm: duration(282, 90n * DAY, [7n * DAY, 365n * DAY]),
} as const;
