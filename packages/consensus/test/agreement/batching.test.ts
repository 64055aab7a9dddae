import { Duration, must, Nanos } from "@touchmark/core";
import { expect, test } from "vitest";
import { defaultParams, type Params } from "../../src/protocol/params.ts";
import { Batching } from "../../src/state/batching.ts";
import { assertOneChain, eventsOf, MS, submitMany } from "../support/cluster-checks.ts";
import { SmallCluster, T0 } from "../support/small-cluster.ts";

const OFF = Duration.of(0n);
const at = (ms: number) => Nanos.of(T0 + BigInt(ms) * MS);

/** One second of steady load, in steps of 10 ms. */
function loadedWith(perSecond: number): Batching {
  const batching = new Batching(defaultParams(4));
  for (let ms = 0; ms < 1_000; ms += 10) batching.record(perSecond / 100, at(ms));
  return batching;
}

function run(params: Partial<Params>, count: number, gap: bigint) {
  const cluster = new SmallCluster(4, { delay: 4n * MS, params });
  submitMany(cluster, count, T0 + 10n * MS, gap);
  cluster.run(T0 + BigInt(count) * gap + 500n * MS);
  assertOneChain(cluster);
  const node = cluster.at(1);
  const blocks = [...node.blocks.values()];
  expect(blocks.flatMap((it) => it.transactions)).toHaveLength(count);
  expect([...eventsOf(node, "viewChange"), ...eventsOf(node, "complained")]).toEqual([]);
  const { tips } = must(blocks.at(-1), "a block").cut;
  return { cluster, blocks: blocks.length, batches: tips.reduce((sum, it) => sum + it.seq, 0) };
}

test("P-10 the three delays grow together with the load, up to a limit", () => {
  const delays = [100, 200, 1_000, 1_500, 20_000].map((rate) => {
    const [batching, now] = [loadedWith(rate), at(999)];
    return [batching.blockDelay(now), batching.laneDelay(now, 0n), batching.bundleDelay(now)].map(
      (it) => it / MS,
    );
  });
  expect(delays).toEqual([
    [0n, 0n, 0n],
    [0n, 0n, 0n],
    [61n, 30n, 3n],
    [100n, 50n, 6n],
    [100n, 50n, 6n],
  ]);
});

test("P-10 the delay ends half a second after the load, and lag can raise it above the limit", () => {
  expect(loadedWith(5_000).blockDelay(at(1_500))).toBe(0n);
  expect(loadedWith(100).blockDelay(at(999), 240n * MS)).toBe(240n * MS);
});

test("P-10 under load, the same transactions need far fewer blocks and batches", () => {
  const [adaptive, fixed] = [run({}, 1_500, MS / 2n), run({ batchingDelayMax: OFF }, 1_500, MS / 2n)];
  expect(3 * adaptive.blocks).toBeLessThan(fixed.blocks);
  expect(2 * adaptive.batches).toBeLessThan(fixed.batches);
});

test("P-10 the leader does not pause after a full block", () => {
  const { cluster } = run({ blockTransactionsMax: 50 }, 1_500, MS / 2n);
  // With a pause of 100 ms, 30 blocks would take three seconds.
  expect(must([...cluster.at(1).finalAt.values()].at(-1), "finality")).toBeLessThan(T0 + 1_000n * MS);
});

test("S-4 under light load, nearly every batch is sent together with a COMMIT", () => {
  const [held, separate] = [{}, { batchHoldMax: OFF }].map((params) => {
    const { sent } = run(params, 100, 6n * MS + 1_000n).cluster.at(1);
    const timesOf = (kind: string) => sent.filter((it) => it.message.kind === kind).map((it) => it.at);
    const commits = new Set(timesOf("commit"));
    return timesOf("batch").filter((it) => commits.has(it)).length / timesOf("batch").length;
  });
  expect(held).toBeGreaterThan(0.9);
  expect(separate).toBeLessThan(0.5);
});
