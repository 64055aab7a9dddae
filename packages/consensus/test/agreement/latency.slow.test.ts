import * as core from "@touchmark/core";
import { describe, expect, test } from "vitest";
import { sampleSize } from "../../../../test/support/sample-size.ts";
import type { Params } from "../../src/protocol/params.ts";
import { assertOneChain, eventsOf, MS } from "../support/cluster-checks.ts";
import { SmallCluster, T0 } from "../support/small-cluster.ts";
import { type Arrival, proposalTimes } from "./latency-model.ts";

/** The delivery and finality latency of a transaction at each running validator. */
function latencies(cluster: SmallCluster, txid: core.Txid, sentAt: bigint): readonly string[] {
  return cluster.nodes
    .filter((node) => !node.isDown)
    .map((node) => {
      const containing = [...node.blocks.values()].find((block) =>
        block.transactions.some((it) => core.equalBytes(it.txid, txid)),
      );
      const height = core.must(containing, "block containing the transaction").height;
      const delivered = core.must(node.deliveredAt.get(height), "delivery") - sentAt;
      const final = core.must(node.finalAt.get(height), "finality") - sentAt;
      return `${delivered} ${final}`;
    });
}

function expectLatencies(all: readonly string[], delivered: bigint, final: bigint): void {
  expect(all).toEqual(all.map(() => `${delivered} ${final}`));
}

/** After the first round trip, in which the validators confirm their clocks (S-7). */
const SENT_AT = T0 + 150n * MS;
const LOADED_SIZES = sampleSize({ quick: [4], full: [4, 7] });

describe("an idle chain", () => {
  const cases = [4, 7].flatMap((n) =>
    [1n, 10n, 73n].flatMap((md) => [0, 1, n - 1].map((entry) => ({ n, md: md * MS, entry }))),
  );
  test.each(cases)(
    "with $n validators, delivery and finality take exactly 5 md (md $md, entry $entry)",
    ({ n, md, entry }) => {
      const cluster = new SmallCluster(n, { delay: md });
      const txid = cluster.submit(SENT_AT, "one", entry);
      cluster.run(SENT_AT + 20n * md + 100n * MS);
      expectLatencies(latencies(cluster, txid, SENT_AT), 5n * md, 5n * md);
    },
  );
});

describe("a loaded chain", () => {
  const cases = LOADED_SIZES.flatMap((n) =>
    [1_013_000n, 7_117_000n, 9_973_000n, 23_003_000n].map((md) => ({ n, md })),
  );
  test.each(cases)(
    "O-5 with $n validators, proposals match the model and are final 3 md later (md $md)",
    (run) => {
      const { n, md } = run;
      const params = { batchingDelay: core.Duration.of(0n), batchInterval: core.Duration.of(7n * MS) };
      const cluster = new SmallCluster(n, { delay: md, params });
      const { batchInterval } = cluster.config.params;
      const arrivals: Arrival[] = [];
      const txids: core.Txid[] = [];
      const send = (at: bigint, entry: number): void => {
        txids.push(cluster.submit(at, `transaction ${txids.length}`, entry));
        arrivals.push({ at, entry });
      };
      // Each lane starts with its own transaction, so that no two lanes send batches at the same time.
      for (let entry = 0; entry < n; entry++) send(SENT_AT + BigInt(entry) * 131_000n, entry);
      for (let i = 0; i < 150; i++) send(SENT_AT + 1_777_000n + BigInt(i) * 771_000n, (i * 3) % n);
      cluster.run(SENT_AT + 1_000n * MS);
      assertOneChain(cluster);
      const proposed = proposalTimes({ n, md, batchInterval }, arrivals);
      expect(proposed.length).toBe(arrivals.length);
      arrivals.forEach(({ at }, i) => {
        const proposedAt = core.must(proposed[i], "a proposal");
        const txid = core.must(txids[i], "a transaction");
        expectLatencies(latencies(cluster, txid, at), proposedAt + 3n * md - at, proposedAt + 3n * md - at);
      });
    },
  );
});

/**
 * The entry validator must send one more batch before the horizon can pass the transaction (S-4, C-2). It does
 * so when it sees another lane's later timestamp, after 2 md, unless a spare heartbeat comes first.
 */
function untilNextBatch(md: bigint, { batchInterval, spareHeartbeatInterval }: Params): bigint {
  const needed = 2n * md < spareHeartbeatInterval ? 2n * md : spareHeartbeatInterval;
  return needed > batchInterval ? needed : batchInterval;
}

describe("with a crashed validator other than the leader", () => {
  const cases = [1n, 5n, 12n, 48n].flatMap((md) => [0, 1].map((entry) => ({ md: md * MS, entry })));

  test.each(cases)(
    "4 validators wait only for n − f heads to pass the timestamp (md $md, entry $entry)",
    (run) => {
      const { md, entry } = run;
      const cluster = new SmallCluster(4, { delay: md });
      cluster.crash(cluster.at(3));
      const txid = cluster.submit(SENT_AT, "one", entry);
      cluster.run(SENT_AT + 20n * md + 100n * MS);
      // C-2: all three remaining lanes are needed, including the one whose first batch predates the timestamp.
      const nextBatchAt = untilNextBatch(md, cluster.config.params);
      const ready = entry === 0 ? nextBatchAt : nextBatchAt + md;
      const proposed = ready > 2n * md ? ready : 2n * md;
      expectLatencies(latencies(cluster, txid, SENT_AT), proposed + 3n * md, proposed + 3n * md);
      for (const node of cluster.nodes) expect(eventsOf(node, "viewChange")).toEqual([]);
    },
  );

  test.each(cases)("7 validators still take exactly 5 md (md $md, entry $entry)", ({ md, entry }) => {
    const cluster = new SmallCluster(7, { delay: md });
    cluster.crash(cluster.at(6));
    const txid = cluster.submit(SENT_AT, "one", entry);
    cluster.run(SENT_AT + 20n * md + 100n * MS);
    expectLatencies(latencies(cluster, txid, SENT_AT), 5n * md, 5n * md);
    for (const node of cluster.nodes) expect(eventsOf(node, "viewChange")).toEqual([]);
  });
});

describe("with a crashed first leader", () => {
  test.each(LOADED_SIZES)(
    "P-5 %i validators change view once per epoch, and latency is otherwise unchanged",
    (n) => {
      const md = 10n * MS;
      // P-5: the doubled timeout must halve within an epoch, as it does with the default parameters.
      const params = {
        epochHeights: 8,
        backoffDecayHeights: 4,
        spareHeartbeatInterval: core.Duration.of(0n),
      };
      const cluster = new SmallCluster(n, { delay: md, params });
      cluster.crash(cluster.at(0));
      const sent = Array.from({ length: 40 }, (_, i) => {
        const at = SENT_AT + BigInt(i) * 200n * MS;
        return { at, txid: cluster.submit(at, `transaction ${i}`, 1 + (i % (n - 1))) };
      });
      cluster.run(SENT_AT + 12_000n * MS);
      assertOneChain(cluster);
      const witness = cluster.at(1);
      const epochs = new Set([...witness.blocks.values()].map((block) => block.epoch));
      expect(epochs.size).toBeGreaterThan(2);
      for (const node of cluster.nodes.slice(1)) {
        expect(eventsOf(node, "viewChange").map(({ event }) => event.view)).toEqual([...epochs].map(() => 1));
        expect(eventsOf(node, "newView").map(({ event }) => event.view)).toEqual([...epochs].map(() => 1));
      }
      // 2 md to reach all lanes, the timeout, complaints, VIEW-CHANGE, NEW-VIEW with PRE-PREPARE, two votes.
      const change = core.SECOND + 7n * md;
      const firsts = eventsOf(witness, "newView").map(({ at }) => at - core.SECOND - 4n * md);
      const isDelayed = (at: bigint): boolean =>
        firsts.some((first) => at >= first && at < first + core.SECOND + 3n * md);
      // P-11: an epoch's last height is not executed speculatively.
      const endsEpoch = (txid: core.Txid): boolean =>
        [...witness.blocks.values()].some(
          ({ height, transactions }) =>
            height % params.epochHeights === 0 && transactions.some((it) => core.equalBytes(it.txid, txid)),
        );
      for (const { at, txid } of sent) {
        const all = latencies(cluster, txid, at);
        if (firsts.includes(at)) expectLatencies(all, change, change);
        // Batch intervals add no delay: δ divides md for n = 4, and n = 7 does not need every head.
        else if (!isDelayed(at)) expectLatencies(all, 5n * md, endsEpoch(txid) ? 6n * md : 5n * md);
      }
      const slow = sent.filter(({ at }) => isDelayed(at));
      expect(sent.filter(({ at }) => firsts.includes(at)).length).toBe(epochs.size);
      expect(slow.length).toBeLessThan(sent.length / 2);
    },
  );
});
