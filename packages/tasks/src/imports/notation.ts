/** Reads numbers and dates in regional notations. An ambiguous value is an error. */
import { InputError } from "@touchmark/client";

export const DECIMAL_MARKS = ["point", "comma"] as const;
export const DATE_ORDERS = ["day-first", "month-first"] as const;

export interface Notation {
  readonly decimal?: (typeof DECIMAL_MARKS)[number] | undefined;
  readonly dates?: (typeof DATE_ORDERS)[number] | undefined;
}

const NUMBERS = {
  point: /^(\d*|[1-9]\d{0,2}(?:[,'’\s]\d{3})+)(?:\.(\d+))?$/,
  comma: /^(\d*|[1-9]\d{0,2}(?:[.'’\s]\d{3})+)(?:,(\d+))?$/,
};

function onlyMeaning(text: string, meanings: readonly string[], expected: string, advice: string): string {
  const [first, second] = new Set(meanings);
  if (first === undefined) throw new InputError(`expected ${expected}, got ${JSON.stringify(text)}`, "");
  if (second === undefined) return first;
  throw new InputError(`${JSON.stringify(text)} can mean ${first} or ${second}`, advice);
}

/** Returns the number with a decimal point, and without grouping or trailing zeros. */
export function plainNumber(text: string, { decimal }: Notation): string {
  const meanings = (decimal === undefined ? DECIMAL_MARKS : [decimal]).flatMap((mark) => {
    const [match, whole = "", fraction = ""] = NUMBERS[mark].exec(text) ?? [];
    return match ? [`${whole.replaceAll(/\D/g, "") || "0"}.${fraction}`.replace(/\.?0*$/, "")] : [];
  });
  const expected = `a number without a sign${decimal === undefined ? "" : ` and with a decimal ${decimal}`}`;
  return onlyMeaning(text, meanings, expected, 'Set the option "decimal" to point or comma.');
}

function calendarDates(year = "", month = "", day = ""): readonly string[] {
  const date = `${year}-${month.padStart(2, "0")}-${day.padStart(2, "0")}`;
  const time = Date.parse(date);
  return !Number.isNaN(time) && new Date(time).toISOString().startsWith(date) ? [date] : [];
}

/** Returns YYYY-MM-DD. A time of day is dropped. */
export function plainDate(text: string, { dates }: Notation): string {
  const date = text.replace(/[T ]\d{1,2}:\d\d.*$/, "");
  const yearFirst = /^(\d{4})[-/.](\d\d?)[-/.](\d\d?)$/.exec(date) ?? /^(\d{4})(\d\d)(\d\d)$/.exec(date);
  const [, first, second, year] = /^(\d\d?)[-/.](\d\d?)[-/.](\d{4})$/.exec(date) ?? [];
  const meanings = [
    ...(yearFirst === null ? [] : calendarDates(...yearFirst.slice(1))),
    ...(dates === "month-first" ? [] : calendarDates(year, second, first)),
    ...(dates === "day-first" ? [] : calendarDates(year, first, second)),
  ];
  return onlyMeaning(
    text,
    meanings,
    "a date such as 2027-01-31",
    'Set the option "dates" to day-first or month-first.',
  );
}
