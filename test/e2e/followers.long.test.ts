import { existsSync, readFileSync, rmSync } from "node:fs";
import { join } from "node:path";
import { Api } from "@touchmark/client";
import { bytesToHex, Height, must } from "@touchmark/core";
import { afterAll, beforeAll, expect, test } from "vitest";
import { Cluster, NODES } from "../support/cluster.ts";
import { itemAt, Load } from "./load.ts";

/** The tests in this file share one cluster and run in order. */
let cluster: Cluster;

beforeAll(async () => {
  cluster = await Cluster.start("--p2p-max-followers", "4");
  await cluster.mint();
});

afterAll(() => Cluster.stopAll());

test("N-65, N-67 a follower syncs from one peer, forwards transactions and reaches the same state", async () => {
  const { network } = cluster;
  const node = network.add([0]);
  network.start(node);
  await network.healthy(node);
  const api = new Api({ url: network.urlOf(node) });
  const outcomes = Array.from({ length: 20 }, (_, i) =>
    cluster.submitTo(api, cluster.payment(i % 4, (i + 1) % 4, 1)),
  );
  expect(new Set(await Promise.all(outcomes))).toEqual(new Set(["ok"]));
  const all = [...cluster.apis, api];
  await cluster.until("equal heights", async () => {
    const heights = await Promise.all(all.map(async (it) => (await it.status()).finalHeight));
    return new Set(heights).size === 1;
  });
  await cluster.until("a connection to every validator", async () => (await api.status()).peers === NODES);
  const { finalHeight, isValidator } = await api.status();
  expect(isValidator).toBe(false);
  const roots = await Promise.all(all.map(async (it) => bytesToHex((await it.block(finalHeight)).stateRoot)));
  expect(new Set(roots).size).toBe(1);
  // A follower can resync after losing its WAL or all of its data.
  for (const lost of ["data/wal", "data"]) {
    await network.kill(node);
    rmSync(`${network.homeOf(node)}/${lost}`, { recursive: true });
    network.start(node);
    expect(await cluster.submit(cluster.payment(0, 1, 1), 0)).toBe("ok");
    const { finalHeight: latest } = await must(cluster.apis[0], "api").status();
    await cluster.until("the follower to catch up", async () => (await api.status()).finalHeight >= latest);
  }
  await network.kill(node, "SIGTERM");
});

interface BackupResult {
  readonly height: number;
}

test("N-112, N-114 a backup taken under load verifies, matches the certified state and can be started as a node", async () => {
  const { network } = cluster;
  const [backup, restored, dump] = ["backup", "restored", "dump.json"].map((it) =>
    join(network.directory, it),
  ) as [string, string, string];
  const home = network.homeOf(0);
  const load = new Load(cluster, 2);
  await cluster.until("some payments", () => Promise.resolve(load.paid > 20));
  const { height } = JSON.parse(await network.run("backup", "--home", home, "--to", backup)) as BackupResult;
  await load.stop();
  expect([...load.outcomes.keys()]).toEqual(["ok"]);
  // Errors from the node's worker thread keep their code, and their message appears once.
  await expect(network.run("backup", "--home", home, "--to", backup)).rejects.toThrow(
    `DESTINATION_EXISTS: The destination already exists: ${backup}. Choose a new path.`,
  );
  await expect(network.run("snapshot", "export", "--home", home, "--to", dump)).rejects.toThrow(
    "NO_CHECKPOINT",
  );
  await network.run("debug", "dump", "--home", home, "--to", dump);
  expect(JSON.parse(readFileSync(dump, "utf8"))).toMatchObject({
    running: { status: { chainId: network.genesis.chainId }, metrics: expect.stringMatching(/touchmark_/) },
  });
  await network.run("restore", "--home", restored, "--backup", backup, "--insecure-plain-keys");
  expect(await network.run("verify", "--home", restored)).toMatch(/match their certificates/);
  // Every node reports the restored state root at that height.
  const { chain } = JSON.parse(
    await network
      .run("debug", "dump", "--home", restored, "--to", `${dump}.2`)
      .then(() => readFileSync(`${dump}.2`, "utf8")),
  ) as {
    readonly chain: { readonly stateRoot: string };
  };
  for (const api of cluster.apis)
    expect(bytesToHex((await api.block(Height.of(height))).stateRoot)).toBe(chain.stateRoot);
  expect(existsSync(join(restored, "config", "validator_has_signed.json"))).toBe(false);
  // The restored node has a new key, so it runs as a follower.
  const node = network.addHome(restored);
  network.start(node, "--port-base", `${network.portOf(node)}`);
  await network.healthy(node);
  expect(await cluster.submit(cluster.payment(1, 2, 1), 0)).toBe("ok");
  const { finalHeight } = await itemAt(cluster.apis, 0).status();
  expect(finalHeight).toBeGreaterThan(height);
  const api = new Api({ url: network.urlOf(node) });
  await cluster.until("the restored node to catch up", async () => {
    return (await api.status()).finalHeight >= finalHeight;
  });
  await cluster.expectOneChain();
});
