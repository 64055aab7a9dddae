import { bytesToHex } from "@touchmark/core";
import { afterEach, expect, test } from "vitest";
import { ATTACKER_KEY, startAttacker } from "../../packages/node/test/gossip/attacker.ts";
import { GossipNetwork, type GossipNetworkOptions, range, until } from "./gossip-network.ts";
import { itemAt, report, seconds } from "./load.ts";

const VALIDATORS = Number(process.env["GOSSIP_VALIDATORS"] ?? 1);
const FOLLOWERS = Number(process.env["GOSSIP_FOLLOWERS"] ?? 12);
/** In each round, every running follower submits a payment and reports its outcome. */
const ROUNDS = Number(process.env["GOSSIP_ROUNDS"] ?? 10);
const ACCEPTED_BLOCKS = /gossip_messages_total.*topic="blocks",result="accept"/;
const REJECTED = /gossip_messages_total.*result="reject"/;

const cleanups: (() => Promise<unknown>)[] = [];

afterEach(async () => {
  for (const cleanup of cleanups.splice(0).reverse()) await cleanup();
});

async function create(options: GossipNetworkOptions): Promise<GossipNetwork> {
  const net = await GossipNetwork.create(options);
  cleanups.push(() => net.network.stop());
  await net.start(net.validators);
  await net.mint();
  return net;
}

/** Checks that the nodes can submit, reach the validators' state and report themselves ready. */
async function expectAtHead(net: GossipNetwork, nodes: readonly number[], rounds = ROUNDS): Promise<void> {
  const cpuSeconds = async () => {
    const all = await Promise.all(nodes.map((i) => net.metric(i, /^touchmark_cpu_seconds_total/)));
    return all.reduce((sum, it) => sum + it) / nodes.length;
  };
  const [startedAt, cpuBefore] = [Date.now(), await cpuSeconds()];
  for (let round = 0; round < rounds; round++)
    expect(await Promise.all(nodes.map((i) => net.submit(i)))).toEqual(nodes.map(() => "ok"));
  expect((await net.rootsAtHead(nodes)).size).toBe(1);
  for (const i of nodes) await until(`node ${i} to be ready`, () => net.isReady(i));
  const cpu = `${cpuBefore.toFixed(1)} to ${(await cpuSeconds()).toFixed(1)} s`;
  report(
    `${nodes.length} followers, ${rounds} rounds: ${seconds(Date.now() - startedAt)}; CPU time each from ${cpu}`,
  );
}

async function expectOnlyBridgesAtValidators(net: GossipNetwork): Promise<void> {
  const direct = [...net.validators, ...net.bridges].map((i) => net.keyOf(i));
  for (const i of net.validators) {
    const { items } = await net.api(i).peers();
    expect(items.map((it) => bytesToHex(it.key)).filter((it) => !direct.includes(it))).toEqual([]);
  }
}

async function isAttackerBanned(net: GossipNetwork, victim: number): Promise<boolean> {
  const { items, bans } = await net.api(victim).peers();
  const key = bytesToHex(ATTACKER_KEY);
  return bans.some((it) => it.target === key) && items.every((it) => bytesToHex(it.key) !== key);
}

test("N-420, N-422, N-423, N-424 followers behind followers stay at the head and submit, while a third are killed and a peer sends invalid messages", async () => {
  const net = await create({
    validators: VALIDATORS,
    followers: FOLLOWERS,
    bridges: 2,
    otherKeys: [ATTACKER_KEY],
  });
  const { network, followers, bridges } = net;
  await net.start(followers);
  const peersMin = Math.min(4, FOLLOWERS - 1);
  for (const i of followers)
    await until(`node ${i} to discover peers`, async () => (await net.metric(i, /gossip_peers/)) >= peersMin);
  await expectAtHead(net, followers);
  await expectOnlyBridgesAtValidators(net);

  // One of the two bridges dies, and so does the only configured peer of several followers.
  const killed = followers.filter((_, i) => i % 3 === 1);
  const survivors = followers.filter((it) => !killed.includes(it));
  const victims = survivors.slice(-2);
  const addresses = victims.map((i) => net.addressOf(i));
  const attacker = await startAttacker(network.genesis.chainId, addresses, () => net.payment().bytes);
  cleanups.push(() => attacker.close());
  const [heightBefore, inner] = [await net.heightOf(0), survivors.filter((it) => !bridges.includes(it))];
  const acceptedBefore = await Promise.all(inner.map((i) => net.metric(i, ACCEPTED_BLOCKS)));
  await Promise.all([expectAtHead(net, survivors), ...killed.map((i) => network.kill(i))]);
  for (const victim of victims)
    await until(
      "the attacker's ban",
      async () => (await net.submit(victim)) === "ok" && isAttackerBanned(net, victim),
    );
  await expectAtHead(net, survivors);
  await expectOnlyBridgesAtValidators(net);

  // The victims forwarded nothing invalid, and no honest node was penalised.
  for (const i of survivors) {
    expect([i, (await net.metric(i, REJECTED)) > 0]).toEqual([i, victims.includes(i)]);
    expect((await net.api(i).peers()).items.filter((it) => it.score > 0)).toEqual([]);
  }
  // Requests for missing blocks would also keep the followers at the head, so check that gossip did.
  const heights = (await net.heightOf(0)) - heightBefore;
  const accepted = await Promise.all(
    inner.map(async (i, at) => (await net.metric(i, ACCEPTED_BLOCKS)) - itemAt(acceptedBefore, at)),
  );
  report(`of ${heights} blocks, the followers without a validator received ${accepted.join(", ")} by gossip`);
  expect(Math.min(...accepted)).toBeGreaterThan(heights / 2);

  await net.start(killed);
  await expectAtHead(net, followers, 1);
  await expectOnlyBridgesAtValidators(net);
  expect([...net.validators, ...followers].flatMap((i) => network.errorsOf(i))).toEqual([]);
});

test("N-425, N-426 a transaction that a cut-off follower acknowledged becomes final, even if that follower is killed", async () => {
  const net = await create({ validators: 1, followers: 3, bridges: 1 });
  const { network, followers } = net;
  const [bridge, middle, last] = [itemAt(followers, 0), itemAt(followers, 1), itemAt(followers, 2)];
  await net.start(followers);
  await expectAtHead(net, followers, 1);
  await network.kill(bridge);
  const payment = net.payment();
  expect(await net.api(last).submit(payment, { wait: "received" })).toMatchObject({ status: "received" });
  await network.kill(middle);
  await until("the isolated follower to report that it is not ready", async () => !(await net.isReady(last)));
  await expect(net.api(last).submit(net.payment(), { wait: "received" })).rejects.toMatchObject({
    code: "NODE_BUSY",
  });
  await network.kill(last);
  // The only configured peer of `last` stays down, so it must remember the bridge's address.
  await net.start([bridge, last]);
  await until(
    "the payment to be final",
    async () => (await net.api(0).transaction(payment.txid)).status === "ok",
  );
  await until("the outbox to empty", async () => (await net.metric(last, /outbox_transactions/)) === 0);
});

/** Y-1: a node uses a snapshot that is more than 2,000 heights ahead. The first such snapshot is at 3,000. */
const STATE_SYNC_HEIGHT = 3_050;

test("N-47, N-65 a follower without a validator link syncs state from a follower", async () => {
  const net = await create({ validators: 1, followers: 2, bridges: 1 });
  const { network, followers } = net;
  const [bridge, last] = [itemAt(followers, 0), itemAt(followers, 1)];
  while ((await net.heightOf(0)) < STATE_SYNC_HEIGHT) for (const _ of range(0, 50)) await net.submit(0);
  await net.start([bridge]);
  await net.rootsAtHead([bridge]);
  await net.start([last], "--storage-archive", "false");
  await until("state sync", () => Promise.resolve(network.historyOf(last).includes("state sync complete")));
  await net.rootsAtHead(followers);
  await expectAtHead(net, followers, 1);
  await expectOnlyBridgesAtValidators(net);
});

test("N-423 followers without a validator link follow a validator set change, live and after a restart", async () => {
  const net = await create({ validators: Math.max(2, VALIDATORS), followers: 3, bridges: 1 });
  const { network, followers, validators } = net;
  const [live, restarted] = [itemAt(followers, 1), itemAt(followers, 2)];
  await net.start(followers);
  await expectAtHead(net, followers, 1);
  await network.kill(restarted);
  await net.removeValidator(validators.length - 1);
  await until("the new validator set", async () => {
    await net.submit(live);
    return (await net.api(live).status()).validators < validators.length;
  });
  await net.submit(live);
  await net.start([restarted]);
  await expectAtHead(net, followers, 2);
  for (const i of followers) expect(await net.metric(i, REJECTED)).toBe(0);
});
