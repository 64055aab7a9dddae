import { Duration, must } from "@touchmark/core";
import { expect, test } from "vitest";
import type { Params } from "../../src/protocol/params.ts";
import { assertOneChain, eventsOf, MS, submitMany } from "../support/cluster-checks.ts";
import { SmallCluster, type SmallNode, T0 } from "../support/small-cluster.ts";

const OFF = Duration.of(0n);

function run(params: Partial<Params>, count: number, gap: bigint, delay = 4n * MS) {
  const cluster = new SmallCluster(4, { delay, params });
  submitMany(cluster, count, T0 + 10n * MS, gap);
  cluster.run(T0 + BigInt(count) * gap + 1_000n * MS);
  assertOneChain(cluster);
  const node = cluster.at(1);
  const blocks = [...node.blocks.values()];
  expect(blocks.flatMap((it) => it.transactions)).toHaveLength(count);
  expect([...eventsOf(node, "viewChange"), ...eventsOf(node, "complained")]).toEqual([]);
  const { tips } = must(blocks.at(-1), "a block").cut;
  return { cluster, blocks: blocks.length, batches: tips.reduce((sum, it) => sum + it.seq, 0) };
}

function sendTimes({ sent }: SmallNode, kind: string): readonly bigint[] {
  return sent.filter((it) => it.message.kind === kind).map((it) => it.at);
}

test("P-10 under load, the same transactions need far fewer blocks and batches", () => {
  const [waiting, eager] = [{}, { batchingDelay: OFF }].map((params) => run(params, 600, MS, 6n * MS));
  // Proposals are 3 message delays apart instead of 2.
  expect(1.4 * must(waiting, "a run").blocks).toBeLessThan(must(eager, "a run").blocks);
  expect(1.5 * must(waiting, "a run").batches).toBeLessThan(must(eager, "a run").batches);
});

test("P-10, O-5 on fast links, the leader proposes at the moment when the previous block is final", () => {
  const leader = run({}, 300, MS).cluster.at(0);
  const proposals = eventsOf(leader, "proposed").slice(2, -1);
  expect(proposals.length).toBeGreaterThan(10);
  for (const { at, event } of proposals) expect(at).toBe(leader.finalAt.get(event.height - 1));
});

test("P-10, O-5 on slow links, a proposal waits only for the batching delay", () => {
  const { cluster } = run({}, 200, 5n * MS, 40n * MS);
  const leader = cluster.at(0);
  const proposals = eventsOf(leader, "proposed");
  const early = proposals.filter(({ at, event }) => at < (leader.finalAt.get(event.height - 1) ?? 0n));
  expect(early.length).toBeGreaterThan(proposals.length / 2);
  for (const { at, event } of early) {
    const previous = must(
      proposals.find((it) => it.event.height === event.height - 1),
      "a proposal",
    );
    expect(at - previous.at).toBeGreaterThanOrEqual(cluster.config.params.batchingDelay);
  }
});

test("O-5 the leader signs its PRE-PREPARE and its PREPARE in one step", () => {
  const cluster = new SmallCluster(4, { delay: MS, queueDelay: MS });
  cluster.submit(T0 + 150n * MS, "one", 1);
  cluster.run(T0 + 300n * MS);
  expect(sendTimes(cluster.at(0), "preprepare")).toHaveLength(1);
  expect(sendTimes(cluster.at(0), "prepare")).toEqual(sendTimes(cluster.at(0), "preprepare"));
});

test("P-10 the leader does not pause after a full block", () => {
  const { cluster } = run({ blockTransactionsMax: 50 }, 1_500, MS / 2n);
  // With a pause of 100 ms, 30 blocks would take three seconds.
  expect(must([...cluster.at(1).finalAt.values()].at(-1), "finality")).toBeLessThan(T0 + 1_000n * MS);
});

test("P-10, S-4 under load, nearly every batch is sent just before a FINAL vote", () => {
  const { sent } = run({}, 200, 3n * MS + 1_000n).cluster.at(1);
  const batches = sent.flatMap((it, i) =>
    it.message.kind === "batch" ? [{ ...it, next: sent[i + 1] }] : [],
  );
  const shared = batches.filter(({ at, next }) => next?.message.kind === "final" && next.at === at);
  expect(shared.length / batches.length).toBeGreaterThan(0.85);
});

/** Steady load on lagging hosts, which take 12 ms to execute a block and as long to store it. */
function runBusy(delay: bigint, prepare: (cluster: SmallCluster) => void = () => undefined) {
  const cluster = new SmallCluster(4, { delay, execution: 12n * MS });
  prepare(cluster);
  submitMany(cluster, 130, T0 + 100n * MS, 7n * MS);
  // P-9: the block time counts only on a host that has lagged.
  cluster.run(T0 + 103n * MS);
  for (const it of cluster.nodes) it.busyUntil = T0 + 260n * MS;
  cluster.run(T0 + 1_500n * MS);
  assertOneChain(cluster);
  const node = cluster.at(1);
  expect([...node.blocks.values()].flatMap((it) => it.transactions)).toHaveLength(130);
  expect(eventsOf(node, "complained")).toEqual([]);
  const batches = sendTimes(node, "batch");
  const late = [...node.finalAt.values()].filter((at) => batches.includes(at));
  return { leader: cluster.at(0), lateShare: late.length / node.finalAt.size };
}

test.each([false, true])(
  "P-14 on busy hosts with short links, batches follow finality and proposals follow them (one silent: %s)",
  (isSilent) => {
    const { leader, lateShare } = runBusy(MS, (cluster) => {
      cluster.drops = (from) => isSilent && from.index === 3;
    });
    expect(lateShare).toBeGreaterThan(0.7);
    const proposals = eventsOf(leader, "proposed").slice(6, -3);
    expect(proposals.length).toBeGreaterThan(10);
    for (const { at, event } of proposals)
      expect(at - must(leader.finalAt.get(event.height - 1), "finality")).toBeOneOf([0n, MS, 2n * MS]);
  },
);

test("P-14 on busy hosts with long links, batches do not follow finality", () => {
  expect(runBusy(20n * MS).lateShare).toBeLessThan(0.2);
});
