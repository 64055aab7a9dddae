/** Votes add modules to a channel that has none. The short case, a replacement, is in `install/package.test.ts`. */
import { readFileSync, rmSync } from "node:fs";
import { stripTypeScriptTypes } from "node:module";
import { join } from "node:path";
import { Api } from "@touchmark/client";
import { type Actors, apiUrl, nodeHome, openFollower } from "@touchmark/devnet";
import { afterAll, beforeAll, expect, test } from "vitest";
import { NOTES_MODULE, writeModulePackage } from "../../support/custom-module.ts";
import type { TestNetwork } from "../../support/network.ts";
import { prepareNetwork } from "../faults/support/fault-network.ts";
import { TEST_PARAMS } from "../faults/support/test-params.ts";
import { ChannelNetwork, silentIo } from "./support/channel-network.ts";

const LENDING = join(import.meta.dirname, "../../../examples/custom-module/src/index.ts");
const NOTES = NOTES_MODULE.replaceAll("30000", "30100");
const OFFER = "chain op loan offer --borrower max --tool Mould --currency EUR --deposit 1 --due +1h";
const POST = "chain op note post --count 1";
const WAIT = { timeout: 240_000, interval: 500 };
/** The indexes in `nodes`, whose own validator never starts. */
const [MIA, MAX, FOLLOWER] = [1, 2, 3];

let network: ChannelNetwork;
let channel: Actors;
/** Runs the channel's homes with frequent snapshots. */
let nodes: TestNetwork;

beforeAll(async () => {
  network = await ChannelNetwork.start({ members: 2 });
  channel = network.nodes.actors();
  await Promise.all([network.nodes.stop(), network.stopMain()]);
  nodes = await prepareNetwork({ validators: 1, flags: [] });
  for (const it of [0, 1]) nodes.start(nodes.addHome(nodeHome(channel.devnet, it)));
  nodes.addHome(openFollower(silentIo(network.home), channel.devnet, undefined));
});

afterAll(async () => {
  await nodes.stop();
  await network.close();
});

async function touchmark(line: string): Promise<string> {
  const { code, out } = await network.touchmark(line);
  if (code !== 0) throw new Error(`${line}\n${out}`);
  return out;
}

const inChannel = (line: string, as = "mia") => touchmark(`${line} --channel supply --as ${as}`);

async function vote(action: string): Promise<void> {
  const opened = await inChannel(`governance proposal create ${action} --yes --json`);
  await inChannel(`governance proposal vote ${/prop1\w+/.exec(opened)} yes --yes`, "max");
}

const install = (source: string, node: number) =>
  touchmark(`channel module install ${source} --home ${nodes.homeOf(node)}`);

/** The module starts once Max's node has it too. */
async function schedule(source: string): Promise<void> {
  const { reference } = JSON.parse(await inChannel(`channel module install ${source} --json`));
  await install(source, MIA);
  await vote(`activate-module ${reference} --waive-delay --in 1s`);
}

async function expectServed(node: number, path: string, text: string): Promise<void> {
  const credentials = { signer: await channel.signer("mia") };
  const api = new Api({ url: apiUrl(channel.devnet, node - MIA), credentials });
  await expect.poll(async () => JSON.stringify(await api.unvalidated({ path })), WAIT).toContain(text);
}

/** Offers a loan, and finds it in each node's state and index. */
async function expectNewLoan(): Promise<string> {
  const loan = `${/loan1\w+/.exec(await inChannel(`${OFFER} --json`))}`;
  for (const node of [MIA, MAX, FOLLOWER]) {
    await expectServed(node, `/v1/custom/loans/${loan}`, "Mould");
    await expectServed(node, `/v1/history/${loan}`, "loan.changed");
  }
  return loan;
}

async function expectStopWithout(name: string): Promise<void> {
  await expect
    .poll(() => nodes.outputOf(FOLLOWER), WAIT)
    .toMatch(new RegExp(`MODULE_REQUIRED.*${name}@`, "s"));
  expect(await nodes.exitCodeOf(FOLLOWER)).toBe(6);
}

test("N-1020 N-1022 nodes and the CLI follow added modules through missing code, kills and state sync", async () => {
  const lending = writeModulePackage(stripTypeScriptTypes(readFileSync(LENDING, "utf8")), "lending");
  const notes = writeModulePackage(NOTES);
  for (const node of [MIA, MAX]) await expectServed(node, "/v1/status", '"peers":1');
  await vote(`add-follower mia ${channel.devnet.followerKey}`);
  nodes.start(FOLLOWER);

  // The first module, which the running follower lacks.
  await schedule(lending);
  await expect(inChannel(OFFER)).rejects.toThrow("unknown command");
  await install(lending, MAX);
  await expectStopWithout("lending");
  await install(lending, FOLLOWER);
  nodes.start(FOLLOWER);
  for (const node of [MIA, MAX]) await expectServed(node, "/v1/openapi.json", "loan.offer");
  await inChannel("chain status");
  const firstLoan = await expectNewLoan();

  // The second module. Each node is killed as soon as it has executed the change.
  await schedule(notes);
  const kills = [MIA, MAX, FOLLOWER].map(async (node) => {
    const from = nodes.outputOf(node).length;
    await install(notes, node);
    await expect
      .poll(() => nodes.outputOf(node).slice(from), { ...WAIT, interval: 1 })
      .toContain("changed the custom modules");
    await nodes.kill(node);
    nodes.start(node);
  });
  await Promise.all(kills);
  for (const node of [MIA, MAX]) await expectServed(node, "/v1/openapi.json", "note.post");
  await expect
    .poll(() => inChannel(`${OFFER} --dry-run`).catch(String), WAIT)
    .toMatch(/MODULE_CHANGED.*notes@/);
  await inChannel("chain status");
  await expectNewLoan();

  // A new follower gets both modules from a snapshot.
  await nodes.kill(FOLLOWER);
  rmSync(nodes.homeOf(FOLLOWER), { recursive: true });
  openFollower(silentIo(network.home), channel.devnet, undefined);
  for (let n = 0; n < TEST_PARAMS.retainedHeights + TEST_PARAMS.snapshotEvery; n++) await inChannel(POST);
  await install(notes, FOLLOWER);
  nodes.start(FOLLOWER, "--storage-archive", "false");
  await expectStopWithout("lending");
  await install(lending, FOLLOWER);
  nodes.start(FOLLOWER, "--storage-archive", "false");
  await expect.poll(() => nodes.outputOf(FOLLOWER), WAIT).toContain("state sync complete");
  await expectNewLoan();
  await expectServed(FOLLOWER, "/v1/custom/loans", firstLoan);

  // The CLI does not describe an operation by a replacement that never starts.
  await schedule(writeModulePackage(NOTES.replace("Post a note", "Pin a note"), "notes", "1.0.1"));
  expect(await inChannel(`${POST} --dry-run`)).toMatch(/Post a note.*belongs to a custom module/s);
  await vote("cancel-upgrade");
  await inChannel("chain status");
  expect(await inChannel(`${POST} --help`)).toContain("Post a note");

  for (const node of [MIA, MAX, FOLLOWER]) {
    expect(await nodes.kill(node, "SIGTERM")).toBe(0);
    expect(nodes.errorsOf(node).filter((it) => !it.includes("MODULE_REQUIRED"))).toEqual([]);
  }
  await nodes.run("verify", "--home", nodes.homeOf(MIA));
});
