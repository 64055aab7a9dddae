import { Api, type Op, op, ProofBuilder } from "@touchmark/client";
import { bytesToHex, HOUR, type Id, must, Nanos, toId } from "@touchmark/core";
import { afterEach, expect, test } from "vitest";
import { Cluster, NODES } from "../support/cluster.ts";
import { itemAt, Load, report, seconds } from "./load.ts";

afterEach(() => Cluster.stopAll());

type Action = Extract<Op, { readonly kind: "proposal.open" }>["action"];

const POLL_MS = 500;
/** The number of polls before and after a validator set change that count as part of it. */
const POLLS_AROUND_CHANGE = 8;

/** Opens a proposal as the first registrar and passes it with the votes of the given registrars. */
async function enact(cluster: Cluster, action: Action, voters: readonly number[]): Promise<void> {
  const { registrars } = cluster.network;
  const closesAt = Nanos.of(BigInt(Date.now()) * 1_000_000n + HOUR);
  const opening = cluster.sign(itemAt(registrars, 0), op("proposal.open", { action, closesAt }));
  expect(await cluster.submit(opening, 0)).toBe("ok");
  const { events } = await itemAt(cluster.apis, 0).transaction(opening.txid);
  const opened = must(
    events.find((it) => it.kind === "proposal.opened"),
    "a proposal",
  );
  const id = opened["proposal"];
  const proposal = toId("prop", must(id instanceof Uint8Array ? id : undefined, "the proposal id"));
  for (const voter of voters) {
    const vote = op("proposal.vote", { proposal, approves: true });
    expect(await cluster.send(itemAt(registrars, voter), vote, 0)).toBe("ok");
  }
}

/** Starts a node with a new key and a single configured peer. */
async function startNewNode(cluster: Cluster): Promise<{ readonly at: number; readonly key: Uint8Array }> {
  const at = cluster.network.add([0]);
  cluster.network.start(at);
  await cluster.network.healthy(at);
  return { at, key: (await cluster.network.currentSignerOf(at)).publicKey };
}

test("E-2, N-55 validators join, leave and rotate keys under load without losing a payment", async () => {
  const cluster = await Cluster.start();
  const { network } = cluster;
  const { registrars, genesis } = network;
  const [api] = cluster.apis;
  await cluster.mint();
  const load = new Load(cluster, 4);
  const inSet = async () => {
    const { items } = await must(api, "api").validators();
    return items.filter((it) => it.isInSet).map((it) => bytesToHex(it.key));
  };
  const until = async (what: string, condition: (set: readonly string[]) => boolean) => {
    const startedAt = Date.now();
    const gaps: number[] = [];
    const wait = async () => {
      await new Promise((resolve) => setTimeout(resolve, POLL_MS));
      gaps.push(load.takeGapMs());
    };
    load.takeGapMs();
    do await wait();
    while (!condition(await inSet()));
    const elapsedMs = Date.now() - startedAt;
    for (let i = 0; i < POLLS_AROUND_CHANGE; i++) await wait();
    // Six nodes on two cores pause now and then regardless of the change, so report both figures.
    const around = Math.max(...gaps.slice(-2 * POLLS_AROUND_CHANGE));
    const longest = Math.max(...gaps);
    report(
      `${what}: after ${seconds(elapsedMs)}; longest pause ${seconds(around)} around the change, ${seconds(longest)} overall`,
    );
  };
  const proofOfPossession = async (node: number, by: Id<"acct">) =>
    new ProofBuilder(genesis.chainId).validatorKey(await network.currentSignerOf(node), by);
  await new Promise((resolve) => setTimeout(resolve, 20_000));
  report(`before: longest pause ${seconds(load.takeGapMs())}`);

  const joiner = await startNewNode(cluster);
  const participant = genesis.idOf(itemAt(registrars, NODES));
  const proof = await proofOfPossession(joiner.at, participant);
  await enact(cluster, { kind: "validator.add", participant, key: joiner.key, proof }, [1, 2]);
  await until("validator joined", (set) => set.includes(bytesToHex(joiner.key)));

  const leaver = NODES - 1;
  const left = bytesToHex((await network.currentSignerOf(leaver)).publicKey);
  await enact(
    cluster,
    { kind: "validator.remove", participant: genesis.idOf(itemAt(registrars, leaver)) },
    [1, 2, 4],
  );
  await until("validator left", (set) => !set.includes(left));
  await cluster.until("the removed validator to be disconnected", async () => {
    const { items } = await must(api, "api").peers();
    return items.every((it) => bytesToHex(it.key) !== left);
  });

  const second = await startNewNode(cluster);
  const holder = itemAt(registrars, 2);
  const key = (await network.currentSignerOf(2)).publicKey;
  const rotation = {
    key,
    newKey: second.key,
    proof: await proofOfPossession(second.at, genesis.idOf(holder)),
  };
  expect(await cluster.send(holder, op("validator.rotate", rotation), 0)).toBe("ok");
  await until("validator rotated its key", (set) => set.includes(bytesToHex(second.key)));

  await load.stop();
  expect([...load.outcomes.keys()]).toEqual(["ok"]);
  report(`${load.paid} payments, all final`);
  const currentApis = [0, 1, joiner.at, second.at].map((i) => new Api({ url: network.urlOf(i) }));
  await cluster.expectOneChain(currentApis);
  expect(await inSet()).toHaveLength(NODES);
  for (let i = 0; i <= second.at; i++) expect(network.errorsOf(i)).toEqual([]);
});
