/** The notation of every page: "18,900.00 EUR", "1,200 pcs" and "31 Jan 2027, 12:00". */
import { groupDigits, type Notation } from "@touchmark/client/text";
import type { Nanos } from "@touchmark/core";

const NANOS_PER_MS = 1_000_000n;

export function dateOf(time: Nanos): Date {
  return new Date(Number(time / NANOS_PER_MS));
}

function timeFormat(options: Intl.DateTimeFormatOptions): (time: Nanos) => string {
  const format = new Intl.DateTimeFormat("en-GB", { dateStyle: "medium", ...options });
  return (time) => format.format(dateOf(time));
}

/** In the reader's time zone. */
export const localDay = timeFormat({});
export const localTime = timeFormat({ timeStyle: "short" });

export const PAGE_NOTATION: Notation = {
  number: groupDigits,
  hasSpaceBeforeUnit: true,
  deadline: localTime,
  timestamp: localTime,
  date: timeFormat({ timeZone: "UTC" }),
};
