import { bytesToKey, MINUTE, SECOND } from "@touchmark/core";
import { expect, test } from "vitest";
import { eventsOf, MS, orderOf } from "../support/cluster-checks.ts";
import { SmallCluster, T0 } from "../support/small-cluster.ts";

/** Long enough that a lane's backlog exceeds what a replica can queue without a predecessor (S-3). */
const OUTAGE_SECONDS = 160;
const PER_SECOND = 16;

test("S-3, P-8, P-9 after an outage, the backlog is fetched less than twice and is ordered in a tenth of the time", () => {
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
  // The outage ends view 0. View 1 can time out while the restarted validators fetch the data of its first cut.
  for (const node of cluster.nodes) {
    expect(eventsOf(node, "viewChange").length).toBeLessThanOrEqual(2);
    expect([...eventsOf(node, "complained"), ...eventsOf(node, "rejectedCut")]).toEqual([]);
  }
});
