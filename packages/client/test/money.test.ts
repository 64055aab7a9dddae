import { expect, test } from "vitest";
import { formatMoney, parseMoney } from "../src/text/money.ts";

const EUR = { code: "EUR", decimals: 2 };
const JPY = { code: "JPY", decimals: 0 };

test.each([
  ["2.50", EUR, 250, "2.50 EUR"],
  ["2.5", EUR, 250, "2.50 EUR"],
  ["0.070", EUR, 7, "0.07 EUR"],
  ["1.15", EUR, 115, "1.15 EUR"],
  ["90071992547409.91", EUR, Number.MAX_SAFE_INTEGER, "90071992547409.91 EUR"],
  ["300", JPY, 300, "300 JPY"],
])("%s is parsed and formatted exactly", (text, currency, minorUnits, formatted) => {
  expect(parseMoney(text, currency)).toBe(minorUnits);
  expect(formatMoney(minorUnits, currency)).toBe(formatted);
});

test.each(["2.505", "2,50", "-1", "1e3", "", ".", "90071992547409.92"])("%j is not an amount", (text) => {
  expect(() => parseMoney(text, EUR)).toThrow("invalid amount");
});

test.each([
  ["10,50", "Write 10.50, with a point instead of the comma."],
  ["10,5 EUR", "Write 10.5 EUR, with a point instead of the comma."],
  ["1,000", "Write a number such as 12.50, without a sign or separators."],
])("the error for %j shows the right spelling", (text, advice) => {
  expect(() => parseMoney(text, EUR)).toThrow(expect.objectContaining({ advice }));
});
