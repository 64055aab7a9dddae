import { must } from "@touchmark/core";
import { afterAll, beforeAll, expect, test } from "vitest";
import { Cluster, NODES, PARTIES } from "./cluster.ts";

/** The tests in this file share one cluster and run in order. */
let cluster: Cluster;

beforeAll(async () => {
  cluster = await Cluster.start();
  await cluster.mint();
});

afterAll(() => Cluster.stopAll());

test("N-3, N-70 payments sent to all four nodes are finalized in one order, with the same state and receive timestamps", async () => {
  const payments = Array.from({ length: 40 }, (_, i) =>
    cluster.payment(i % PARTIES, (i + 1) % PARTIES, 1 + i),
  );
  const outcomes = await Promise.all(payments.map((it, i) => cluster.submit(it, i % NODES)));
  expect(new Set(outcomes)).toEqual(new Set(["ok"]));
  await cluster.expectOneChain();
  // The API exposes the inputs of fair ordering: each validator's receive timestamp and the consensus
  // timestamp.
  const [first] = payments;
  for (const api of cluster.apis) {
    const details = await api.transaction(must(first, "a payment").txid);
    expect(details.status).toBe("ok");
    expect(details.timestamps.length).toBeGreaterThanOrEqual(2);
    expect(
      details.timestamps.some(({ timestamp }) => timestamp <= must(details.time, "the consensus timestamp")),
    ).toBe(true);
  }
});

test("N-3, P-7 a node killed under load recovers and loses no acknowledged payment", async () => {
  const outcomes: Promise<string>[] = [];
  for (let i = 0; i < 60; i++) {
    // Clients use the other nodes while the last one is killed and restarted.
    outcomes.push(cluster.submit(cluster.payment(i % PARTIES, (i + 1) % PARTIES, 1), i % (NODES - 1)));
    if (i === 20) await cluster.network.kill(NODES - 1);
    if (i === 40) cluster.network.start(NODES - 1);
    await new Promise((resolve) => setTimeout(resolve, 10));
  }
  expect(new Set(await Promise.all(outcomes))).toEqual(new Set(["ok"]));
  await cluster.network.healthy(NODES - 1);
  await cluster.expectOneChain();
});

test("N-3, P-7 the network resumes with the same state after all four nodes are killed at once", async () => {
  expect(await cluster.submit(cluster.payment(1, 2, 5), 3)).toBe("ok");
  const before = await cluster.balancesAt(0);
  await Promise.all(cluster.apis.map((_, i) => cluster.network.kill(i)));
  for (let i = 0; i < NODES; i++) cluster.network.start(i);
  for (let i = 0; i < NODES; i++) await cluster.network.healthy(i);
  expect(await cluster.balancesAt(2)).toEqual(before);
  expect(await cluster.submit(cluster.payment(2, 1, 5), 0)).toBe("ok");
  await cluster.expectOneChain();
});
