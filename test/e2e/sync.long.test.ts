import { existsSync } from "node:fs";
import { join } from "node:path";
import { Api } from "@touchmark/client";
import { bytesToHex } from "@touchmark/core";
import { directorySize } from "@touchmark/node";
import { afterEach, expect, test } from "vitest";
import { Cluster, NODES } from "../support/cluster.ts";
import { serveCorruptState } from "./corrupt-sync-peer.ts";
import { itemAt, Load, report, seconds } from "./load.ts";

const CORRUPT_PEER = NODES - 1;
/** A node more than 2,000 heights behind uses state sync, unless it is an archive node (Y-1). */
const STATE_SYNC_HEIGHT = 3_050;

let stopCorruptPeer: () => Promise<void> = () => Promise.resolve();

afterEach(async () => {
  await stopCorruptPeer();
  await Cluster.stopAll();
});

/** The heights of the state snapshots that a node's log says it started to fetch. */
function statesFetched(log: string): readonly number[] {
  return [...log.matchAll(/starting state sync.*?"height":(\d+)/g)].map(([, height]) => Number(height));
}

const pause = (ms: number) => new Promise((resolve) => setTimeout(resolve, ms));

/** Counts received bytes across reconnections, because a node restarts itself after state sync. */
class Traffic {
  private sum = 0;
  private last = 0;

  async sample(api: Api): Promise<void> {
    const peers = await api.peers().catch(() => undefined);
    if (peers === undefined) return;
    const now = peers.items.reduce((sum, it) => sum + it.bytesIn, 0);
    this.sum += now < this.last ? now : now - this.last;
    this.last = now;
  }

  get megabytes(): string {
    return (this.sum / 1e6).toFixed(1);
  }
}

test("N-47, N-65 under load, state sync with a corrupt peer and a replay from genesis reach the same state", async () => {
  const cluster = await Cluster.start("--p2p-max-followers", "8");
  const { network } = cluster;
  const first = itemAt(cluster.apis, 0);
  await cluster.mint();
  const load = new Load(cluster, 8);
  // A node does not respond while it restarts itself.
  const heightOf = (api: Api) =>
    api.status().then(
      ({ finalHeight }) => finalHeight,
      () => 0,
    );
  while ((await heightOf(first)) < STATE_SYNC_HEIGHT) await pause(1_000);
  await network.kill(CORRUPT_PEER, "SIGTERM");
  stopCorruptPeer = await serveCorruptState(network, CORRUPT_PEER);

  const follow = async (what: string, ...flags: readonly string[]) => {
    const node = network.add([0, CORRUPT_PEER], ...flags);
    const startedAt = Date.now();
    network.start(node);
    await network.healthy(node);
    const api = new Api({ url: network.urlOf(node) });
    const target = await heightOf(first);
    const traffic = new Traffic();
    while ((await heightOf(api)) < target) {
      await traffic.sample(api);
      await pause(100);
    }
    const [took, disk] = [
      seconds(Date.now() - startedAt),
      directorySize(join(network.homeOf(node), "data")) / 1e6,
    ];
    report(
      `${what}: at height ${target} after ${took}; ${traffic.megabytes} MB received, ${disk.toFixed(1)} MB on disk`,
    );
    return { api, node };
  };
  const [synced, replayed] = [
    await follow("state sync", "--storage-archive", "false"),
    await follow("block replay"),
  ];
  const interrupted = network.add([0, CORRUPT_PEER], "--storage-archive", "false");
  network.start(interrupted);
  await cluster.until(
    "state sync to start",
    async () => statesFetched(network.outputOf(interrupted)).length > 0,
  );
  await network.kill(interrupted);
  const isPartial = existsSync(join(network.homeOf(interrupted), "data/chain.import"));
  network.start(interrupted);
  await network.healthy(interrupted);
  const again = new Api({ url: network.urlOf(interrupted) });
  const newest = await heightOf(first);
  await cluster.until("the node to catch up", async () => (await heightOf(again)) >= newest);
  const fetched = statesFetched(network.historyOf(interrupted));
  report(`interrupted with ${isPartial ? "part" : "all"} of the state: fetched ${fetched.join(", then ")}`);
  if (isPartial) expect(fetched[1]).toBe(fetched[0]);
  await load.stop();
  expect([...load.outcomes.keys()]).toEqual(["ok"]);
  expect(network.historyOf(synced.node)).toMatch(/a peer sent an invalid snapshot chunk/);
  expect(network.historyOf(synced.node)).toMatch(/"banned".*"CHUNK"/);
  expect(network.historyOf(synced.node)).toMatch(/state sync complete/);
  expect(network.historyOf(replayed.node)).not.toMatch(/starting state sync/);

  const all = [first, synced.api, replayed.api];
  await cluster.until("equal heights", async () => new Set(await Promise.all(all.map(heightOf))).size === 1);
  const { finalHeight: height } = await first.status();
  const roots = await Promise.all(all.map(async (api) => bytesToHex((await api.block(height)).stateRoot)));
  expect(new Set(roots).size).toBe(1);
  report(`height ${height}: state root ${roots[0]}`);
});
