/**
 * How a program writes amounts, quantities and times for people. Commands and pages share their sentences, so the
 * notation is a setting of the program, like a locale. JSON, CSV and input never depend on it.
 */
import type { Nanos } from "@touchmark/core";
import { timeToText } from "@touchmark/light";

export interface Notation {
  /** Takes a decimal number, such as "18900.00". */
  number(decimal: string): string;
  readonly hasSpaceBeforeUnit: boolean;
  deadline(time: Nanos): string;
  timestamp(time: Nanos): string;
  /** The day in UTC. */
  date(time: Nanos): string;
}

/** The default. A command accepts these amounts, quantities and timestamps as input. */
export const COMMAND_NOTATION: Notation = {
  number: (decimal) => decimal,
  hasSpaceBeforeUnit: false,
  deadline: (time) => timeToText(time).replace("T", " ").replace("Z", " UTC"),
  timestamp: (time) => timeToText(time),
  date: (time) => timeToText(time).slice(0, "YYYY-MM-DD".length),
};

let current = COMMAND_NOTATION;

/** Call it once, before the program writes any text. */
export function setNotation(notation: Notation): void {
  current = notation;
}

export function currentNotation(): Notation {
  return current;
}

/** Turns "18900.00" into "18,900.00". It works on the digits, so nothing is rounded. */
export function groupDigits(decimal: string): string {
  return decimal.replace(/\d+/, (whole) => BigInt(whole).toLocaleString("en-GB"));
}

/** For example "2027-01-31T12:00:00Z" in a command, and "31 Jan 2027, 12:00" on a page. */
export function formatTimestamp(time: Nanos): string {
  return current.timestamp(time);
}

/** For example "2027-01-31" in a command, and "31 Jan 2027" on a page. Goods have the same date in every time zone. */
export function formatDate(time: Nanos): string {
  return current.date(time);
}
