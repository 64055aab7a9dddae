import { rmSync } from "node:fs";
import { Api, op, ProofBuilder } from "@touchmark/client";
import { bytesToHex, must } from "@touchmark/core";
import { afterEach, expect, test } from "vitest";
import { Cluster, NODES } from "../support/cluster.ts";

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
  const proof = new ProofBuilder(network.genesis.chainId).validatorKey(signer, network.genesis.idOf(holder));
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
