import { rmSync } from "node:fs";
import { listValidators } from "@touchmark/api";
import { op } from "@touchmark/client";
import { ProofBuilder } from "@touchmark/client/light";
import { bytesToHex, must } from "@touchmark/core";
import { afterAll, beforeAll, expect, test } from "vitest";
import { signerNamed } from "../../support/memory-chain.ts";
import { NODES, TestNetwork } from "../../support/network.ts";
import { launchNetwork } from "./support/fault-network.ts";
import { LONG_PAUSE_MS, Load } from "./support/load.ts";

/** The tests in this file share one network and run in order. */
let network: TestNetwork;
const [ABSENT, LEAVER, VICTIM, JOINER] = [1, 2, 3, 4];

beforeAll(async () => {
  network = await launchNetwork({ validators: NODES });
});

afterAll(() => TestNetwork.stopAll());

/** Makes payments until the set has the current keys of exactly these nodes. */
async function untilSetIs(nodes: readonly number[]): Promise<void> {
  const signers = await Promise.all(nodes.map((it) => network.currentSignerOf(it)));
  const expected = signers.map((it) => bytesToHex(it.publicKey));
  const currentSet = async () => {
    const { items } = await network.api(0).call(listValidators);
    return new Set(items.filter((it) => it.isInSet).map((it) => bytesToHex(it.key)));
  };
  const load = new Load(network, 1, LONG_PAUSE_MS);
  try {
    await expect.poll(currentSet, { timeout: 240_000, interval: 500 }).toEqual(new Set(expected));
  } finally {
    await load.stop();
  }
}

async function proofOfPossession(node: number) {
  const signer = await network.currentSignerOf(node);
  const proof = new ProofBuilder(network.genesis.chainId).validatorKey(signer, network.operatorOf(node));
  return { key: signer.publicKey, proof };
}

/** L-19: the new key holds a joiner slot, but its node never starts. */
async function startUnfinishedRotation(node: number): Promise<void> {
  const signer = signerNamed("never started");
  const proof = new ProofBuilder(network.genesis.chainId).validatorKey(signer, network.operatorOf(node));
  const keys = { key: network.signerOf(node).publicKey, newKey: signer.publicKey };
  const operator = must(network.registrars[node], "the validator's operator");
  expect(await network.send(operator, op("validator.rotate", { ...keys, proof }), 0)).toBe("ok");
}

test("E-2, S-3 a validator that lost its data cannot sign with its old key, and rejoins with a rotated key", async () => {
  const old = network.signerOf(VICTIM).publicKey;
  // With node 1 paused, this payment needs the victim's lane, so its peers then know that it has signed.
  network.signal(1, "SIGSTOP");
  await network.pay(VICTIM);
  network.signal(1, "SIGCONT");
  await network.expectOneChain();
  await network.kill(VICTIM);
  rmSync(network.homeOf(VICTIM), { recursive: true });
  // One peer address is enough: the node learns the others from its peers.
  await network.initNode(VICTIM, { peers: [0] });
  network.start(VICTIM);
  expect(await network.exitCodeOf(VICTIM)).toBe(3);
  expect(network.outputOf(VICTIM)).toMatch(/WAL_LOST.*batches of this node's lane/);

  const recovered = JSON.parse(network.command(VICTIM, "recover", "key", "--insecure-plain-keys"));
  expect(recovered.previousKey).toBe(bytesToHex(old));
  await network.startNodes([VICTIM]);
  await startUnfinishedRotation(LEAVER);
  const { key: newKey, proof } = await proofOfPossession(VICTIM);
  const operator = must(network.registrars[VICTIM], "the validator's operator");
  expect(await network.send(operator, op("validator.rotate", { key: old, newKey, proof }), 0)).toBe("ok");
  await untilSetIs(network.validators);
  expect(network.outputOf(VICTIM)).toContain("is now a validator key");
});

test("E-2 a vote adds a validator while payments continue, and another validator is stopped", async () => {
  await network.expectAtHead([ABSENT]);
  await network.kill(ABSENT, "SIGTERM");
  await network.startNodes([await network.addNode([0])]);
  const participant = network.operatorOf(JOINER);
  await network.enact({ kind: "validator.add", participant, ...(await proofOfPossession(JOINER)) }, [1, 2]);
  await untilSetIs([...network.validators, JOINER]);
});

test("E-2, N-64 a vote removes a validator, and the one that missed both changes forms a quorum with the new keys", async () => {
  await network.enact({ kind: "validator.remove", participant: network.operatorOf(LEAVER) }, [1, 3, 4]);
  await untilSetIs([0, ABSENT, VICTIM, JOINER]);
  await network.pay(0);
  await network.expectAtHead([VICTIM, JOINER]);
  for (const node of [LEAVER, 0]) await network.kill(node);
  await network.startNodes([ABSENT]);
  await network.pay(JOINER);
  // The joiner may have started from a snapshot.
  await network.expectOneChain([ABSENT, VICTIM].map((it) => network.api(it)));
  for (const node of [0, ABSENT, LEAVER, JOINER]) expect(network.errorsOf(node)).toEqual([]);
  expect(network.historyOf(VICTIM)).not.toMatch(/two conflicting batches|halted/);
});
