import { idToText } from "@touchmark/core";
import { expect, test } from "vitest";
import { flood, noticesOnceOverdue, richFixture } from "./small-orders.ts";

test("N-1070 a thousand orders that only name a buyer as inspector do not hide the notice of its own order", async () => {
  const it = richFixture();
  const order = it.accepted();

  flood(it);

  expect(await noticesOnceOverdue(it, order, "Cy")).toEqual([idToText("ordr", order)]);
});
