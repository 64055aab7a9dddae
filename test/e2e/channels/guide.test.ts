/** Runs the channel guide's blocks for setup, membership and recovery, in the order of one channel's life. */

import { copyFileSync, mkdirSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { listValidators } from "@touchmark/api";
import { Api, op } from "@touchmark/client";
import { trustGenesis } from "@touchmark/client/light";
import { NATIVE_CRYPTO } from "@touchmark/client/native";
import { Amount, bytesToHex, equalBytes, type Id, must } from "@touchmark/core";
import { apiUrl, giveMoney } from "@touchmark/devnet";
import { balances, channels } from "@touchmark/state";
import { resolveParticipant, TaskClient } from "@touchmark/tasks";
import { addChannelMember } from "@touchmark/tasks/channels";
import { afterAll, beforeAll, describe, expect, test, vi } from "vitest";
import { asciiStl, BOX_TRIANGLES } from "../../../packages/client/test/catalogue/models.ts";
import { inProcessDevnet, scratchDirectory } from "../../support/devnet.ts";
import { runExample } from "./support/examples.ts";
import { Organisation } from "./support/organisation.ts";

const GUIDE = readFileSync(join(import.meta.dirname, "../../../docs/guide/channels.md"), "utf8");
const EXTRA_MONEY = Amount.of(1_000_000);
const WAIT_MS_MAX = 300_000;
/** A poll can sign in and make a block on five nodes, so frequent polls are expensive. */
const POLL_INTERVAL_MS = 1_000;
const START = "touchmark node start --channel supply";

/** All organisations work in this directory, which stands for sending each other files. */
const directory = scratchDirectory();
const originalDirectory = process.cwd();
const [mia, max, sue, moe] = [host("mia"), host("max"), host("sue"), host("moe")];
const [otto, guest] = [host("otto"), host("backup")];
const ALL = [mia, max, sue, moe, otto, guest];
const mainChain = await inProcessDevnet();
const main = mainChain.actors;
let channel: Id<"chan">;

function host(name: string): Organisation {
  return new Organisation(name);
}

/** Gives a host its organisation's key and the main network, and nothing else. */
async function install(organisation: Organisation): Promise<void> {
  const { name, home } = organisation;
  const { directory: devnet, portBase } = main.devnet;
  mkdirSync(join(home, "keys"), { recursive: true });
  copyFileSync(join(devnet, "keys", `${name}.json`), join(home, "keys", `${name}.json`));
  const flags = `--node http://127.0.0.1:${portBase + 2} --trust ${join(devnet, "genesis.json")}`;
  await organisation.run(`touchmark config network add main ${flags}`);
  organisation.commands.length = 0;
}

interface Block {
  readonly actors: readonly Organisation[];
  readonly lines: readonly string[];
}

function blocksOf(heading: string): readonly Block[] {
  const section = must(
    GUIDE.split(/^## /m).find((it) => it.startsWith(heading)),
    heading,
  );
  return [...section.matchAll(/```sh ([a-z ]+)\n([^`]*)```/g)].map(([, names = "", script = ""]) => ({
    actors: ALL.filter((it) => names.split(" ").includes(it.name)),
    lines: script
      .replaceAll(/\\\n\s*/g, "")
      .trim()
      .split(/\n\s*/),
  }));
}

/** Returns each actor's output. There is no terminal, so commands that ask for confirmation get --yes. */
async function follow(block: Block | undefined, actors = block?.actors ?? []): Promise<readonly string[]> {
  const { lines } = must(block, "a block of the guide");
  const script = lines
    .filter((it) => it !== START)
    .map((it) => (/^touchmark (?:channel|design|order|pay) /.test(it) ? `${it} --yes` : it))
    .join("\n");
  const outputs: string[] = [];
  for (const actor of actors) {
    outputs.push(await actor.run(script));
    if (lines.includes(START)) actor.start(START);
  }
  return outputs;
}

/** H-22: --yes alone does not accept the channel's past. Returns the terms that the refusal showed. */
async function joinLater(member: Organisation, command: string): Promise<string> {
  const refusal = await member.failure(`${command} --yes`);
  expect(refusal).toContain("this channel has run without you");

  const flag = must(/--accept-terms \w+/.exec(refusal)?.[0], "the flag that accepts the terms");
  await member.run(`${command} --yes ${flag}`);
  return refusal;
}

function eventually<T>(check: () => Promise<T>): Promise<T> {
  return vi.waitFor(check, { timeout: WAIT_MS_MAX, interval: POLL_INTERVAL_MS });
}

function apiOf(member: Organisation): string {
  return savedChannel(member).nodes[0];
}

function validatorKeyOf({ home }: Organisation): string {
  return JSON.parse(readFileSync(join(home, "channels/supply/node/config/validator_key.json"), "utf8"))
    .publicKey;
}

/** Waits until the nodes have caught up. The metrics port follows the API's. */
async function untilReady(...members: readonly Organisation[]): Promise<void> {
  for (const member of members) {
    const url = `http://127.0.0.1:${Number(new URL(apiOf(member)).port) + 1}/ready`;
    await eventually(async () => expect((await fetch(url)).status, member.name).toBe(200));
  }
}

function savedChannel({ home }: Organisation) {
  return JSON.parse(readFileSync(join(home, "channels/supply/channel.json"), "utf8"));
}

/** E-1: a validator set changes four blocks after it is decided, and an idle chain makes one block a minute. */
async function advanceSetChange(): Promise<void> {
  const key = await main.signer("mia");
  const apis = [new Api({ url: apiOf(mia), credentials: { signer: key } })];
  const client = new TaskClient({
    apis,
    key,
    trusted: trustGenesis(savedChannel(mia).genesis, NATIVE_CRYPTO),
    crypto: NATIVE_CRYPTO,
  });
  const { items } = await client.api.call(listValidators);
  // Blocks at other times would only keep a joining node from catching up.
  if (!items.some(({ record }) => record.status === "READY" || record.status === "LEAVING")) return;
  const to = await resolveParticipant(client, "moe");
  await client.submit("pay.transfer", {}, () =>
    op("pay.transfer", { to, currency: "EUR", amount: Amount.of(1) }),
  );
}

/** Waits until the main chain has exactly these members, each with the key that its node has now. */
function untilMembers(...expected: readonly Organisation[]): Promise<void> {
  return eventually(async () => {
    await advanceSetChange();
    const { members } = await (await main.as("mia")).require(channels, channel);
    const nameOf = (account: Id<"acct">) =>
      ALL.find((it) => equalBytes(main.account(it.name), account))?.name;
    expect(members.map((it) => `${nameOf(it.account)} ${bytesToHex(it.validator)}`).sort()).toEqual(
      expected.map((it) => `${it.name} ${validatorKeyOf(it)}`).sort(),
    );
  });
}

function channelBalance(member: Organisation): Promise<string> {
  return member.run("touchmark pay balance --channel supply");
}

async function mainBalance({ name }: Organisation): Promise<number> {
  return (
    (await (await main.as(name)).get(balances, { account: main.account(name), currency: "EUR" }))?.free ?? 0
  );
}

beforeAll(async () => {
  process.chdir(directory);
  await giveMoney(
    main,
    [mia, sue, otto].map((it) => main.account(it.name)),
    EXTRA_MONEY,
  );
  for (const organisation of ALL) await install(organisation);
  writeFileSync(join(directory, "hub.stl"), asciiStl(BOX_TRIANGLES));
});

afterAll(async () => {
  await Promise.all([...ALL.map((it) => it.stop()), mainChain.stop()]);
  process.chdir(originalDirectory);
});

describe("one channel, with a separate home for each organisation", () => {
  const [request, guestRequest, create, accept, guestAccept, start] = blocksOf("Create a channel");
  const [newRequest, add, newAccept, remove, returnRequest] = blocksOf("Add and remove members");

  test("each organisation sets up the channel with at most three commands", async () => {
    for (const block of [request, guestRequest]) await follow(block);
    const [created = ""] = await follow(create);
    expect(created).toMatch(/waiting for +max, sue, moe/);
    expect((await follow(accept)).at(-1)).toMatch(/status +OPEN/);
    guest.env["MEMBER_API"] = apiOf(mia);
    for (const block of [guestAccept, start]) await follow(block);
    expect(ALL.map((it) => it.commands.length)).toEqual([2, 3, 3, 3, 0, 2]);
    channel = must((await (await main.as("mia")).api.list(channels)).items[0], "the channel").id;
    await untilReady(mia, max, sue, moe);
    await untilMembers(mia, max, sue, moe);
    mia.start("touchmark channel relay supply");
  });

  test("repeating create or join signs nothing and keeps the channel, and other terms are refused", async () => {
    const invitation = readFileSync(join(directory, "supply-invitation.json"), "utf8");
    const outputs = [...(await follow(create)), ...(await follow(accept, [max]))];
    for (const output of outputs) expect(output).not.toContain("Anchor timeout");
    expect(readFileSync(join(directory, "supply-invitation.json"), "utf8")).toBe(invitation);
    const other = await mia.failure("touchmark channel create supply --arbiter arbiter --yes");
    expect(other).toContain("you already have a different channel named supply");
  });

  test("members trade at once with --channel, and a guest reads through a member's node", async () => {
    const [trade, read] = blocksOf("Work in a channel");
    const before = await mainBalance(mia);
    await follow(trade);
    expect((await follow(read))[0]).toMatch(/touchmark order accept .* --channel supply/);
    expect(await guest.run("touchmark chain status --channel supply")).toContain("supply-");
    expect(await mainBalance(mia)).toBe(before - 50_000);
  });

  test("a member that has lost its disk recovers with its organisation's key, and stays a member", async () => {
    await mia.run("touchmark pay transfer max 7 EUR --channel supply --yes");
    await max.stop();
    rmSync(max.home, { recursive: true });
    await install(max);
    const [ask, allow, restart, replace] = blocksOf("Recover a member's node");
    for (const block of [ask, allow, restart]) await follow(block);
    await untilReady(max);
    await follow(replace);
    expect((await follow(replace))[0]).toContain("claimed on the main chain");
    await untilMembers(mia, max, sue, moe);
    const before = await mainBalance(max);
    await max.run("touchmark channel withdraw supply 7 EUR --yes");
    expect(await mainBalance(max)).toBe(before + 700);
  });

  test("a new member is invited only after the vote, and catches up across a set change while a peer is down", async () => {
    await follow(newRequest);
    const [first, second, third] = await follow(add);
    expect(first).toContain("2 more members must make the same request");
    expect(`${first}${second}`).not.toContain("invitation");
    expect(third).toContain("supply-invitation-otto.json");
    await sue.stop();
    expect(await joinLater(otto, must(newAccept?.lines[0], "the command to join"))).toContain(
      "Former members: none",
    );
    expect(newAccept?.lines.slice(1)).toEqual([START]);
    otto.start(START);
    await untilReady(otto);
    await untilMembers(mia, max, sue, moe, otto);
    await otto.run("touchmark channel deposit supply 5 EUR --yes");
    expect(await channelBalance(otto)).toContain("5.00");
  });

  test("an error names the command that starts a stopped node", async () => {
    expect(await sue.failure("touchmark chain status --channel supply")).toContain(`\`${START}\``);
  });

  test("a removed member gets its balance on the main chain, and cannot sign in", async () => {
    const before = await mainBalance(sue);
    expect((await follow(remove)).at(-1)).toContain("Removed sue");
    await untilMembers(mia, max, moe, otto);
    await eventually(async () => expect(await mainBalance(sue)).toBe(before + 4_000));
    const read = await sue.failure(`touchmark chain status --channel supply --node ${apiOf(mia)}`);
    expect(read).toContain("SIGN_IN_DENIED");
  });

  test("a removed member returns with a new node key, catches up, and gets its participant back", async () => {
    expect(await sue.failure("touchmark channel join supply")).toContain(
      "touchmark node recover key --channel supply",
    );
    const stale = await mia.failure("touchmark channel add supply supply-request-sue.json --yes");
    expect(stale).toContain("KEY_USED");
    await follow(returnRequest);
    const example = { "supply-request-dana.json": "supply-request-sue.json" };
    const miasHost = { home: mia.home, url: apiUrl(main.devnet, 0) };
    expect(await runExample(addChannelMember, miasHost, example)).toContain("2 more members must");
    for (const member of [moe, otto])
      await member.run("touchmark channel add supply supply-request-sue.json --yes");
    const rejoin = "touchmark channel join supply --invitation supply-invitation-sue.json";
    expect(await joinLater(sue, rejoin)).toContain("Former members: sue");
    sue.start(START);
    await untilMembers(mia, max, sue, moe, otto);
    await mia.run("touchmark pay transfer sue 3 EUR --channel supply --yes");
    await eventually(async () => expect(await channelBalance(sue)).toContain("3.00"));
  });
});
