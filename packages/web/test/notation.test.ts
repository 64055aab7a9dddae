import {
  COMMAND_NOTATION,
  formatDate,
  formatDecimal,
  formatMeasurement,
  formatMoney,
  formatQuantity,
  formatTimestamp,
  setNotation,
} from "@touchmark/client/text";
import { MILLISECOND, Nanos } from "@touchmark/core";
import { formatDeadline } from "@touchmark/tasks/internal";
import { afterEach, expect, test } from "vitest";
import { PAGE_NOTATION } from "../src/ui/notation.ts";
import { strayFormats } from "./forms/stray-formats.ts";

const EUR = { code: "EUR", decimals: 2 };
const TIME = Nanos.of(BigInt(Date.UTC(2027, 0, 15, 12)) * MILLISECOND);

afterEach(() => setNotation(COMMAND_NOTATION));

function samples(): readonly string[] {
  return [
    formatMoney(1_890_000, EUR),
    formatQuantity(1_800, "pcs"),
    formatDeadline(TIME),
    formatTimestamp(TIME),
    formatDate(TIME),
  ];
}

test("each format of a command is a stray format on a page", () => {
  const expected = [
    "18900.00 EUR",
    "1800pcs",
    "2027-01-15 12:00:00 UTC",
    "2027-01-15T12:00:00Z",
    "2027-01-15",
  ];
  expect(samples()).toEqual(expected);
  expect(strayFormats(expected.join(", and "))).toEqual(expected);
});

test("the notation of pages groups digits without rounding, and leaves input and CSV unchanged", () => {
  setNotation(PAGE_NOTATION);
  const time = expect.stringMatching(/^1[56] Jan 2027, \d\d:\d\d$/);
  expect(samples()).toEqual(["18,900.00 EUR", "1,800\u00a0pcs", time, time, "15 Jan 2027"]);
  expect(formatMoney(-Number.MAX_SAFE_INTEGER, EUR)).toBe("-90,071,992,547,409.91 EUR");
  expect(formatMoney(12_345, { code: "EUR", decimals: 6 })).toBe("0.012345 EUR");

  expect(formatMeasurement(1_800, "pcs")).toBe("1800pcs");
  expect(formatDecimal(1_890_000, 2)).toBe("18900.00");
});
