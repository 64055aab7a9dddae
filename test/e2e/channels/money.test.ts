/** The money and closing commands, on a real main chain and a real channel of two members. */

import { type ChildProcess, spawn } from "node:child_process";
import { once } from "node:events";
import { readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { EXIT } from "@touchmark/cli";
import { op } from "@touchmark/client";
import { newKey, signerOf } from "@touchmark/client/keys";
import { Amount, Duration, HOUR, idToText, MINUTE, Nanos, SECOND, ZERO_DIGEST } from "@touchmark/core";
import { type Actors, nodeHome } from "@touchmark/devnet";
import { balances, channelIdOf, channelJoinDigest } from "@touchmark/state";
import { performTask, TaskClient } from "@touchmark/tasks";
import {
  claimChannelPool,
  closeChannel,
  depositToChannel,
  removeChannelMember,
  settleChannel,
  withdrawFromChannel,
} from "@touchmark/tasks/channels";
import { afterAll, beforeAll, expect, test } from "vitest";
import { expectMonitoringMatches } from "../../support/monitoring.ts";
import { pidOfNode } from "../../support/node-pid.ts";
import { claimPorts } from "../../support/ports.ts";
import { ChannelNetwork } from "./support/channel-network.ts";
import { runExample } from "./support/examples.ts";

const TOUCHMARK = join(import.meta.dirname, "../../../scripts/touchmark.ts");
const RELAY_OPERATIONS =
  "channel.anchor,channel.receive,channel.acknowledge,channel.refund,channel.reportFork,channel.confirmClosure,channel.claim";
const METRICS_OFFSET = 3;
const START = 1_000_000;
const PATIENT = { timeout: 90_000, interval: 250 };

let network: ChannelNetwork;
let silentChannel: string;
let globalFlags: readonly string[];
const children: ChildProcess[] = [];

beforeAll(async () => {
  network = await ChannelNetwork.start({ members: 2, access: "members" });
  globalFlags = ["--home", network.home];
  // Its anchor timeout passes while the other tests run.
  silentChannel = await openSilentChannel(Duration.of(10n * SECOND));
});

afterAll(async () => {
  for (const child of children) child.kill("SIGKILL");
  await network.close();
});

async function succeeds(line: string): Promise<string> {
  const { code, out } = await network.touchmark(line);
  expect(code, `${line}\n${out}`).toBe(EXIT.ok);
  return out;
}

async function fails(line: string, message: string): Promise<number> {
  const { code, out } = await network.touchmark(line);
  expect(out, line).toContain(message);
  expect(code, line).not.toBe(EXIT.ok);
  return code;
}

async function startProcess(line: string) {
  const node = ["--node", (await network.main.as("mia")).api.url];
  const child = spawn(process.execPath, [TOUCHMARK, ...globalFlags, ...node, ...line.split(" ")]);
  children.push(child);
  const state = { out: "", child, ended: once(child, "close") };
  for (const stream of [child.stdout, child.stderr])
    stream.setEncoding("utf8").on("data", (text: string) => {
      state.out += text;
    });
  return state;
}

async function balance(chain: "main" | "channel", name: string): Promise<number> {
  const client = await (chain === "main" ? network.main : await network.channel()).as(name);
  return (await client.get(balances, { account: await client.me(), currency: "EUR" }))?.free ?? 0;
}

async function pendingCount(): Promise<number> {
  const { main, channel } = JSON.parse(await succeeds("channel show supply --as mia --json"));
  return main.pending.length + channel.pending.length;
}

test("transfers that cannot succeed are rejected before any money moves", async () => {
  await fails("channel deposit supply 5 EUR --as sue -y", "NOT_A_MEMBER");
  await fails("channel deposit supply 99999 EUR --as mia -y", "you have 10000.00 EUR free");
  await fails("channel deposit supply 5 EUR --deadline 99d --as mia -y", "Choose a time no later than");
  await fails("channel deposit suply 5 EUR --as mia -y", "did you mean supply");
  await fails("channel withdraw supply 5 EUR --as mia -y", "Deposit more to the channel");
  expect(await balance("main", "mia")).toBe(START);
});

test("the deadline of a deposit starts after the user has answered", async () => {
  const [main, channel] = [await network.main.as("mia"), await (await network.channel()).as("mia")];
  let answeredAt = 0n;
  const client: TaskClient = new TaskClient({
    ...main.options,
    preview: true,
    clientOn: (id) => Promise.resolve(id === undefined ? client : channel),
    // As in the web app, the user answers only in the review.
    async review() {
      await main.sleep(20);
      answeredAt = main.now();
      return undefined;
    },
    onSigned([first]) {
      const start = first?.kind === "channel.deposit" ? first.deadline - 30n * MINUTE : 0n;
      throw new Error(start >= answeredAt ? "after the answer" : "before the answer");
    },
  });
  const entries = { channel: ["supply"], amount: ["5"], currency: ["EUR"], deadline: ["30m"] };
  await expect(performTask(client, depositToChannel, entries)).rejects.toThrow("after the answer");
});

test("a deposit and a withdrawal arrive without a relayer", async () => {
  expect(await runExample(depositToChannel, network)).toContain("Deposited 500.00 EUR");
  await succeeds("pay transfer max 120 --channel supply --as mia -y");
  expect(await runExample(withdrawFromChannel, network)).toContain("Withdrew 20.00 EUR");
  expect([await balance("main", "max"), await balance("channel", "max")]).toEqual([START + 2_000, 10_000]);
  const shown = await succeeds("channel show supply --as mia");
  expect(shown).toContain("480.00 EUR (net deposits: mia 500.00 EUR, max -20.00 EUR)");
  expect(shown).toContain("380.00 EUR in the channel");
  expect(await pendingCount()).toBe(0);
  expect(await succeeds("channel list --as mia")).toMatch(/supply .* OPEN .* member/);
  expect(await succeeds("channel show supply --as sue")).not.toContain("480.00");
  expect(await succeeds("channel show supply")).toContain("Pass --as NAME");
});

test("N-157 the main chain's anchor renews the expired trust in a channel", async () => {
  const { chainId } = JSON.parse(await succeeds("config network trust --channel supply --as mia --json"));
  const file = join(network.home, "trust", `${chainId}.json`);
  const stored = () => JSON.parse(readFileSync(file, "utf8"));
  // A time far in the future also counts as expired. A past time would make the CLI use the recent genesis.
  writeFileSync(file, JSON.stringify({ ...stored(), confirmedAt: `${Nanos.max}` }));
  await succeeds("pay balance --channel supply --as mia");
  expect(BigInt(stored().confirmedAt)).toBeLessThan(Nanos.max);
});

test("a deposit that is repeated after kill -9 is sent once", async () => {
  const command = "channel deposit supply 10 EUR --as mia -y";
  // The channel cannot make a block without Max's node, so the command cannot finish before it is killed.
  const maxNode = pidOfNode(nodeHome((await network.channel()).devnet, 1));
  process.kill(maxNode, "SIGSTOP");
  try {
    const first = await startProcess(command);
    await expect.poll(() => balance("main", "mia"), PATIENT).toBe(START - 51_000);
    first.child.kill("SIGKILL");
    await first.ended;
  } finally {
    process.kill(maxNode, "SIGCONT");
  }
  expect(await succeeds(command)).toContain("was started earlier");
  expect([await balance("main", "mia"), await balance("channel", "mia")]).toEqual([START - 51_000, 39_000]);
});

test("a relayer with a session key continues after kill -9, and real scrapes match the dashboard and the alerts", async () => {
  for (const where of ["", " --channel supply"])
    await succeeds(
      `participant session create relayer --allow ${RELAY_OPERATIONS} --read --expires 30d --as mia -y${where}`,
    );
  // The first port of a range holds the claim.
  const port = (await claimPorts()) + 1;
  const command = `channel relay supply --as relayer --interval 200ms --metrics-port ${port}`;
  const first = await startProcess(command);
  await succeeds("channel deposit supply 1 --send-only --as max -y");
  await expect.poll(() => first.out, PATIENT).toContain("deliver deposit");
  first.child.kill("SIGKILL");
  await first.ended;
  await succeeds("channel deposit supply 2 --send-only --as max -y");
  await succeeds("channel withdraw supply 3 --send-only --as max -y");
  expect(await succeeds("channel show supply --as max")).toContain("3.00 EUR for max");
  const second = await startProcess(command);
  await expect.poll(() => second.out, PATIENT).toMatch(/acknowledge withdrawal/);
  const metrics = async () => await (await fetch(`http://127.0.0.1:${port}/metrics`)).text();
  for (const direction of ["deposit", "withdrawal"])
    await expect
      .poll(metrics, PATIENT)
      .toContain(`pending_transfers{channel="supply",direction="${direction}"} 0`);
  expect(await metrics()).toContain('touchmark_relay_anchor_timeout_seconds{channel="supply"} 86400');
  expect([await balance("main", "max"), await balance("channel", "max")]).toEqual([START + 2_000, 10_000]);
  const scrape = async ({ devnet }: Actors) =>
    (await fetch(`http://127.0.0.1:${devnet.portBase + METRICS_OFFSET}/metrics`)).text();
  const nodes = [await scrape(network.main), await scrape(await network.channel())];
  for (const text of nodes) expect(text).toMatch(/^touchmark_channel_anchor_timeout_seconds\S* 86400$/m);
  await expectMonitoringMatches({ nodes, relayer: await metrics() });
  second.child.kill("SIGINT");
  expect(await second.ended).toEqual([EXIT.ok, null]);
});

test("a vote to remove a member is recorded once", async () => {
  expect(await runExample(removeChannelMember, network, { sue: "max" })).toContain("1 more member must");
  expect(await succeeds("channel remove supply max --as mia -y")).toContain("1 more member must");
});

test("members close the channel and divide its pool, also without its nodes", async () => {
  // The closure fixes its deadlines, so the proposal must have executed by then.
  await succeeds("governance proposal create set payoutAgreementTerm 1s --wait --as operator-0 -y");
  await succeeds("pay transfer max 10 --channel supply --as mia -y");
  await fails("channel close supply --request --as mia -y", "Try again after");
  await fails("channel settle supply --by-deposits --as mia -y", "is OPEN, not CLOSED");
  expect(await succeeds("channel close supply --as mia -y")).toContain("Waiting for max");
  await succeeds("channel close supply --cancel --as mia");
  await succeeds("channel close supply --as max -y");
  expect(await runExample(closeChannel, network)).toContain("Closed channel supply");
  await fails("pay transfer max 1 --channel supply --as mia -y", "the channel is closed");

  await fails("channel settle supply --by-balances --as max -y", "--channel-api-key-file");
  const issued = await succeeds("node admin api-key issue settlement --channel supply");
  const keyFile = join(network.home, "settlement.key");
  writeFileSync(keyFile, /tmk_[0-9a-f]+/.exec(issued)?.[0] ?? "");
  await succeeds(`channel settle supply --by-balances --channel-api-key-file ${keyFile} --as max -y`);
  const relayer = await startProcess(
    `channel relay supply --channel-api-key-file ${keyFile} --interval 200ms --as relayer`,
  );
  await expect.poll(() => relayer.out, PATIENT).toContain("claim the EUR balances: done");
  await runExample(claimChannelPool, network, {}, `--channel-api-key-file ${keyFile}`);
  expect(await succeeds("channel show supply --as arbiter")).toMatch(/balances claimed .*max 110\.00 EUR/);

  await network.nodes.stop();
  // It keeps running until the payout, because it may have to claim again.
  await expect.poll(() => relayer.out, PATIENT).toContain("cannot connect");
  relayer.child.kill("SIGINT");
  await relayer.ended;
  expect(await fails("channel relay supply --once --as max", "cannot connect")).toBe(EXIT.unreachable);
  expect(await succeeds("channel show supply --as mia")).toMatch(/max: .*110\.00 EUR to max/);
  await fails("channel settle supply --pay mia=400 --as mia -y", "but the pool is 490.00 EUR");
  await fails("channel settle supply --pay sue=490 --as mia -y", "a payee has never been a member");
  expect(await succeeds("channel settle supply --pay mia=490EUR --as mia -y")).toContain("Recorded");
  expect(await runExample(settleChannel, network)).toContain("Paid out");
  expect([await balance("main", "mia"), await balance("main", "max")]).toEqual([
    START - 13_000,
    START + 13_000,
  ]);
});

/** Opens a channel of sue's that never has a node, with a deposit of 50 EUR. Nobody has saved it. */
async function openSilentChannel(anchorTimeout: Duration): Promise<string> {
  const sue = await network.main.as("sue");
  const key = signerOf(newKey());
  const terms = {
    arbiter: network.main.account("arbiter"),
    anchorTimeout,
    currencies: [{ code: "EUR", decimals: 2 }],
  };
  const registration = { name: "silent", genesis: ZERO_DIGEST, validators: [key.publicKey], ...terms };
  const channel = channelIdOf(sue.light.chain, registration);
  const proof = key.sign(channelJoinDigest(sue.light.chain, channel, await sue.me()));
  const deadline = sue.after(Duration.of(HOUR));
  await sue.submit("channel.register", channel, () => [
    op("channel.register", { registration }),
    op("channel.join", { channel, validator: key.publicKey, proof }),
    op("channel.deposit", { channel, currency: "EUR", amount: Amount.of(5_000), deadline }),
  ]);
  return idToText("chan", channel);
}

test("one member closes a channel that never anchors, and the arbiter divides its pool", async () => {
  await succeeds("governance proposal create set channelGrace 1s --wait --as operator-0 -y");
  const show = () => succeeds("channel show silent --as arbiter");
  // The command compares deadlines with the time of the last block, and an idle chain makes one block a minute.
  const showAfterBlock = () => succeeds("pay transfer max 0.01 --as mia -y").then(show);
  await expect.poll(showAfterBlock, PATIENT).toContain("The anchor timeout has passed");
  await fails("channel close silent --request --as mia -y", "only sue can");
  expect(await succeeds("channel close silent --request --as sue -y")).toContain("Requested the closure");
  await expect.poll(showAfterBlock, PATIENT).toContain("The arbiter can rule now");
  expect(await succeeds("channel list --as arbiter")).toMatch(/silent .* CLOSED .* arbiter/);
  expect(await succeeds(`channel settle ${silentChannel} --pay sue=50 --as arbiter -y`)).toContain(
    "Paid out",
  );
  expect(await balance("main", "sue")).toBe(START);
  const other = await openSilentChannel(Duration.of(HOUR));
  await fails("channel show silent --as arbiter", other);
});
