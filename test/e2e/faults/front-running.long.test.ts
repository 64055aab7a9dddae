/** Measures how soon a validator must react to a follower's transaction to get its own transaction ordered first. */
import { availableParallelism, loadavg } from "node:os";
import { bytesToHex } from "@touchmark/core";
import { afterAll, expect, test } from "vitest";
import { NODES, TestNetwork } from "../../support/network.ts";
import { launchNetwork, startFollower } from "./support/fault-network.ts";
import { planAttack } from "./support/front-runner.ts";

const ATTACKER = 3;
const DELAYS_MS = [0, 1, 2, 5, 10, 20, 50, 100, 250];
/** A round tries each delay once for each of the follower's choices of validators. */
const ROUNDS = Number(process.env["FRONT_RUNNING_ROUNDS"] ?? 10);

afterAll(() => TestNetwork.stopAll());

async function attack(network: TestNetwork, follower: number, delayMs: number) {
  const [victim, { txid, bytes: body }] = [network.payment(0, 1, 1), network.payment(2, 3, 1)];
  const own = { txid, body, sender: network.party(2).publicKey, delayMs };
  planAttack(network.homeOf(ATTACKER), { victim: victim.txid, own });
  await network.pay(follower, victim);
  const isFinal = async () => (await network.api(follower).transaction(txid)).status === "ok";
  await network.until("the attacker's payment", isFinal);
  return { delayMs, victim: bytesToHex(victim.txid), own: bytesToHex(txid) };
}

// The order depends on the host's speed, so the test reports it and does not assert it.
test("N-67 every payment executes once while a validator front-runs a follower", async () => {
  const network = await launchNetwork({ validators: NODES }, "--p2p-max-followers", "1");
  const follower = await startFollower(network);
  const attempts: Awaited<ReturnType<typeof attack>>[] = [];
  for (let round = 0; round < ROUNDS; round++)
    for (const delayMs of DELAYS_MS)
      for (let i = 0; i < NODES; i++) attempts.push(await attack(network, follower, delayMs));
  const load = `Load average ${loadavg()[0]?.toFixed(1)} on ${availableParallelism()} cores`;
  const chain = await network.expectOneChain();
  const sent = attempts.flatMap(({ victim, own }) => [victim, own]);
  expect(chain.filter((it) => sent.includes(it)).sort()).toEqual(sent.sort());
  const won = attempts.filter(({ victim, own }) => chain.indexOf(own) < chain.indexOf(victim));
  const rows = DELAYS_MS.map((delayMs) => {
    const { length } = won.filter((it) => it.delayMs === delayMs);
    return `${delayMs} ms later: ordered first in ${length} of ${ROUNDS * NODES} attempts`;
  });
  process.stdout.write(`${[load, ...rows].join("\n")}\n`);
});
