import { join } from "node:path";
import { buildGenesis, ClientError, genesisDomains, InputError } from "@touchmark/client";
import { keyFromSeed, newLedgerSecret, signerOf } from "@touchmark/client/keys";
import { trustGenesis } from "@touchmark/client/light";
import { DAY, Duration, Nanos, toDigest } from "@touchmark/core";
import { channelGenesisOf } from "@touchmark/tasks/channels";
import { afterAll, beforeAll, expect, test } from "vitest";
import { rethrowInChannel, withChannelFlag } from "../../src/session/channel-hints.ts";
import { Channels } from "../../src/session/channels.ts";
import { Networks } from "../../src/session/networks.ts";
import { objectOf } from "../../src/terminal/output.ts";
import { EXIT, TestUser } from "../support/test-io.ts";

const user = new TestUser();
const home = join(user.directory, ".touchmark");
const CHANNEL_URL = "http://127.0.0.1:1";

const signer = (seed: number) => signerOf(keyFromSeed(new Uint8Array(32).fill(seed)));
const [acme, fund, node] = [signer(1), signer(2), signer(3)];
const plan = {
  domains: genesisDomains("all"),
  time: Nanos.of(1n),
  participants: [acme, fund].map((it, at) => ({ signer: it, name: `participant-${at}`, roles: [] })),
  validators: [{ signer: node, participant: acme }],
  currencies: [],
  fund,
};
const otherMain = buildGenesis({ ...plan, name: "other" });
const { epoch } = trustGenesis(otherMain.json);
const channel = buildGenesis({
  ...plan,
  name: "supply",
  secret: newLedgerSecret(),
  channel: {
    main: { name: "main", genesis: toDigest(new Uint8Array(32)), epoch, validators: [node.publicKey] },
    arbiter: otherMain.idOf(fund),
    anchorTimeout: Duration.of(DAY),
    currencies: [],
    members: [{ key: acme.publicKey, account: otherMain.idOf(acme) }],
    modules: [],
  },
});

beforeAll(async () => {
  await user.start();
  new Channels(home).put("supply", { nodes: [CHANNEL_URL], genesis: objectOf(channel.json) });
});

afterAll(() => user.stop());

test("TOUCHMARK_CHANNEL selects the channel's node, and an error says how to start it", async () => {
  const env = { TOUCHMARK_CHANNEL: "supply", TOUCHMARK_API_KEY: "not sent, and so not checked" };
  for (const command of ["chain status", "node admin stop"]) {
    const { code, err } = await user.runIn({ env }, ...command.split(" "));
    expect(code).toBe(EXIT.unreachable);
    expect(err).toContain("`touchmark node start --channel supply`");
  }
  expect((await user.runIn({ env: { TOUCHMARK_CHANNEL: "" } }, "chain", "status")).code).toBe(EXIT.ok);
  expect((await user.runIn({ env: { TOUCHMARK_CHANNEL: "unknown" } }, "key", "list")).code).toBe(EXIT.ok);
});

test("node genesis show reads a saved channel's genesis", async () => {
  const { out } = await user.run("node", "genesis", "show", "--channel", "supply");
  expect(out).toContain(`Complete. Chain id: ${channel.chainId}`);
  expect(out).toContain(`of ${channelGenesisOf(channel.json)?.mainChainId}`);
});

test("a suggested command gets --channel, unless it names its channel or uses no chain", () => {
  const commands = [
    "inbox",
    "node validator request KEY > request.json",
    'order show "a > b"',
    "channel list",
    "key list",
  ];
  expect(commands.map((it) => withChannelFlag(it, "supply"))).toEqual([
    "inbox --channel supply",
    "node validator request KEY --channel supply > request.json",
    'order show "a > b" --channel supply',
    "channel list",
    "key list",
  ]);
});

test("a channel command refuses another --channel, but ignores TOUCHMARK_CHANNEL", async () => {
  const deposit = ["channel", "deposit", "two", "5", "EUR"];
  const { code, err } = await user.run(...deposit, "--channel", "supply");
  expect(code).toBe(EXIT.usage);
  expect(err).toContain("names the channel two, but --channel is supply");
  const others = [
    await user.runIn({ env: { TOUCHMARK_CHANNEL: "supply" } }, ...deposit),
    await user.run("channel", "show", "supply", "--channel", "supply"),
  ];
  for (const it of others) expect(it.err).not.toContain("but --channel is");
});

test.each([
  [new ClientError("OUTCOME_PENDING", "txid"), "`touchmark chain tx resolve --channel supply`"],
  [
    new InputError("no role", "Choose another key with --as, or ask a registrar.", "ROLE_MISSING"),
    "`touchmark governance proposal create grant-role NAME registrar --channel supply`",
  ],
])("the advice for an error in a channel applies to that channel (%#)", async (error, advice) => {
  const rethrow = rethrowInChannel({ channel: "supply", channels: new Channels(home) });
  await expect(Promise.reject(error).catch(rethrow)).rejects.toMatchObject({
    advice: expect.stringContaining(advice),
  });
});

test("a saved channel is refused with another main network", async () => {
  new Networks(home).put("other", { nodes: [CHANNEL_URL], genesis: objectOf(otherMain.json) });
  const { code, err } = await user.run("inbox", "--channel", "supply");
  expect(code).toBe(EXIT.usage);
  expect(err).toContain(`but the network in use is ${otherMain.chainId}`);
});
