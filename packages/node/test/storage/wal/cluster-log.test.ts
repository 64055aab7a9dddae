import { join } from "node:path";
import { Replica, type WalRecord } from "@touchmark/consensus";
import { must, Prng } from "@touchmark/core";
import { Cluster, quietPlan } from "@touchmark/simulator";
import { expect, test } from "vitest";
import { Wal } from "../../../src/storage/wal/wal.ts";
import { crashedCopy, temporaryDirectory } from "./directories.ts";
import { type LogEnd, logEnd } from "./torn-disk.ts";
import { durable } from "./wal-suite.ts";

test("P-7, N-30 the records of a simulated cluster are recovered after a clean close and after a crash", async () => {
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
  for (const host of cluster.hosts) {
    const persisted = host.disk.read();
    expect(persisted.some((it) => it.kind === "checkpoint")).toBe(true);
    const wal = await openAt(join(temporaryDirectory(), "wal"));
    let [acknowledged, synced]: [number, LogEnd] = [0, logEnd(wal.path)];
    let torn: { readonly path: string; readonly acknowledged: number } | undefined;
    for (const [i, record] of persisted.entries()) {
      wal.append(record);
      wal.whenDurable(() => {
        [acknowledged, synced] = [i + 1, logEnd(wal.path)];
      });
      if (prng.chance(0.1)) await durable(wal);
      if (i === persisted.length >> 1) torn = { path: crashedCopy(wal.path, synced, prng), acknowledged };
    }
    await wal.close();
    const closed = await openAt(wal.path);
    expect(closed.takeRecovered().records).toEqual(persisted);
    await closed.close();
    const crashed = await openAt(must(torn?.path, "the copy taken at the crash"));
    const recovered: readonly WalRecord[] = crashed.takeRecovered().records;
    expect(recovered).toEqual(persisted.slice(0, recovered.length));
    expect(recovered.length).toBeGreaterThanOrEqual(
      must(torn?.acknowledged, "the number of acknowledged records"),
    );
    await crashed.close();
  }
});
