/** What outsiders and a removed member get from the real nodes of a channel. The tests run in order. */
import { type ChildProcess, execFile, spawn } from "node:child_process";
import { once } from "node:events";
import { appendFileSync } from "node:fs";
import { join } from "node:path";
import { promisify } from "node:util";
import { Api, op } from "@touchmark/client";
import { newKey, signerOf } from "@touchmark/client/keys";
import { writeKeyFile } from "@touchmark/client/native";
import { bytesToHex } from "@touchmark/core";
import { type Actors, DevnetChannel, nodeHome } from "@touchmark/devnet";
import { openProposal, voteOnProposal } from "@touchmark/tasks/internal/governance";
import { afterAll, beforeAll, expect, test } from "vitest";
import { realNodeHost } from "../../../packages/cli/test/support/test-io.ts";
import { ROUTE_NAMES } from "../../../packages/services/test/api/handlers.ts";
import { inProcessDevnet } from "../../support/devnet.ts";
import { claimPorts } from "../../support/ports.ts";

const NODE_BINARY = join(import.meta.dirname, "../../../scripts/touchmark-node.ts");
const SIGN_IN_ROUTES = ["GET /v1/auth/challenge", "POST /v1/auth/token"];
const EVENTUALLY = { timeout: 90_000, interval: 200 };
const EPOCH_END_BLOCKS_MAX = 8;
const [P2P_OFFSET, METRICS_OFFSET] = [1, 3];

const main = await inProcessDevnet();
const nodes = new DevnetChannel(realNodeHost(), main.actors, { size: 2, relays: false });
let channel: Actors;
/** A node that has the channel's genesis and ledger secret, and a key of its own. */
const outsider = { key: newKey(), log: "", portBase: 0, process: undefined as ChildProcess | undefined };

beforeAll(async () => {
  channel = await nodes.start();
});

afterAll(async () => {
  if (outsider.process?.kill("SIGKILL") === true) await once(outsider.process, "exit");
  await Promise.all([nodes.stop(), main.stop()]);
});

/** The port base of a member's node. Mia runs node 0, and Max node 1. */
async function portBaseOf(index: number): Promise<number> {
  const [first, own] = [await channel.as("mia"), await channel.as("mia", index)];
  return channel.devnet.portBase + Number(new URL(own.api.url).port) - Number(new URL(first.api.url).port);
}

/** NaN while the node does not respond. */
async function metricOf(portBase: number, series: string): Promise<number> {
  const response = await fetch(`http://127.0.0.1:${portBase + METRICS_OFFSET}/metrics`).catch(
    () => undefined,
  );
  const lines = (await response?.text())?.split("\n") ?? [];
  return Number(lines.find((it) => it.startsWith(`touchmark_${series}`))?.split(" ")[1]);
}

function finalHeightOf(portBase: number): Promise<number> {
  return metricOf(portBase, 'height{stage="final"}');
}

async function startOutsider(): Promise<void> {
  const { directory, keys } = channel.devnet;
  const [home, keyFile] = [join(main.home, "outsider"), join(main.home, "outsider.json")];
  await writeKeyFile(keyFile, outsider.key, undefined);
  outsider.portBase = await claimPorts();
  const peers = keys.map(async (key, i) => [
    "--peer",
    `${key}@/ip4/127.0.0.1/tcp/${(await portBaseOf(i)) + P2P_OFFSET}`,
  ]);
  await promisify(execFile)(process.execPath, [
    ...[NODE_BINARY, "init", "--home", home, "--validator-key", keyFile],
    ...["--genesis", join(directory, "genesis.json"), "--ledger-secret", join(directory, "genesis.secret")],
    ...["--port-base", `${outsider.portBase}`, ...(await Promise.all(peers)).flat()],
  ]);
  outsider.process = spawn(process.execPath, [NODE_BINARY, "start", "--home", home]);
  for (const stream of [outsider.process.stdout, outsider.process.stderr])
    stream?.on("data", (chunk) => {
      outsider.log += chunk;
    });
}

test("every route denies an anonymous caller and a main-chain participant that is not a member", async () => {
  const [{ api }, alice] = [await channel.as("mia"), await main.actors.signer("alice")];
  await expect(new Api({ url: api.url }).signIn(alice)).rejects.toMatchObject({ code: "SIGN_IN_DENIED" });
  const mainToken = (await (await main.actors.as("alice")).api.signIn(alice)).token;
  const memberToken = (await api.signIn(await channel.signer("mia"))).token;
  for (const route of ROUTE_NAMES.filter((it) => !SIGN_IN_ROUTES.includes(it))) {
    const [method = "", path = ""] = route.split(" ");
    const isDenied = async (token: Uint8Array | undefined) => {
      const headers = token === undefined ? {} : { authorization: `Bearer ${bytesToHex(token)}` };
      const response = await fetch(api.url + path, { method, headers });
      await response.body?.cancel();
      return response.status === 401;
    };
    const denied = await Promise.all([undefined, mainToken, memberToken].map(isDenied));
    expect.soft(denied, route).toEqual([true, true, false]);
  }
});

test("a node with the genesis and the secret gets nothing until a vote, even if a member names it as a peer", async () => {
  await startOutsider();
  await expect.poll(() => outsider.log, EVENTUALLY).toContain("UNKNOWN_KEY");
  await expect.poll(() => metricOf(outsider.portBase, "peers"), EVENTUALLY).toBe(0);
  expect(await finalHeightOf(outsider.portBase)).toBe(0);

  await nodes.stop();
  const config = join(nodeHome(channel.devnet, 1), "config", "config.toml");
  const { publicKey: key } = signerOf(outsider.key);
  const address = `/ip4/127.0.0.1/tcp/${outsider.portBase + P2P_OFFSET}`;
  appendFileSync(config, `\n[[peer]]\nkey = "${bytesToHex(key)}"\naddresses = ["${address}"]\n`);
  channel = await nodes.start();
  await expect.poll(() => metricOf(outsider.portBase, "peers"), EVENTUALLY).toBe(1);
  const action = { kind: "follower.add", participant: channel.account("max"), key } as const;
  const { proposal } = await openProposal(await channel.as("max"), { action });
  expect(await finalHeightOf(outsider.portBase)).toBe(0);

  await voteOnProposal(await channel.as("mia"), { proposal, approves: true });
  await expect.poll(() => finalHeightOf(outsider.portBase), EVENTUALLY).toBeGreaterThan(0);
});

test("a removed member's node and its follower get no later block, and the channel continues", async () => {
  const [mia, max] = [await channel.as("mia"), await channel.as("max")];
  const [miaNode, maxNode] = [await portBaseOf(0), await portBaseOf(1)];
  const action = { kind: "member.remove", participant: channel.account("max") } as const;
  const { proposal } = await openProposal(max, { action });
  await voteOnProposal(mia, { proposal, approves: true });
  await expect(max.api.status()).rejects.toMatchObject({ code: "SIGN_IN_DENIED" });

  // E-1: the epoch ends a few blocks later, and an idle chain makes one block per minute.
  // Max has no balance to pay out, so each transaction fails. Its proof must still verify across the set change.
  const makeBlock = () =>
    expect(
      mia.submit("block", {}, () => op("channel.payOut", { account: main.actors.account("max") })),
    ).rejects.toMatchObject({ outcome: { kind: "failed", isVerified: true } });
  for (let blocks = 0; blocks < EPOCH_END_BLOCKS_MAX; blocks++) await makeBlock();
  await expect.poll(() => metricOf(miaNode, "peers"), EVENTUALLY).toBe(0);
  await makeBlock();
  const { finalHeight, validators } = await mia.api.status();
  expect(validators).toBe(1);
  for (const portBase of [maxNode, outsider.portBase])
    expect(await finalHeightOf(portBase)).toBeLessThan(finalHeight);
});
