import { DAY, Duration, HOUR, ID_BYTES, idToText, MINUTE, toId } from "@touchmark/core";
import { expect, test } from "vitest";
import { operationTexts, opFromTexts } from "../src/text/operation-text.ts";
import { durationInWords, timeFromText } from "../src/text/time-text.ts";

const NOW_MS = 1_790_000_000_000;
const NOW = 1_790_000_000_000_000_000n;
const TIME_EXPECTED = expect.stringContaining("a time, such as");

function publish(auditMaxAge: string) {
  const fields = { code: "ISO 9001", version: "2015", digest: "ab".repeat(32), auditMaxAge };
  return opFromTexts("standard.publish", fields, NOW_MS);
}

function propose(action: object, closesAt = "+1d") {
  return opFromTexts("proposal.open", { action: JSON.stringify(action), closesAt }, NOW_MS);
}

test("W-30 a duration field stores the length of time, not a timestamp", () => {
  expect(publish("30d")).toMatchObject({ auditMaxAge: 30n * DAY });
  expect(publish("1h30m")).toMatchObject({ auditMaxAge: HOUR + 30n * MINUTE });
});

test.each(["+30d", "30", "2027-01-31T12:00:00Z", `${NOW}`])("a duration field rejects %s", (text) => {
  expect(publish(text)).toMatchObject({
    code: "FIELD_INVALID",
    data: { path: ".auditMaxAge", want: expect.stringContaining("a duration, such as 30d") },
  });
});

test.each([
  ["+0s", NOW],
  ["2026-09-21", NOW - (NOW % DAY)],
  ["+1h30m", NOW + HOUR + 30n * MINUTE],
  [`${NOW + 1n}`, NOW + 1n],
  ["2026-09-21T14:13Z", NOW - 20_000_000_000n],
  ["2026-09-21T14:13:20.5Z", NOW + 500_000_000n],
  ["2026-09-21T14:13:20.000000007Z", NOW + 7n],
])("%s is a time", (text, time) => expect(timeFromText(text, NOW_MS)).toBe(time));

test.each(["30d", "30", "+30", `${NOW_MS}`, "1969-01-01T00:00Z", "2027-02-30"])(
  "a time field rejects %s",
  (text) => {
    const action = { kind: "params.set", parameter: 62, value: { kind: "duration", value: "60d" } };
    expect(propose(action)).toMatchObject({ closesAt: NOW + DAY, action: { value: { value: 60n * DAY } } });
    expect(propose(action, text)).toMatchObject({ data: { path: ".closesAt", want: TIME_EXPECTED } });
  },
);

test("a time inside a nested value is parsed like any other", () => {
  const participant = idToText("acct", toId("acct", new Uint8Array(ID_BYTES)));
  const grant = (until: string) => propose({ kind: "role.grant", participant, role: "registrar", until });
  expect(grant("+30d")).toMatchObject({ action: { until: NOW + 30n * DAY } });
  expect(grant("30d")).toMatchObject({ data: { path: ".action.until", want: TIME_EXPECTED } });
});

test("help describes a duration field as a duration", () => {
  const fields = operationTexts().find((it) => it.name === "offer.publish")?.fields ?? [];
  expect(fields.filter((it) => ["leadTime", "until"].includes(it.name))).toMatchObject([
    { format: expect.stringMatching(/^duration/), sample: "30d" },
    { format: expect.stringMatching(/^time/), sample: "+30m" },
  ]);
});

test("a duration in words names each unit in the singular or the plural", () => {
  expect(durationInWords(Duration.of(DAY + 12n * HOUR))).toBe("1 day 12 hours");
  expect(durationInWords(Duration.of(MINUTE + 5_000_000n))).toBe("1 minute 5 ms");
});
