import { readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { listValidators } from "@touchmark/api";
import { Amount, bytesToHex } from "@touchmark/core";
import { type Actors, type Devnet, nodeHome } from "@touchmark/devnet";
import { runNode } from "@touchmark/operator";
import {
  type Action,
  balances,
  channelAnchors,
  channelOutboxes,
  channelPools,
  channels,
  SINGLETON_KEY,
  supplies,
  validatorSet,
} from "@touchmark/state";
import {
  type ChannelClients,
  confirmRecovery,
  depositToChannel,
  linkClients,
  Relayer,
  withdrawFromChannel,
} from "@touchmark/tasks/channels";
import { openProposal, voteOnProposal } from "@touchmark/tasks/internal/governance";
import { transferMoney } from "@touchmark/tasks/payments";
import { afterAll, beforeAll, expect, test, vi } from "vitest";
import { ChannelNetwork } from "./support/channel-network.ts";
import { runExample } from "./support/examples.ts";

const PAYMENTS = 3;
/** Only ends a test that hangs. */
const POLL = { timeout: 300_000, interval: 50 };
/** The statement is dated this far back, so that the test need not wait for old transactions to expire. */
const BACKDATED_MS = 6 * 60_000;

let network: ChannelNetwork;

function euros(cents: number) {
  return { amount: Amount.of(cents), currency: "EUR" };
}

async function clientsOf(name: string): Promise<ChannelClients> {
  return { main: await network.main.as(name), channel: await (await network.channel()).as(name) };
}

async function balanceOf(actors: Actors, name: string): Promise<number> {
  const client = await actors.as(name);
  return (await client.get(balances, { account: actors.account(name), currency: "EUR" }))?.free ?? 0;
}

/** Mia pays 1, 2, 3 and so on cents. Returns the total. */
async function pay(actors: Actors, count: number, payee = "max"): Promise<number> {
  const mia = await actors.as("mia");
  for (let cents = 1; cents <= count; cents++)
    await transferMoney(mia, { ...euros(cents), to: actors.account(payee) });
  return (count * (count + 1)) / 2;
}

/** Passes a proposal that removes a validator, and waits for the epoch with the smaller set. */
async function shrinkSet(
  actors: Actors,
  voters: readonly [string, string],
  action: Extract<Action, { participant: unknown }>,
) {
  const [first, second] = [await actors.as(voters[0]), await actors.as(voters[1])];
  const size = async () =>
    (await (await actors.as("mia")).get(validatorSet, SINGLETON_KEY))?.current.length ?? 0;
  const before = await size();
  const { proposal } = await openProposal(first, { action });
  await voteOnProposal(second, { proposal, approves: true });
  // The epoch ends a few blocks later, and an idle chain makes only one block a minute.
  const sizeAfterPayment = () => pay(actors, 1, "ivo").then(size);
  await expect.poll(sizeAfterPayment, POLL).toBe(before - 1);
}

/** Relays until no transfer is pending on either chain. */
async function catchUp(): Promise<void> {
  const clients = await clientsOf("mia");
  const relayer = Relayer.connect(clients, network.id);
  const pending = async () => {
    await relayer.round();
    const outboxes = await Promise.all(
      Object.values(clients).map((it) => it.get(channelOutboxes, network.id)),
    );
    return outboxes.flatMap((it) => it?.pending ?? []);
  };
  await expect.poll(pending, POLL).toEqual([]);
  const pool = await clients.main.get(channelPools, { channel: network.id, currency: "EUR" });
  expect(pool?.amount).toBe((await clients.channel.get(supplies, "EUR"))?.supply);
}

/** Runs `touchmark-node recover` on the first main-chain node, and returns its result. */
async function recover(main: Devnet, ...args: readonly string[]): Promise<Readonly<Record<string, string>>> {
  let out = "";
  const write = (text: string) => {
    out += text;
  };
  const flags = ["--home", nodeHome(main, 0), "--json", "--insecure-plain-keys"];
  const io = { env: {}, out: write, err: write, onSignal: () => undefined };
  expect(await runNode(["recover", ...args, ...flags], io), out).toBe(0);
  return JSON.parse(out);
}

/** The first node registers the key when it starts. */
async function addRecoveryKey(main: Devnet): Promise<void> {
  const { key } = await recover(main, "new-key", "--to", join(main.directory, "recovery-key.json"));
  const config = join(nodeHome(main, 0), "config", "config.toml");
  writeFileSync(config, readFileSync(config, "utf8").replace("[recovery]", `[recovery]\nkey = "${key}"`));
}

beforeAll(async () => {
  network = await ChannelNetwork.start({ members: 2, validators: 2, configure: addRecoveryKey });
  await depositToChannel(linkClients(await clientsOf("mia")), { channel: network.id, ...euros(10_000) });
});

afterAll(() => network?.close());

test("H-5 H-8 the main chain runs and changes its validators while the channel is halted, and the channel catches up", async () => {
  const { main, id } = network;
  await depositToChannel(linkClients(await clientsOf("max")), {
    channel: network.id,
    ...euros(700),
    sendOnly: true,
  });
  await network.nodes.stop();
  const before = await balanceOf(main, "max");
  const paid = await pay(main, PAYMENTS);
  expect(await balanceOf(main, "max")).toBe(before + paid);
  await shrinkSet(main, ["operator-0", "operator-1"], {
    kind: "validator.remove",
    participant: main.account("operator-1"),
  });

  const channel = await network.channel();
  expect(await balanceOf(channel, "max")).toBe(0);
  await catchUp();
  expect(await balanceOf(channel, "max")).toBe(700);
  expect((await (await channel.as("mia")).get(channelAnchors, id))?.validators).toHaveLength(1);
});

test("K-7 after a recovery of the main chain, the CLI continues, and transfers wait until the members confirm", async () => {
  const { main, home } = network;
  const channel = await network.channel();
  const output = async (line: string) => (await network.touchmark(line)).out;
  const endorsers = async () => {
    const { items } = await (await main.as("mia")).api.call(listValidators);
    return items.filter((it) => it.record.recovery).map((it) => bytesToHex(it.key));
  };
  const [oldKey] = main.devnet.keys;
  await expect.poll(endorsers, POLL).toEqual([oldKey]);
  expect(await output("chain validators --json")).toContain('"hasRecoveryKey":true');
  expect(await network.touchmark("pay transfer max 1 EUR --as mia --yes")).toMatchObject({ code: 0 });
  const before = await balanceOf(channel, "max");
  await depositToChannel(linkClients(await clientsOf("max")), {
    channel: network.id,
    ...euros(50),
    sendOnly: true,
  });
  await network.stopMain();
  const quorum = ["quorum", "--dir", join(home, "shared"), "--key", join(home, "recovery-key.json")];
  const clock = vi.spyOn(Date, "now").mockReturnValue(Date.now() - BACKDATED_MS);
  await recover(main.devnet, ...quorum, "--retire-key").finally(() => clock.mockRestore());
  const { fingerprint } = await recover(main.devnet, ...quorum);
  await network.startMain(1);
  // The node reopens its API when its new key becomes a validator key. Only then can it order this transaction.
  await expect.poll(() => pay(main, 1), POLL).toBe(1);
  expect(await endorsers()).not.toContain(oldKey);
  expect(await network.touchmark("pay transfer max 2 EUR --as mia --yes")).toMatchObject({ code: 0 });

  const confirm = "channel confirm-recovery supply";
  expect(await output(`${confirm} ${"0".repeat(64)} --as mia`)).toContain("another fingerprint");
  expect(await runExample(confirmRecovery, network, { "5f0c…": `${fingerprint}` })).toContain(
    "once more members",
  );
  const { problems } = await Relayer.connect(await clientsOf("mia"), network.id).round();
  expect(problems.map((it) => it.message).join()).toContain("confirm the recovery");
  expect(await balanceOf(channel, "max")).toBe(before);
  expect(await output(`${confirm} ${fingerprint} --as max`)).toContain("Transfers resume.");
  await catchUp();
  expect(await balanceOf(channel, "max")).toBe(before + 50);
});

test("H-4 H-5 members trade and remove a member while the main chain is halted, and the main chain catches up", async () => {
  const { main, id } = network;
  const channel = await network.channel();
  const before = { mia: await balanceOf(main, "mia"), max: await balanceOf(main, "max") };
  const deposited = await balanceOf(channel, "max");
  await withdrawFromChannel(linkClients(await clientsOf("mia")), {
    channel: network.id,
    ...euros(300),
    sendOnly: true,
  });
  await network.stopMain();
  const paid = await pay(channel, PAYMENTS);
  expect(await balanceOf(channel, "max")).toBe(deposited + paid);
  await shrinkSet(channel, ["max", "mia"], { kind: "member.remove", participant: channel.account("max") });

  await network.startMain(1);
  await catchUp();
  expect(await balanceOf(main, "mia")).toBe(before.mia + 300);
  expect(await balanceOf(main, "max")).toBe(before.max + deposited + paid);
  const { members, status } = await (await main.as("mia")).require(channels, id);
  expect([members.length, status]).toEqual([1, "OPEN"]);
});
