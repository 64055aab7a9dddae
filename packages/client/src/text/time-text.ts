/** Times as people write them on the command line. */
import {
  addNanos,
  durationFromText,
  type FieldShapes,
  isObject,
  isRejection,
  MILLISECOND,
  Nanos,
  reject,
  SECOND,
  type Shape,
} from "@touchmark/core";
import { timeToText } from "@touchmark/light";

export { durationInWords, timeToText } from "@touchmark/light";

export const TIME_FORMAT = "time, such as 2027-01-31, 2027-01-31T12:00:00Z, or +30m for 30 minutes from now";

const ISO_TIME = /^(\d{4}-\d\d-\d\dT\d\d:\d\d)(?:(:\d\d)(?:\.(\d{1,9}))?)?Z$/;
const ISO_DATE = /^\d{4}-\d\d-\d\d$/;
const TIME_OF_DAY = { start: "T00:00Z", end: "T23:59:59Z" } as const;
const FRACTION_DIGITS = 9;
/** A shorter number is before 2001, so it is probably a count of days, seconds or milliseconds. */
const UNIX_NANOSECONDS = /^[1-9]\d{18,19}$/;

function nanosecondsOf(text: string, nowMs: number): bigint | undefined {
  if (UNIX_NANOSECONDS.test(text)) return BigInt(text);
  if (text.startsWith("+")) {
    const duration = durationFromText(text.slice(1));
    return duration === undefined ? undefined : addNanos(Nanos.of(BigInt(nowMs) * MILLISECOND), duration);
  }
  const [, minute, seconds = "", fraction = ""] = ISO_TIME.exec(text) ?? [];
  const ms = minute === undefined ? Number.NaN : Date.parse(`${minute}${seconds}Z`);
  // `Date.parse` accepts 30 February.
  if (Number.isNaN(ms) || !new Date(ms).toISOString().startsWith(`${minute}`)) return undefined;
  return BigInt(ms) * MILLISECOND + BigInt(fraction.padEnd(FRACTION_DIGITS, "0"));
}

/**
 * Parses an ISO 8601 date or time in UTC, a time relative to `nowMs` such as `+1h30m`, or Unix nanoseconds.
 * A date means the start or the end of its day.
 */
export function timeFromText(
  text: string,
  nowMs: number,
  ofDay: "start" | "end" = "start",
): Nanos | undefined {
  const time = nanosecondsOf(ISO_DATE.test(text) ? text + TIME_OF_DAY[ofDay] : text, nowMs);
  return Nanos.is(time) ? time : undefined;
}

/**
 * Converts every time in a value, at any depth, to its JSON form (W-12). Returns a rejection for the first
 * invalid time. Other mistakes are left for the schema to report.
 */
export function resolveTimes(shape: Shape, json: unknown, nowMs: number, path = ""): unknown {
  if (json === undefined || json === null) return json;
  switch (shape.kind) {
    case "u64": {
      const time = typeof json === "string" ? timeFromText(json, nowMs) : undefined;
      return time === undefined ? reject("JSON_TEXT", { path, want: `a ${TIME_FORMAT}` }) : String(time);
    }
    case "optional":
      return resolveTimes(shape.of, json, nowMs, path);
    case "list": {
      if (!Array.isArray(json)) return json;
      const items = json.map((item, at) => resolveTimes(shape.of, item, nowMs, `${path}[${at}]`));
      return items.find((it) => isRejection(it)) ?? items;
    }
    case "tuple":
      return resolveFields(shape.fields, json, nowMs, path);
    case "variant":
      return resolveFields((isObject(json) && shape.kinds[String(json["kind"])]) || {}, json, nowMs, path);
    default:
      return json;
  }
}

function resolveFields(fields: FieldShapes, json: unknown, nowMs: number, path: string): unknown {
  if (!isObject(json)) return json;
  const resolved = { ...json };
  for (const [name, shape] of Object.entries(fields)) {
    const value = resolveTimes(shape, json[name], nowMs, `${path}.${name}`);
    if (isRejection(value)) return value;
    resolved[name] = value;
  }
  return resolved;
}

/** Formats a time to the nanosecond, such as `2027-01-31T12:00:00.000000001Z`. */
export function exactTimeText(time: Nanos): string {
  return timeToText(time).replace("Z", `.${`${time % SECOND}`.padStart(FRACTION_DIGITS, "0")}Z`);
}
