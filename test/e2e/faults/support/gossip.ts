import { listPeers } from "@touchmark/api";
import { isValidatorKey } from "@touchmark/consensus";
import { bytesToHex, must } from "@touchmark/core";
import type { PeerAddress } from "@touchmark/node";
import { afterAll, beforeAll, expect, onTestFinished, test } from "vitest";
import { TestUser } from "../../../../packages/cli/test/support/test-io.ts";
import { ATTACKER_KEY, startAttacker } from "../../../../packages/node/test/gossip/attacker.ts";
import { TestNetwork } from "../../../support/network.ts";
import { prepareNetwork } from "./fault-network.ts";

const ACCEPTED_BLOCKS = /gossip_messages_total.*topic="blocks",result="accept"/;
const REJECTED = /gossip_messages_total.*result="reject"/;
/** The default of `p2p.gossip-peers`. */
const GOSSIP_PEERS = 4;
const VALIDATORS = 2;
const PATIENTLY = { timeout: 120_000, interval: 1_000 };
/** The first two followers connect to the validators. */
const [FIRST_BRIDGE, SECOND_BRIDGE] = [VALIDATORS, VALIDATORS + 1];
const BRIDGES = [FIRST_BRIDGE, SECOND_BRIDGE];

/**
 * Validators, two bridges, and inner followers that never dial a validator. Each inner follower is configured with
 * only one earlier follower, and must discover the rest.
 */
class Followers {
  readonly network: TestNetwork;
  readonly inner: readonly number[];
  readonly followers: readonly number[];

  private constructor(network: TestNetwork, inner: readonly number[]) {
    this.network = network;
    this.inner = inner;
    this.followers = [...BRIDGES, ...inner];
  }

  static async launch(innerCount: number): Promise<Followers> {
    const network = await prepareNetwork({ validators: VALIDATORS });
    for (const _ of BRIDGES) await network.addNode(network.validators);
    const inner: number[] = [];
    for (let i = 0; i < innerCount; i++)
      inner.push(await network.addNode([SECOND_BRIDGE + Math.floor(i / 2)]));
    const net = new Followers(network, inner);
    await network.startNodes(network.validators);
    await network.mint();
    for (const key of [...net.followers.map((it) => network.signerOf(it).publicKey), ATTACKER_KEY])
      await network.admitFollower(key, [1]);
    await net.start(net.followers);
    return net;
  }

  async start(nodes: readonly number[]): Promise<void> {
    for (const node of nodes) this.network.start(node, "--p2p-dial-validators", `${BRIDGES.includes(node)}`);
    for (const node of nodes) await this.network.healthy(node);
  }

  addressOf(node: number): PeerAddress {
    const { network } = this;
    const key = network.signerOf(node).publicKey;
    const addresses = [network.p2pAddressOf(node)];
    return { key: must(isValidatorKey(key) ? key : undefined, "a validator key"), addresses };
  }

  async isReady(node: number): Promise<boolean> {
    return (await fetch(`http://127.0.0.1:${this.network.portOf(node) + 3}/ready`)).ok;
  }

  /** Checks that the nodes can submit, reach the validators' state and report themselves ready. */
  async expectWorking(nodes: readonly number[]): Promise<void> {
    const { network } = this;
    await Promise.all(nodes.map((it) => network.pay(it)));
    await network.expectAtHead(nodes);
    for (const node of nodes) await network.until(`node ${node} to be ready`, () => this.isReady(node));
  }
}

async function followByGossip(net: Followers): Promise<void> {
  const { network, followers, inner } = net;
  const peersMin = Math.min(GOSSIP_PEERS, followers.length - 1);
  for (const node of followers) {
    const hasPeers = async () => (await network.metric(node, /^touchmark_gossip_peers/)) >= peersMin;
    await network.until(`node ${node} to discover peers`, hasPeers);
  }
  await net.expectWorking(followers);
  // Requests for missing blocks would also keep the followers at the head, so check that gossip delivers blocks.
  for (const node of inner) {
    await network.until(`node ${node} to receive a block by gossip`, async () => {
      await network.pay(node);
      return (await network.metric(node, ACCEPTED_BLOCKS)) > 0;
    });
  }
  const seesValidators = async () => (await network.metric(FIRST_BRIDGE, /validator_voting/)) === VALIDATORS;
  await network.until("a bridge to report the validators as voting", seesValidators);
  const innerKeys = inner.map((it) => network.keyOf(it));
  for (const api of network.apis)
    expect((await api.call(listPeers)).items.filter((it) => innerKeys.includes(bytesToHex(it.key)))).toEqual(
      [],
    );
}

async function banAttacker(net: Followers): Promise<void> {
  const { network, followers, inner } = net;
  const victim = must(inner.at(-1), "a follower");
  const forged = () => network.payment(0, 1, 1).bytes;
  const attacker = await startAttacker(network.genesis.chainId, [net.addressOf(victim)], forged);
  onTestFinished(() => attacker.close());
  await network.until("the attacker's ban", async () => {
    await network.pay(victim);
    return (await network.api(victim).call(listPeers)).bans.some(
      (it) => it.target === bytesToHex(ATTACKER_KEY),
    );
  });
  await net.expectWorking(followers);
  // The victim forwarded nothing invalid, and no honest node was penalised.
  for (const node of followers) {
    const rejected = await network.metric(node, REJECTED);
    if (node === victim) expect(rejected).toBeGreaterThan(0);
    else expect(rejected, `node ${node}`).toBe(0);
    expect((await network.api(node).call(listPeers)).items.filter((it) => it.score > 0)).toEqual([]);
  }
}

async function showFrozenValidator({ network, inner }: Followers): Promise<void> {
  const user = await new TestUser().start();
  onTestFinished(() => user.stop());
  const output = async (...argv: readonly string[]) => (await user.run("chain", ...argv)).out;

  const farthest = must(inner.at(-1), "a follower");
  const expectVoting = async (expected: "yes" | "no") => {
    const rows = new RegExp(`Registrar 0 .* MEMBER +yes .*\\nRegistrar 1 .* MEMBER +${expected} `);
    for (const node of [0, FIRST_BRIDGE, farthest]) {
      const sorted = async () => {
        const lines = (await output("validators", "--node", network.urlOf(node))).split("\n");
        return lines.toSorted((a, b) => a.localeCompare(b)).join("\n");
      };
      await expect.poll(sorted, PATIENTLY).toMatch(rows);
    }
  };

  network.signal(1, "SIGSTOP");
  try {
    await expectVoting("no");
    const top = await output("top", "--node", network.urlOf(farthest));
    expect(top).toMatch(/ member +no .* Registrar 1$/m);
    expect(top).toContain("1 of 2 validators vote. The chain needs 2, so it has lost its quorum.");

    // The admin socket needs no API key, and no URL.
    expect(await output("clocks", "--home", network.homeOf(0))).toContain("Registrar 1");
    expect(await output("peers", "--home", network.homeOf(0))).toContain(network.keyOf(FIRST_BRIDGE));
  } finally {
    network.signal(1, "SIGCONT");
  }

  await network.pay(0);
  await expectVoting("yes");
}

async function surviveIsolation(net: Followers): Promise<void> {
  const { network, inner } = net;
  const [last, others] = [must(inner.at(-1), "a follower"), inner.slice(0, -1)];
  await network.kill(SECOND_BRIDGE);
  await net.expectWorking(inner);
  await network.kill(FIRST_BRIDGE);
  const payment = network.payment(0, 1, 1);
  expect(await network.api(last).submit(payment, { wait: "received" })).toMatchObject({ status: "received" });
  for (const node of others) await network.kill(node);
  const isIsolated = async () => (await network.api(last).status()).peers === 0 && !(await net.isReady(last));
  await network.until("the isolated follower to report that it is not ready", isIsolated);
  const refused = network.api(last).submit(network.payment(0, 1, 1), { wait: "received" });
  await expect(refused).rejects.toMatchObject({ code: "NODE_BUSY" });
  await network.kill(last);
  // The only configured peer of `last` stays down, so it must remember the address of the first bridge.
  await net.start([FIRST_BRIDGE, last]);
  const isFinal = async () => (await network.api(0).transaction(payment.txid)).status === "ok";
  await network.until("the payment to be final", isFinal);
  await network.until(
    "an empty outbox",
    async () => (await network.metric(last, /outbox_transactions/)) === 0,
  );
}

async function followSetChange(net: Followers): Promise<void> {
  const { network, inner, followers } = net;
  const live = must(inner.at(-1), "a follower");
  await network.enact({ kind: "validator.remove", participant: network.operatorOf(1) }, [1]);
  await network.until("the new validator set", async () => {
    await network.pay(live);
    return (await network.api(live).status()).validators < VALIDATORS;
  });
  await net.start(followers.filter((it) => it !== FIRST_BRIDGE && it !== live));
  await net.expectWorking(followers);
  for (const node of followers) expect(await network.metric(node, REJECTED)).toBe(0);
  expect([0, ...followers].flatMap((it) => network.errorsOf(it))).toEqual([]);
}

/** Defines the gossip tests. They share one network and run in order. */
export function testGossip({ innerFollowers }: { readonly innerFollowers: number }): void {
  let net: Followers;
  beforeAll(async () => {
    net = await Followers.launch(innerFollowers);
  });
  afterAll(() => TestNetwork.stopAll());

  test("followers without a validator link discover each other, receive blocks by gossip and submit payments", () =>
    followByGossip(net));
  test("a follower bans a peer that gossips invalid messages, and forwards none of them", () =>
    banAttacker(net));
  test("N-1012 a frozen validator is shown as not voting, also on a follower without a validator link", () =>
    showFrozenValidator(net));
  test("a payment that a cut-off follower acknowledged becomes final, even if that follower is killed", () =>
    surviveIsolation(net));
  test("followers without a validator link follow a validator set change, live and after a restart", () =>
    followSetChange(net));
}
