import { Amount, DAY, Nanos, toId } from "@touchmark/core";
import { memoryStore } from "@touchmark/tasks/internal";
import { expect, test } from "vitest";
import { Commitments } from "../src/commitments.ts";

const LIMITS = { perOrder: Amount.of(600), perDay: Amount.of(1_000), openOrders: 2 };

function rfq(number: number) {
  return { rfq: toId("rfq", new Uint8Array(20).fill(number)) };
}

/** Every call opens the store again, as a restarted agent would. */
function setUp() {
  const store = memoryStore();
  const open = () => new Commitments(store.open("agent"), LIMITS, { code: "EUR", decimals: 2 });
  const reserve = (number: number, cents: number, at = 0n) =>
    open().reserve(rfq(number), Amount.of(cents), Nanos.of(at));
  const reserveParts = (costs: readonly number[], atStake = 1_000) => {
    const parts = {
      costs: Object.fromEntries(costs.entries()),
      bond: Amount.of(50),
      atStake: Amount.of(atStake),
    };
    return open().reserveCosts(rfq(1), parts, Nanos.of(0n));
  };
  return { open, reserve, reserveParts };
}

test("one order cannot exceed its limit, even in steps", async () => {
  const { reserve } = setUp();
  await expect(reserve(1, 601)).rejects.toThrow("it can cost 6.01 EUR, and limits.per-order is 6.00 EUR");
  await reserve(1, 400);
  await reserve(1, 600);
  await expect(reserve(1, 601)).rejects.toThrow("limits.per-order");
});

test("a repeated reservation counts once, and a finished order counts for exactly 24 hours", async () => {
  const { open, reserve } = setUp();
  await reserve(1, 600);
  await reserve(1, 600);
  await open().change(rfq(1), { isOpen: false });
  await expect(reserve(2, 401, DAY - 1n)).rejects.toThrow("4.00 EUR of limits.per-day is left");
  await reserve(2, 400, DAY - 1n);
  await reserve(3, 600, DAY);
});

test("a lost bid frees its amount and its place, and an old open order keeps its place", async () => {
  const { open, reserve } = setUp();
  await reserve(1, 500);
  await reserve(2, 500);
  await expect(reserve(3, 1, 2n * DAY)).rejects.toThrow("limits.open-orders");
  await open().release(rfq(2));
  await reserve(3, 500);
});

test("concurrent reservations cannot together exceed a limit", async () => {
  const { reserve } = setUp();
  const results = await Promise.allSettled([reserve(1, 600), reserve(2, 600)]);
  expect(results.map((it) => it.status).sort()).toEqual(["fulfilled", "rejected"]);
});

test("a won bid and its order are one commitment", async () => {
  const { open, reserve } = setUp();
  const order = toId("ordr", new Uint8Array(20));
  await reserve(1, 500);
  await open().change(rfq(1), { order });
  await open().reserve({ order }, Amount.of(600), Nanos.of(0n));
  expect(await open().open()).toMatchObject([{ ...rfq(1), order, amount: 600 }]);
});

test("attack: raising the royalty of one part after another cannot exceed the limit", async () => {
  const { open, reserve, reserveParts } = setUp();
  await reserve(1, 70);
  await reserveParts([500, 10]);
  await expect(reserveParts([10, 500])).rejects.toThrow("it can cost 10.50 EUR, and limits.per-order");
  await reserveParts([10, 50]);
  expect(await open().open()).toMatchObject([{ amount: 600, costs: [{ amount: 500 }, { amount: 50 }] }]);
});

test("attack: a raised royalty cannot cost more than a default", async () => {
  const { open, reserve, reserveParts } = setUp();
  await reserve(1, 70);
  await expect(reserveParts([141, 10], 150)).rejects.toThrow("the purchases now cost 1.51 EUR");
  expect(await open().open()).toMatchObject([{ amount: 70, costs: [] }]);
  await reserveParts([140, 10], 150);
});
