import { type Id, idToText } from "@touchmark/core";
import { expect, test } from "vitest";
import { idIn, plantRole } from "../../../packages/state/test/modules/certification/world.ts";
import { flood, noticesOnceOverdue, richFixture } from "../inbox-flood/small-orders.ts";

test("N-1070 a thousand requests for advances do not hide the notice of an order that a financier has funded", async () => {
  const it = richFixture();
  plantRole(it.ledger, "Ben", "financier");
  const requestOp = (id: Id<"ordr">, amount: number) => {
    const terms = { amount, repayment: amount, lateInterest: { bpsPerYear: 0, capBps: 0 } };
    return { kind: "advance.request", order: id, financier: it.ledger.id("Ben"), ...terms };
  };

  const order = it.accepted();
  const advance = idIn(it.mustSend("Mia", requestOp(order, 5_000)), "advance.requested", "advn", "advance");
  it.mustSend("Ben", { kind: "advance.fund", advance });

  flood(it, (small) => requestOp(small, 1));

  expect(await noticesOnceOverdue(it, order, "Ben")).toEqual([idToText("ordr", order)]);
});
