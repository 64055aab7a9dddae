import { rmSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { setTimeout as pause } from "node:timers/promises";
import { Submitter } from "@touchmark/client";
import { bytesToHex, must } from "@touchmark/core";
import { afterAll, beforeAll, expect, onTestFinished, test } from "vitest";
import { FeedClient } from "../../../packages/services/test/api/feed-client.ts";
import { NODES, TestNetwork } from "../../support/network.ts";
import { AttackScenario } from "./support/attack-scenario.ts";
import { OTHER_CHAIN_ID } from "./support/attacker.ts";
import { launchNetwork, startFollower } from "./support/fault-network.ts";
import { floodUntilRejected, historyBytes } from "./support/flood.ts";
import { HOLDING, planAttack } from "./support/front-runner.ts";
import { expectNoLeaks } from "./support/steady-load.ts";
import { HOUR_MS, survivesWrongClock, TEN_YEARS_MS } from "./support/wrong-clocks.ts";

const DAILY_BUDGET_MIB = 48;
const NEW_VIEWS = /^touchmark_replica_events_total.*kind="newView"/;
const PROPOSALS = /^touchmark_replica_events_total.*kind="proposed"/;

/** The tests in this file share four validators. The last two tests run without the fourth. */
let network: TestNetwork;

beforeAll(async () => {
  network = await launchNetwork(
    {
      validators: NODES,
      parameters: { dailyBudgetMiB: `${DAILY_BUDGET_MIB}` },
    },
    "--p2p-max-followers",
    "1",
  );
});

afterAll(() => TestNetwork.stopAll());

function countsOf(series: RegExp): Promise<readonly number[]> {
  return Promise.all(network.validators.map((node) => network.metric(node, series)));
}

/** Finds the leader by making a payment. Also returns another validator, and a check that the view has changed. */
async function findLeader() {
  const [views, before] = [await countsOf(NEW_VIEWS), await countsOf(PROPOSALS)];
  await network.pay(0);
  const leader = (await countsOf(PROPOSALS)).findIndex((count, node) => count !== before[node]);
  const other = (leader + 1) % NODES;
  const expectReplaced = async () => {
    await expect.poll(() => network.metric(other, NEW_VIEWS), { timeout: 240_000 }).not.toBe(views[other]);
  };
  return { leader, other, expectReplaced };
}

test("O-1 concurrent payments are finalized in the order of the validators' receive timestamps", async () => {
  const payments = Array.from({ length: 24 }, (_, i) => network.payment(0, 1, 1 + i));
  await Promise.all(payments.map((it, i) => network.pay(i % NODES, it)));
  const txids = await network.expectOneChain();
  const positionOf = (txid: Uint8Array) => txids.indexOf(bytesToHex(txid));
  let previous = 0n;
  for (const { txid } of payments.toSorted((a, b) => positionOf(a.txid) - positionOf(b.txid))) {
    const details = await Promise.all(network.apis.map((api) => api.transaction(txid)));
    expect(new Set(details.map((it) => it.time)).size).toBe(1);
    const { time, timestamps } = must(details[0], "a response");
    const consensusTime = must(time, "the consensus timestamp");
    expect(consensusTime).toBeGreaterThanOrEqual(previous);
    // The second timestamp is the earliest that one Byzantine validator cannot choose alone.
    expect(consensusTime).toBeGreaterThanOrEqual(must(timestamps[1], "a second timestamp").timestamp);
    previous = consensusTime;
  }
});

test("N-67 a follower's payment is finalized while a validator that acknowledged it still holds it back", async () => {
  const attacker = 3;
  const follower = await startFollower(network);
  onTestFinished(async () => void (await network.kill(follower)));
  // The follower chooses other validators for each request.
  while (!network.outputOf(attacker).includes(HOLDING)) {
    const payment = network.payment(0, 1, 1);
    planAttack(network.homeOf(attacker), { victim: payment.txid, own: undefined });
    await new Submitter({ apis: [network.api(follower)] }).submit(payment, { wait: "received" });
    // The client does not resend, and the attacker never releases the payment.
    const atValidator = () => network.api(0).transaction(payment.txid);
    await expect.poll(atValidator, { timeout: 240_000 }).toMatchObject({ status: "ok" });
  }
});

test("the event feed streams a payment when it is final, and resumes at the same cursor on another node", async () => {
  const first = new FeedClient(network.urlOf(0), "0.0");
  const [early, late] = [network.payment(1, 2, 1), network.payment(2, 3, 1)];
  const has = (feed: FeedClient, txid: Uint8Array) =>
    feed.received.some(({ data }) => data["txid"] === bytesToHex(txid));
  await Promise.all([first.read(() => has(first, early.txid)), network.pay(1, early)]);
  await network.pay(1, late);
  const second = new FeedClient(network.urlOf(1), first.lastId);
  await second.read(() => has(second, late.txid), { byHeader: true });
  const whole = new FeedClient(network.urlOf(2), "0.0");
  await whole.read(() => has(whole, late.txid));
  expect([...first.received, ...second.received]).toEqual(whole.received);
});

test("the Prometheus metrics of each validator report its height, its peers and the ordered transactions", async () => {
  const txids = await network.expectOneChain();
  for (const node of network.validators) {
    const height = await network.heightOf(node);
    expect(await network.metric(node, /^touchmark_height\{stage="final"/)).toBeGreaterThanOrEqual(height);
    expect(await network.metric(node, /^touchmark_transactions_total/)).toBe(txids.length);
    await expect.poll(() => network.metric(node, /^touchmark_peers /), { timeout: 240_000 }).toBe(NODES - 1);
  }
});

test("steady payments leak no memory or handles", () =>
  expectNoLeaks(network, { payments: 40, clients: 10 }));

test("N-650 a flood of refused transactions at every validator stops at the budget, and others still pay", async () => {
  const before = historyBytes(network, 1);
  await Promise.all([floodUntilRejected(network, network.attestor), network.pay(1)]);
  await network.pay(2);
  await network.expectAtHead(network.validators);
  const hourlyShare = (DAILY_BUDGET_MIB * 2 ** 20) / 24;
  expect(historyBytes(network, 1) - before).toBeGreaterThan(hourlyShare / 2);
  expect(historyBytes(network, 1) - before).toBeLessThan(2 * hourlyShare);
});

test("V-2 a leader that censors a payment is replaced, and the payment is finalized", async () => {
  const { leader, other, expectReplaced } = await findLeader();
  const payment = network.payment(0, 1, 1);
  const file = join(network.homeOf(leader), "censor");
  writeFileSync(file, bytesToHex(payment.txid));
  await network.pay(other, payment);
  await expectReplaced();
  rmSync(file);
  await network.expectAtHead(network.validators);
});

test("P-5 a leader that stops responding is replaced, and catches up when it continues", async () => {
  const { leader, other, expectReplaced } = await findLeader();
  network.signal(leader, "SIGSTOP");
  await network.pay(other);
  await expectReplaced();
  network.signal(leader, "SIGCONT");
  await network.expectOneChain();
});

test("S-3 payments that are received while half of the validators are down are finalized exactly once", async () => {
  const stopped = [2, 3];
  await Promise.all(stopped.map((node) => network.kill(node)));
  const payments = Array.from({ length: 40 }, () => network.payment(0, 1, 1));
  for (const [i, payment] of payments.entries()) {
    await network.api(i % 2).submit(payment, { wait: "received" });
    // Spreads the backlog over many batches.
    await pause(50);
  }
  await network.startNodes(stopped);
  const backlog = payments.map((it) => bytesToHex(it.txid));
  for (const { txid } of payments) {
    const isFinal = async () => (await network.api(0).transaction(txid)).status === "ok";
    await network.until(`the payment ${bytesToHex(txid)}`, isFinal);
  }
  const txids = await network.expectOneChain();
  expect(txids.filter((it) => backlog.includes(it)).sort()).toEqual(backlog.sort());
});

test("S-7 two validators that start with a wrong clock in turn neither move chain time nor stop payments", async () => {
  await survivesWrongClock(network, 1, HOUR_MS);
  await survivesWrongClock(network, 2, TEN_YEARS_MS);
  expect(network.outputOf(2)).toContain("This node's clock is 3650 days ahead");
  // The chain then needs the lanes of both.
  await network.kill(3, "SIGTERM");
  await network.pay(0);
});

test("a compromised validator is banned for protocol violations, and honest payments are still finalized", async () => {
  const scenario = await AttackScenario.start(network);
  onTestFinished(() => scenario.stop());
  const { attacker } = scenario;
  expect(await attacker.handshake(OTHER_CHAIN_ID)).toBe("WRONG_CHAIN");
  attacker.flood(100);
  await Promise.all([scenario.pay(3), attacker.replayVotes(20_000)]);
  const end = await attacker.stall();
  await scenario.pay(2);
  await end();
  // A validator is not banned for sending a lot or for sending slowly.
  expect(await scenario.bans()).toEqual([]);
  await attacker.sendMalformedFrames();
  expect(await scenario.bans()).toEqual([scenario.key]);
  expect(await attacker.handshake()).toBe("UNKNOWN_KEY");
  await scenario.unban();
  expect(await attacker.handshake()).toBe("hello");
  await Promise.all([scenario.pay(3), attacker.sendBundles(scenario.forgedPayments(200))]);
  expect(await scenario.bans()).toEqual([scenario.key]);
  await scenario.pay(1);
});
