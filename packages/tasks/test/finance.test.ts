import { expect, test } from "vitest";
import { createAdvance } from "../src/domains/finance/index.ts";
import { isTaskForSuspended } from "../src/forms/internal.ts";

test("I-5 a suspended company is not offered an advance", () => {
  expect(isTaskForSuspended(createAdvance)).toBe(false);
});
