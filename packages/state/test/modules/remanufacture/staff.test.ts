import { expect, test } from "vitest";
import { approverOf, REFUSED } from "../../staff/approver.ts";
import { CHARGE, LaterLifeFixture } from "./later-life-fixture.ts";

test("I-21 refunding a core deposit counts it, unless the core has come back", () => {
  const it = new LaterLifeFixture();
  const kept = { kind: "core.refund", deposit: it.deposit() };
  const returned = { kind: "core.refund", deposit: it.returned() };
  const approve = approverOf(it.ledger, "integration");

  expect(approve(1, returned)).toBe("ok");
  expect([approve(CHARGE.amount - 1, kept), approve(CHARGE.amount, kept)]).toEqual([REFUSED, "ok"]);
});
