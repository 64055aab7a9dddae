import { bytesToKey, MINUTE, SECOND } from "@touchmark/core";
import { expect, test } from "vitest";
import { eventsOf, MS, orderOf } from "../support/cluster-checks.ts";
import { SmallCluster, T0 } from "../support/small-cluster.ts";

/** Long enough that a lane's backlog exceeds what a replica can queue without a predecessor (S-3). */
const OUTAGE_SECONDS = 160;
const PER_SECOND = 16;

test("S-3, P-5, P-8, P-9 after an outage, the backlog is fetched less than twice and is ordered in a tenth of the time", () => {
  const cluster = new SmallCluster(4, { delay: 2n * MS });
  const stopped = [cluster.at(2), cluster.at(3)];
  const count = OUTAGE_SECONDS * PER_SECOND;
  cluster.run(T0 + SECOND);
  for (const node of stopped) cluster.crash(node);
  for (let i = 0; i < count; i++)
    cluster.submit(cluster.now + (BigInt(i) * SECOND) / BigInt(PER_SECOND), `${i}`, i % 2, 4n * MINUTE);
  cluster.run(cluster.now + BigInt(OUTAGE_SECONDS + 1) * SECOND);

  const received = { batches: 0, bodies: 0 };
  const batches = new Set<string>();
  // A saturated host: a backlog of 512 batches takes longer than any request's first timeout.
  cluster.cost = (node, input) => {
    const message = input.kind === "message" ? input.message : undefined;
    if (node.index === 2 && input.kind === "checked") received.bodies++;
    if (node.index === 2 && message?.kind === "batch") {
      received.batches++;
      batches.add(bytesToKey(message.batch.signature));
    }
    return message !== undefined || input.kind === "checked" ? MS / 2n : 0n;
  };
  for (const node of stopped) cluster.restart(node);
  cluster.run(cluster.now + (BigInt(OUTAGE_SECONDS) * SECOND) / 10n);

  expect(cluster.nodes.map((node) => orderOf(node).length)).toEqual(Array(4).fill(count));
  expect(received.batches).toBeLessThan(1.5 * batches.size);
  // Requests that time out before the lag has been measured are repeated once.
  expect(received.bodies).toBeLessThan(2 * count);
  // The outage ends view 0. View 1 must outlast the fetching of its first cut.
  for (const node of cluster.nodes) {
    expect(eventsOf(node, "viewChange").map(({ event }) => event.view)).toEqual([1]);
    const complaints = eventsOf(node, "complained").map(({ event }) => event);
    expect(complaints.filter(({ view, reason }) => view > 0 || reason.startsWith("P-8"))).toEqual([]);
    expect(eventsOf(node, "rejectedCut")).toEqual([]);
  }
});

test("P-5 a backlog delays the replacement of a silent leader by only four base timeouts", () => {
  const cluster = new SmallCluster(4, { params: { laneAheadBatches: 8 } });
  cluster.crash(cluster.at(0));
  for (let i = 0; i < 100; i++) cluster.submit(T0 + BigInt(i + 1) * 60n * MS, `${i}`, 1);
  cluster.run(T0 + 4_900n * MS);
  expect(eventsOf(cluster.at(1), "viewChange")).toEqual([]);
  cluster.run(T0 + 5_200n * MS);
  expect(eventsOf(cluster.at(1), "newView")).toHaveLength(1);
});
