import { exactTimeText } from "@touchmark/client/text";
import type { Nanos } from "@touchmark/core";
import { dateOf, localDay, localTime } from "./notation.ts";

const RELATIVE = new Intl.RelativeTimeFormat("en-GB");
/** A unit is used once the distance is twice its length. */
const UNIT_SECONDS = [
  ["year", 31_557_600],
  ["month", 2_629_800],
  ["day", 86_400],
  ["hour", 3_600],
  ["minute", 60],
] as const;

function relativeText(date: Date): string {
  const seconds = (date.getTime() - Date.now()) / 1_000;
  const [unit, length] = UNIT_SECONDS.find(([, it]) => Math.abs(seconds) >= 2 * it) ?? ["second", 1];
  return RELATIVE.format(Math.round(seconds / length), unit);
}

interface TimeProps {
  readonly value: Nanos;
  readonly relative?: boolean;
  /** Leaves out the time of day. */
  readonly isDate?: boolean;
}

/** A time in the reader's time zone or, with `relative`, as "in 3 days". */
export function Time({ value, relative, isDate }: TimeProps) {
  const date = dateOf(value);
  return (
    <time dateTime={date.toISOString()} title={date.toUTCString()} data-csv={exactTimeText(value)}>
      {relative ? relativeText(date) : (isDate ? localDay : localTime)(value)}
    </time>
  );
}
