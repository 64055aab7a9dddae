import { Duration, MILLISECOND, must, SECOND } from "@touchmark/core";
import { expect, test } from "vitest";
import { DEFAULT_SETTINGS, defaultParams, epochParams, RULES, type Rules } from "../../src/index.ts";
import { assertOneChain, MS, orderOf, submitMany } from "../support/cluster-checks.ts";
import { SmallCluster, T0 } from "../support/small-cluster.ts";

const STEP = 1_009n;
const UPGRADED: Rules = {
  ...RULES,
  upgrades: [
    {
      version: 2,
      order: { time: (...args) => (RULES.order.time(...args) / STEP + 1n) * STEP },
      params: () => ({ epochHeights: 6 }),
    },
  ],
};

test("E-11 the defaults follow the number of validators, and a host's overrides remain", () => {
  const base = { params: { ...defaultParams(4), snapshotEvery: 7 }, genesis: { validators: { length: 4 } } };
  expect(epochParams(base, RULES, DEFAULT_SETTINGS, 31)).toEqual({ ...defaultParams(31), snapshotEvery: 7 });
});

test("E-11 a replica takes the defaults of its new committee", () => {
  const cluster = new SmallCluster(11, { params: { window: 1 } });
  const nextValidators = cluster.config.genesis.validators.slice(0, 10);
  cluster.resultAt = (height) => (height <= 2 ? { nextValidators } : {});
  const { replica } = cluster.at(0);
  expect(replica.inForce().params.batchInterval).toBe(11n * MILLISECOND);
  submitMany(cluster, 2, T0 + 10n * MS, 200n * MS);
  cluster.run(T0 + 400n * MS);
  expect(replica.inForce().params.batchInterval).toBe(10n * MILLISECOND);
});

// The version changes at height 3, so the epoch ends at 7. Checkpoints fall before, at and after that end.
test.each([1_000, 1, 5, 7])(
  "E-10 E-12 S-8 an upgrade applies from the next epoch, with restarts and a checkpoint every %i heights",
  (snapshotEvery) => {
    const cluster = new SmallCluster(4, { params: { snapshotEvery }, rules: UPGRADED });
    cluster.resultAt = (height) => ({ nextSettings: { ...DEFAULT_SETTINGS, version: height < 3 ? 1 : 2 } });
    submitMany(cluster, 40, T0 + 10n * MS, 10n * MS);
    for (let i = 1n; i <= 12n; i++) {
      cluster.run(T0 + i * 23n * MS);
      cluster.restart(cluster.at(3));
    }
    cluster.run(T0 + 5_000n * MS);
    assertOneChain(cluster);
    expect(orderOf(cluster.at(0))).toHaveLength(40);
    const { blocks } = cluster.at(0);
    for (const { height, transactions } of blocks.values())
      for (const { time } of transactions) expect(time % STEP === 0n).toBe(height > 7);
    expect([7, 8, 13, 14].map((it) => must(blocks.get(it), "a block").epoch)).toEqual([0, 1, 1, 2]);
    const checkpoints = [...blocks.values()].filter((it) => it.isCheckpoint).map((it) => it.height);
    expect(checkpoints).toEqual([...blocks.keys()].filter((it) => it % snapshotEvery === 0 || it === 8));
    for (const { halted, replica, finalAt } of cluster.nodes)
      expect([halted, replica.inForce().version, finalAt.has(blocks.size)]).toEqual([undefined, 2, true]);
  },
);

test("E-10, V-3 an idle chain ends the epoch at once, and then makes blocks at the voted interval", () => {
  const cluster = new SmallCluster(1, { params: { window: 1 } });
  cluster.resultAt = () => ({
    nextSettings: { ...DEFAULT_SETTINGS, idleInterval: Duration.of(5n * SECOND) },
  });
  cluster.run(T0 + 59n * SECOND);
  expect(cluster.at(0).blocks.size).toBe(0);
  cluster.run(T0 + 64n * SECOND);
  expect(cluster.at(0).blocks.size).toBe(2);
  cluster.run(T0 + 94n * SECOND);
  expect(cluster.at(0).blocks.size).toBeGreaterThanOrEqual(6);
});
