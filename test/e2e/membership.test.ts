import { rmSync } from "node:fs";
import { Api, op, Statements } from "@touchmark/client";
import { bytesToHex, must } from "@touchmark/core";
import { afterEach, expect, test } from "vitest";
import { Cluster, NODES } from "./cluster.ts";

afterEach(() => Cluster.stopAll());

const VICTIM = NODES - 1;

test("N-64, N-66 a validator that lost its data cannot sign with its old key, and rejoins after recover and a key rotation", async () => {
  const cluster = await Cluster.start();
  const { network } = cluster;
  await cluster.mint();
  const old = (await network.currentSignerOf(VICTIM)).publicKey;
  await network.kill(VICTIM);
  rmSync(network.homeOf(VICTIM), { recursive: true });
  // One peer address is enough: the node learns the others from its peers.
  await network.initNode(VICTIM, { peers: [0] });
  expect(await network.runUntilExit(VICTIM)).toBe(3);
  expect(network.outputOf(VICTIM)).toMatch(/WAL_LOST.*batches of this node's lane/);

  const recovered = JSON.parse(network.command(VICTIM, "recover", "--insecure-plain-keys"));
  expect(recovered.previousKey).toBe(bytesToHex(old));
  const signer = await network.currentSignerOf(VICTIM);
  network.start(VICTIM);
  await network.healthy(VICTIM);
  const holder = must(network.registrars[VICTIM], "the validator's registrar");
  const proof = new Statements(network.genesis.chainId).validatorKey(signer, network.genesis.idOf(holder));
  const rotate = op("validator.rotate", { key: old, newKey: signer.publicKey, proof });
  expect(await cluster.send(holder, rotate, 0)).toBe("ok");
  // The running nodes pick up the rotation, and the recovered node restarts itself as a joining validator.
  await cluster.until("the joining validator to connect to all others", async () => {
    const { peers } = await new Api({ url: network.urlOf(VICTIM) }).status();
    return peers === NODES - 1 && network.outputOf(VICTIM).includes("is now a validator key");
  });
  for (let i = 0; i < 10; i++) expect(await cluster.submit(cluster.payment(0, 1, 1), i % NODES)).toBe("ok");
  await cluster.expectOneChain();
  const validators = await must(cluster.apis[0], "api").validators();
  const shown = validators.items.find((it) => bytesToHex(it.key) === recovered.key);
  expect(shown).toMatchObject({ isInSet: false, record: { status: "JOINING" } });
  for (let i = 0; i < NODES; i++) expect(network.historyOf(i)).not.toMatch(/two conflicting batches|halted/);
});

test("N-65, N-67 a follower syncs from one peer, forwards transactions and reaches the same state", async () => {
  const cluster = await Cluster.start("--p2p-max-followers", "4");
  const { network } = cluster;
  await cluster.mint();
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
});
