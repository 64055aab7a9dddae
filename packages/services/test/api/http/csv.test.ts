import { expect, test } from "vitest";
import { prefersCsv } from "../../../src/api/http/csv.ts";

test.each([
  ["text/csv", true],
  ["TEXT/CSV; charset=utf-8, */*", true],
  ["application/json;q=0.5, text/csv", true],
  ["application/json, text/csv", false],
  ["text/csv;q=0", false],
  ["text/html,*/*;q=0.8", false],
])("Accept: %s selects CSV: %s", (accept, expected) => expect(prefersCsv(accept)).toBe(expected));
