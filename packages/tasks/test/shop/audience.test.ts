import { expect, test } from "vitest";
import { buyPart, setRateCard } from "../../src/domains/shop/index.ts";
import { isTaskFor } from "../../src/forms/internal.ts";

test("a participant without a role is offered a purchase, but no rate card", () => {
  expect([buyPart, setRateCard].map((it) => isTaskFor(it, ["participant"]))).toEqual([true, false]);
});
