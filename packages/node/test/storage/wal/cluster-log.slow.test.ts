import { Replica } from "@touchmark/consensus";
import { Prng } from "@touchmark/core";
import { Cluster, quietPlan } from "@touchmark/simulator";
import { expect, test } from "vitest";
import { SimulatedDisk } from "../simulated-disk.ts";
import { openWal, readWal } from "./open-wal.ts";
import { durable } from "./wal-suite.ts";

test("P-7, N-30 the records of a simulated cluster are recovered unchanged", async () => {
  const quiet = quietPlan({ seed: 3, validators: 4, transactions: 120 });
  const plan = { ...quiet, params: { ...quiet.params, snapshotEvery: 5 } };
  const cluster = new Cluster({ plan, createReplica: (config, rules) => new Replica(config, rules) });
  cluster.runToEnd();
  const { chain } = cluster.world;
  const prng = new Prng(1);
  for (const host of cluster.hosts) {
    const persisted = host.disk.read();
    expect(persisted.some((it) => it.kind === "checkpoint")).toBe(true);
    const disk = new SimulatedDisk();
    const wal = await openWal(disk, { chain });
    for (const record of persisted) {
      wal.append(record);
      if (prng.chance(0.1)) await durable(wal);
    }
    await wal.close();
    expect(readWal(disk.afterPowerLoss(prng), chain).records).toEqual(persisted);
  }
});
