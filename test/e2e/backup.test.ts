import { existsSync, readFileSync } from "node:fs";
import { join } from "node:path";
import { Api } from "@touchmark/client";
import { bytesToHex, Height } from "@touchmark/core";
import { afterEach, expect, test } from "vitest";
import { Cluster } from "./cluster.ts";
import { itemAt, Load } from "./load.ts";

afterEach(() => Cluster.stopAll());

interface BackupResult {
  readonly height: number;
}

test("N-112, N-114 a backup taken under load verifies, matches the certified state and can be started as a node", async () => {
  const cluster = await Cluster.start("--p2p-max-followers", "1");
  await cluster.mint();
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
