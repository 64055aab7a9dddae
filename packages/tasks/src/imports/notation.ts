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

const VALUE_LENGTH_MAX = 64;
const MONTHS = "jan|jän feb mar|mär|mrz apr may|mai jun jul aug sep oct|okt nov dec|dez".split(" ");
/** As in POSIX, a year of two digits from 69 on is in the 20th century. */
const CENTURY_PIVOT = 69;

export function numberMeanings(text: string, decimal?: Notation["decimal"]): readonly string[] {
  if (text.length > VALUE_LENGTH_MAX) return [];
  return (decimal === undefined ? DECIMAL_MARKS : [decimal]).flatMap((mark) => {
    const [match, whole = "", fraction = ""] = NUMBERS[mark].exec(text) ?? [];
    return match ? [`${whole.replaceAll(/\D/g, "") || "0"}.${fraction}`.replace(/\.?0*$/, "")] : [];
  });
}

/** Returns the number with a decimal point, and without grouping or trailing zeros. */
export function plainNumber(text: string, { decimal }: Notation): string {
  const expected = `a number without a sign${decimal === undefined ? "" : ` and with a decimal ${decimal}`}`;
  return onlyMeaning(
    text,
    numberMeanings(text, decimal),
    expected,
    'Set the option "decimal" to point or comma.',
  );
}

function calendarDates(year = "", month = "", day = ""): readonly string[] {
  const fullYear = year.length === 2 ? year.padStart(4, Number(year) < CENTURY_PIVOT ? "20" : "19") : year;
  const date = `${fullYear}-${month.padStart(2, "0")}-${day.padStart(2, "0")}`;
  const time = Date.parse(date);
  return !Number.isNaN(time) && new Date(time).toISOString().startsWith(date) ? [date] : [];
}

export function dateMeanings(text: string, dates?: Notation["dates"]): readonly string[] {
  const date = text
    .slice(0, VALUE_LENGTH_MAX)
    .replaceAll(/\s+/g, " ")
    .replace(/(T|,? )\d{1,2}:\d\d.*$/, "");
  const yearFirst = /^(\d{4})[-/.](\d\d?)[-/.](\d\d?)$/.exec(date) ?? /^(\d{4})(\d\d)(\d\d)$/.exec(date);
  if (yearFirst !== null) return calendarDates(...yearFirst.slice(1));
  const named = /^(\d\d?)[-/. ]*(\p{L}{3})\p{L}*[-/., ]*(\d{4}|\d\d)$/u.exec(
    date.toLowerCase().replace(/^(\p{L}+)\.? (\d\d?),? /u, "$2 $1 "),
  );
  if (named !== null) {
    return calendarDates(
      named[3],
      String(MONTHS.findIndex((it) => it.includes(named[2] ?? "")) + 1),
      named[1],
    );
  }
  // 27-01-31 could also start with the year.
  const [, first, second, year] =
    /^(\d\d?)[-/.](\d\d?)[-/.](\d{4})$/.exec(date) ?? /^(\d\d?)[/.](\d\d?)[/.](\d\d)$/.exec(date) ?? [];
  return [
    ...(dates === "month-first" ? [] : calendarDates(year, second, first)),
    ...(dates === "day-first" ? [] : calendarDates(year, first, second)),
  ];
}

/** Returns YYYY-MM-DD. A time of day is dropped. */
export function plainDate(text: string, { dates }: Notation): string {
  return onlyMeaning(
    text,
    dateMeanings(text, dates),
    "a date such as 2027-01-31",
    'Set the option "dates" to day-first or month-first.',
  );
}

/** Finds the notation that some values require, unless others contradict it. Otherwise returns a value to ask about. */
function detect<Choice extends string>(
  texts: readonly string[],
  hints: readonly string[],
  choices: readonly Choice[],
  meaningsOf: (text: string, choice?: Choice) => readonly string[],
) {
  const ambiguous = [...new Set(texts)].find((it) => new Set(meaningsOf(it)).size > 1);
  if (ambiguous === undefined) return {};
  const decisive = [...new Set([...texts, ...hints])].filter((it) => meaningsOf(it).length === 1);
  const possible = choices.filter((choice) => decisive.every((it) => meaningsOf(it, choice).length > 0));
  if (possible.length === 1) return { found: possible[0] };
  const labelled = choices.map((value) => ({ value, label: meaningsOf(ambiguous, value).join("") }));
  return { question: { text: `What does ${JSON.stringify(ambiguous)} mean?`, choices: labelled } };
}

/** `hints` are values of the file that are not imported. */
export function detectDecimalMark(texts: readonly string[], hints: readonly string[]) {
  return detect(texts, hints, DECIMAL_MARKS, numberMeanings);
}

export function detectDateOrder(texts: readonly string[], hints: readonly string[]) {
  return detect(texts, hints, DATE_ORDERS, dateMeanings);
}
