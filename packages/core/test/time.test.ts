import {
  addNanos,
  DAY,
  Duration,
  durationBetween,
  durationFromText,
  durationToText,
  fromJson,
  HOUR,
  MINUTE,
  Nanos,
  SECOND,
  subtractNanos,
  toJson,
  tuple,
} from "@touchmark/core";
import { expect, expectTypeOf, test } from "vitest";

test.each([Nanos, Duration])("$name accepts only a bigint in the range of a u64", (unit) => {
  expect(() => unit.of(-1n)).toThrow(unit.name);
  expect(() => unit.of(1n << 64n)).toThrow(unit.name);
  expect(unit.is(5)).toBe(false);
});

test("W-30 times and durations have distinct types, and their arithmetic saturates", () => {
  expectTypeOf<Nanos>().not.toExtend<Duration>();
  expectTypeOf<Duration>().not.toExtend<Nanos>();
  const [early, late] = [Nanos.of(1_000_000_000n), Nanos.of(61_000_000_000n)];
  expect(addNanos(early, MINUTE)).toBe(late);
  expect(addNanos(Nanos.max, SECOND)).toBe(Nanos.max);
  expect(subtractNanos(late, MINUTE)).toBe(early);
  expect(subtractNanos(early, MINUTE)).toBe(0n);
  expect(durationBetween(early, late)).toBe(MINUTE);
  expect(durationBetween(late, early)).toBe(0n);
});

test.each([
  ["0s", 0n],
  ["30d", 30n * DAY],
  ["1h30m", HOUR + 30n * MINUTE],
  ["1m1ms", 60_001_000_000n],
  ["213503d23h34m33s709ms551us615ns", Duration.max],
])("W-30: the text form %s is exact in both directions", (text, nanoseconds) => {
  expect(durationToText(Duration.of(nanoseconds))).toBe(text);
  expect(durationFromText(text)).toBe(nanoseconds);
});

test("W-30: a count may exceed the next larger unit", () => {
  expect(durationFromText("72h")).toBe(3n * DAY);
});

test.each(["", "0", "30", "+30d", "-1s", "1.5h", "30m1h", "1h1h", "30 d", "30D", "1y", "213504d", "1s\n"])(
  "W-30: %j is not a duration",
  (text) => expect(durationFromText(text)).toBeUndefined(),
);

test("W-30: JSON rejects a time in a duration field and a duration in a time field", () => {
  const schema = tuple({ term: Duration.schema, at: Nanos.schema });
  const value = { term: DAY, at: Nanos.of(1_790_000_000_000_000_000n) };
  const json = { term: "1d", at: "1790000000000000000" };
  expect(toJson(schema, value)).toEqual(json);
  expect(fromJson(schema, json)).toEqual(value);
  for (const term of [json.at, "2027-01-31T12:00:00Z", 30]) {
    expect(fromJson(schema, { ...json, term })).toMatchObject({
      data: { path: ".term", want: "a duration, such as 30d, 1h30m or 45s" },
    });
  }
  expect(fromJson(schema, { ...json, at: "1d" })).toMatchObject({ data: { path: ".at" } });
});
