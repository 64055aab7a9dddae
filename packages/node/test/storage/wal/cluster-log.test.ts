import { join } from "node:path";
import { type DurableRecord, Replica } from "@touchmark/consensus";
import { must, Prng } from "@touchmark/core";
import { Cluster, quietPlan } from "@touchmark/simulator";
import { expect, test } from "vitest";
import { Wal } from "../../../src/storage/wal/wal.ts";
import { crashedCopy, temporaryDirectory } from "./folders.ts";
import { durable } from "./log-suite.ts";
import { type LogEnd, logEnd } from "./torn-disk.ts";

test("P-7, N-30 what a cluster's machines persist comes back, from a crash in its middle too", async () => {
  const quiet = quietPlan({ seed: 3, validators: 4, transactions: 120 });
  const plan = { ...quiet, params: { ...quiet.params, snapshotEvery: 5 } };
  const cluster = new Cluster({ plan, createReplica: (config, rules) => new Replica(config, rules) });
  cluster.runToEnd();
  const { chain } = cluster.world;
  const openAt = (path: string) =>
    Wal.open({
      path,
      chain,
      onFailure: (error) => {
        throw error;
      },
    });
  const prng = new Prng(1);
  for (const machine of cluster.machines) {
    const persisted = machine.disk.read();
    expect(persisted.some((it) => it.kind === "checkpoint")).toBe(true);
    const wal = await openAt(join(temporaryDirectory(), "wal"));
    let [said, synced]: [number, LogEnd] = [0, logEnd(wal.path)];
    let torn: { readonly path: string; readonly said: number } | undefined;
    for (const [i, record] of persisted.entries()) {
      wal.append(record);
      wal.whenDurable(() => {
        [said, synced] = [i + 1, logEnd(wal.path)];
      });
      if (prng.chance(0.1)) await durable(wal);
      if (i === persisted.length >> 1) torn = { path: crashedCopy(wal.path, synced, prng), said };
    }
    await wal.close();
    const closed = await openAt(wal.path);
    expect(closed.takeRecovered().records).toEqual(persisted);
    await closed.close();
    const crashed = await openAt(must(torn?.path, "a crash"));
    const found: readonly DurableRecord[] = crashed.takeRecovered().records;
    expect(found).toEqual(persisted.slice(0, found.length));
    expect(found.length).toBeGreaterThanOrEqual(must(torn?.said, "what was said"));
    await crashed.close();
  }
});
