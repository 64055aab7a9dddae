import { must } from "@touchmark/core";
import { afterAll, beforeAll, expect, test } from "vitest";
import { NODES, PARTIES, Story } from "./story.ts";

/** The tests go on with what those before them have left. */
let story: Story;

beforeAll(async () => {
  story = await Story.begin();
  await story.mint();
});

afterAll(() => Story.endAll());

test("N-3, N-70 four processes: payments through all of them are final in one order, with one state and all stamps", async () => {
  const payments = Array.from({ length: 40 }, (_, i) => story.payment(i % PARTIES, (i + 1) % PARTIES, 1 + i));
  const ends = await Promise.all(payments.map((it, i) => story.end(it, i % NODES)));
  expect(new Set(ends)).toEqual(new Set(["ok"]));
  await story.expectOneChain();
  // Fairness that a client can see: when each validator's lane saw it, and the time that the chain gave it.
  const [first] = payments;
  for (const api of story.apis) {
    const told = await api.transaction(must(first, "a payment").txid);
    expect(told.status).toBe("ok");
    expect(told.timestamps.length).toBeGreaterThanOrEqual(2);
    expect(told.timestamps.some(({ timestamp }) => timestamp <= must(told.time, "its time"))).toBe(true);
  }
});

test("N-3, P-7 a process that is killed under load comes back, and nothing that was acknowledged is missing", async () => {
  const ends: Promise<string>[] = [];
  for (let i = 0; i < 60; i++) {
    // The last node is killed in the middle; clients speak to the others.
    ends.push(story.end(story.payment(i % PARTIES, (i + 1) % PARTIES, 1), i % (NODES - 1)));
    if (i === 20) await story.network.kill(NODES - 1);
    if (i === 40) story.network.start(NODES - 1);
    await new Promise((resolve) => setTimeout(resolve, 10));
  }
  expect(new Set(await Promise.all(ends))).toEqual(new Set(["ok"]));
  await story.network.healthy(NODES - 1);
  await story.expectOneChain();
});

test("N-3, P-7 all four killed at once go on where they were", async () => {
  expect(await story.end(story.payment(1, 2, 5), 3)).toBe("ok");
  const before = await story.balancesAt(0);
  await Promise.all(story.apis.map((_, i) => story.network.kill(i)));
  for (let i = 0; i < NODES; i++) story.network.start(i);
  for (let i = 0; i < NODES; i++) await story.network.healthy(i);
  expect(await story.balancesAt(2)).toEqual(before);
  expect(await story.end(story.payment(2, 1, 5), 0)).toBe("ok");
  await story.expectOneChain();
});
