import { expect, test } from "vitest";
import { expectSound, lossesInOrder } from "../../guarantees/fixture.ts";

test("a buyer's default without attacks completes and breaks no guarantee", () => {
  expectSound({
    deal: "credit",
    hasScrap: true,
    sequels: ["default deal"],
    isInsolvent: true,
    hostile: ["Buyer"],
  });
});

test("if buyer and maker collude, a financier loses its security only if it ignores its notices", () => {
  const changes = { sequels: ["advance deal"], hostile: ["Maker", "Buyer"] } as const;
  expect(lossesInOrder(changes)).toEqual([]);
  expect(lossesInOrder({ ...changes, ignoresNotices: true })).toEqual([
    "a shipped order does not repay its advance",
  ]);
});
