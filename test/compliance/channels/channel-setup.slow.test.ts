import { Api, GenesisDraft, type GenesisPlan, genesisParameter } from "@touchmark/client";
import { encryptionKeyPairOf } from "@touchmark/client/files";
import { newLedgerSecret } from "@touchmark/client/keys";
import {
  addNanos,
  bytesToHex,
  DAY,
  Duration,
  Epoch,
  equalBytes,
  fromJson,
  idToText,
  isRejection,
  type Json,
  must,
  SECOND,
  toJson,
  utf8ToBytes,
} from "@touchmark/core";
import {
  channelJoinDigest,
  channels,
  type GenesisChannel,
  type GenesisParticipant,
  genesisSchema,
  isEvent,
  LEDGER_VERSION,
  participants,
  proposals,
  type Role,
} from "@touchmark/state";
import { type Summary, TaskClient } from "@touchmark/tasks";
import {
  type ChannelGenesis,
  type ChannelInvitation,
  type ChannelPlan,
  type ChannelRequest,
  channelGenesisOf,
  createChannel,
  joinChannel,
  openInvitation,
  parseInvitation,
  planChannel,
  provenPeers,
  requestChannelMembership,
  SAFE_ROLES,
  sealInvitation,
  verifyChannelRequest,
  voteToAddMember,
} from "@touchmark/tasks/internal/channels";
import { tallyProposal } from "@touchmark/tasks/internal/governance";
import { afterEach, beforeEach, expect, test, vi } from "vitest";
import { startMainChain, TestChannel } from "../../support/channels/linked-chains.ts";
import { type MemoryChain, NATIVE_CRYPTO, signerNamed } from "../../support/memory-chain.ts";

const NAME = "supply";
const SENT = new Error("the transaction was executed by the test");

let main: MemoryChain;
let summaries: Summary[];
let warnings: string[];

beforeEach(() => {
  main = startMainChain();
  summaries = [];
  warnings = [];
  vi.useFakeTimers({ toFake: ["Date"], now: main.clock.nowMs });
});

afterEach(() => void vi.useRealTimers());

/** Reads with proofs. A step is executed on the chain, and the task then ends with SENT, as after a crash. */
function clientOf(name: string, chain = main): TaskClient {
  const api = new Api({ url: "http://127.0.0.1:1" });
  vi.spyOn(api, "proof").mockImplementation((key) => chain.proof(key));
  vi.spyOn(api, "setChanges").mockImplementation((from) => chain.setChanges(from));
  const client = new TaskClient({
    apis: [api],
    trusted: chain.trusted,
    crypto: NATIVE_CRYPTO,
    key: signerNamed(name),
    confirm: (summary) => Promise.resolve(summaries.push(summary) > 0),
    review: ({ ops }) => {
      chain.run(name, ...ops);
      return Promise.reject(SENT);
    },
  });
  vi.spyOn(client, "warn").mockImplementation((text) => void warnings.push(text));
  return client;
}

const nodeKey = (name: string) => signerNamed(`${name}/${NAME}`);
const encryptionKey = (name: string) => encryptionKeyPairOf(NATIVE_CRYPTO.hasher.sha256(utf8ToBytes(name)));

function requestOf(name: string, { host = `${name}.example`, channel = NAME, signer = nodeKey(name) } = {}) {
  const node = { signer, encryptionKey: encryptionKey(name).publicKey, address: `/dns4/${host}/tcp/7701` };
  return requestChannelMembership(clientOf(name), { channel, node });
}

async function plan(changes: Partial<ChannelPlan> = {}): Promise<ChannelInvitation> {
  const requests = changes.requests ?? [(await requestOf("acme")).request, (await requestOf("bolt")).request];
  const defaults = { name: NAME, requests, arbiter: main.id("arbiter"), currencies: ["EUR"] };
  return parseInvitation(await planChannel(clientOf("acme"), { ...defaults, ...changes }));
}

function join(name: string, genesis: ChannelGenesis, registers = false) {
  return (registers ? createChannel : joinChannel)(clientOf(name), { genesis, validator: nodeKey(name) });
}

/** What a dishonest creator can do: no founder's signature covers the terms. */
function registerWith(
  genesis: ChannelGenesis,
  change: Partial<GenesisChannel>,
  arbiters = genesis.body.arbiters,
): ChannelGenesis {
  const parsed = fromJson(genesisSchema, genesis.json);
  if (isRejection(parsed)) throw new Error(`${parsed}`);
  const body = { ...parsed.body, arbiters, channel: { ...genesis.terms, ...change } };
  const forged = must(channelGenesisOf(toJson(genesisSchema, { ...parsed, body })), "a channel genesis");
  main.run("acme", { kind: "channel.register", registration: forged.registration });
  return forged;
}

function replaced(json: Json, before: string, after: string): unknown {
  expect(JSON.stringify(json)).toContain(before);
  return JSON.parse(JSON.stringify(json).replace(before, after));
}

test("N-460 a request is refused if any field was changed, or if it is for another channel or main chain", async () => {
  const { json, request } = await requestOf("bolt");
  const verify = (file: unknown, client = clientOf("acme")) => verifyChannelRequest(client, NAME, file);
  expect(await verify(json)).toEqual(request);
  for (const [before, after] of [
    ["bolt.example", "evil.example"],
    ['"designer"', '"registrar"'],
    [idToText("acct", main.id("bolt")), idToText("acct", main.id("cast"))],
    [bytesToHex(nodeKey("bolt").publicKey), bytesToHex(nodeKey("cast").publicKey)],
    [bytesToHex(encryptionKey("bolt").publicKey), bytesToHex(encryptionKey("cast").publicKey)],
  ] as const)
    await expect(verify(replaced(json, before, after)), before).rejects.toThrow(
      "changed after it was signed",
    );
  await expect(verify({ genesis: {} })).rejects.toThrow("not a channel request");
  await expect(verify((await requestOf("bolt", { channel: "other" })).json)).rejects.toThrow(
    "the channel other",
  );
  const otherMain = startMainChain({ plan: (it) => ({ ...it, name: "other" }) });
  await expect(verify(json, clientOf("acme", otherMain))).rejects.toThrow("is for the main chain main-");
});

test("N-460 a correctly signed request is refused if it claims another organisation's account, name or legal entity", async () => {
  const [bolt, cast] = [
    main.require(participants, main.id("bolt")),
    main.require(participants, main.id("cast")),
  ];
  const attempts = [
    { account: main.id("bolt"), record: { ...bolt, key: cast.key }, problem: "is not the account's key" },
    { account: main.id("cast"), record: { ...cast, name: "bolt" }, problem: "the account's name is cast" },
    {
      account: main.id("cast"),
      record: { ...cast, legalDigest: bolt.legalDigest },
      problem: "another legal entity",
    },
  ];
  for (const { account, record, problem } of attempts) {
    const forger = clientOf("cast");
    const get = forger.get.bind(forger);
    vi.spyOn(forger, "me").mockResolvedValue(account);
    vi.spyOn(forger, "get").mockImplementation((space, key) =>
      space.name === participants.name ? Promise.resolve(record) : get(space, key),
    );
    const { json } = await requestChannelMembership(forger, { channel: NAME });
    await expect(verifyChannelRequest(clientOf("acme"), NAME, json)).rejects.toThrow(problem);
  }
});

test("a member keeps its trading roles and can arbitrate, but a main-chain registrar is none in the channel", async () => {
  const offices = ["standards", "certifier", "auditor"];
  expect((await requestOf("bolt")).request.participant.roles).toEqual([
    ...offices,
    "designer",
    "maker",
    "supplier",
    "arbiter",
  ]);
  expect((await requestOf("op0")).request.participant.roles).toEqual([...offices, "arbiter"]);
  const guest = await requestChannelMembership(clientOf("bank"), { channel: NAME, roles: ["carrier"] });
  expect(guest.request.participant.roles).toEqual(["carrier"]);
});

test("N-462 only an invited node opens the invitation, and a changed envelope or another secret is refused", async () => {
  const invitation = await plan();
  const { genesis } = invitation;
  const keys = [encryptionKey("bolt")];
  const { secret, peers } = await openInvitation(invitation, keys);
  expect(peers.flatMap((it) => it.addresses)).toEqual([
    "/dns4/acme.example/tcp/7701",
    "/dns4/bolt.example/tcp/7701",
  ]);
  const seal = (it = secret) =>
    sealInvitation(genesis.json, { secret: it, peers }, [encryptionKey("bolt").publicKey]);
  const file = await seal();
  for (const it of [secret, utf8ToBytes("bolt.example")])
    expect(JSON.stringify(file)).not.toContain(bytesToHex(it));
  await expect(openInvitation(invitation, [encryptionKey("cast")])).rejects.toThrow("not addressed to");
  const envelopes = invitation.envelopes.map((it) => ({ ...it, ciphertext: it.ciphertext.slice(0, -1) }));
  await expect(openInvitation({ genesis, envelopes }, keys)).rejects.toThrow("damaged");
  await expect(openInvitation(parseInvitation(await seal(newLedgerSecret())), keys)).rejects.toThrow(
    "does not match",
  );
  expect(() => parseInvitation(replaced(file, '"designer"', '"registrar"'))).toThrow("GENESIS_PROOF");
});

test("N-462 an invitation cannot make a node serve a peer that is not an anchored validator, even if a member has claimed it", async () => {
  const channel = TestChannel.open(main);
  channel.addMember("cast");
  channel.anchor();
  main.run("dyna", channel.joinOp("dyna"));
  main.run("cast", channel.joinOp("cast", `echo/${NAME}`));
  const peers = ["acme", "cast", "dyna", "echo"].map((it) => ({
    key: nodeKey(it).publicKey,
    addresses: [it],
  }));
  const genesis = must(channelGenesisOf(channel.chain.genesis), "a channel genesis");
  expect(await provenPeers(clientOf("bolt"), genesis, peers)).toEqual(peers.slice(0, 2));
});

test("a channel is not planned with duplicate or unreachable members, or with invalid terms", async () => {
  const of = async (name: string, host?: string) => (await requestOf(name, host ? { host } : {})).request;
  const acme = await of("acme");
  const refusals: readonly (readonly [Partial<ChannelPlan>, string])[] = [
    [{ requests: [acme, await of("acme", "other.example")] }, "the same account"],
    [{ requests: [acme, { ...(await of("bolt")), node: acme.node }] }, "the same node key"],
    [{ requests: [acme, await of("bolt", "acme.example")] }, "the same address"],
    [{ requests: [acme, await of("bolt", "localhost")] }, "cannot reach the loopback address of bolt"],
    [{ requests: [acme, await of("arbiter")] }, "not independent of the member arbiter"],
    [{ requests: [acme], arbiter: main.id("cast") }, "not on the main chain's list"],
    [{ requests: [acme], anchorTimeout: Duration.of(SECOND) }, "invalid anchor timeout"],
    [{ requests: [acme], parameters: { windowMin: "1s" } }, "windowMin must be"],
  ];
  for (const [change, message] of refusals) await expect(plan(change)).rejects.toThrow(message);
});

test("N-464 the channel opens when every founder has joined, and a repeated join signs nothing", async () => {
  main.rotateValidator("op0", "op0/second");
  vi.setSystemTime(main.clock.nowMs);
  const { genesis } = await plan({ parameters: { windowMin: "24h" } });
  expect(genesis.terms.main.epoch).toBe(1);
  expect(GenesisDraft.parse(genesis.json).json).toEqual(genesis.json);
  await expect(join("bolt", genesis)).rejects.toThrow("no channel with its genesis");
  await expect(join("acme", genesis, true)).rejects.toBe(SENT);
  expect((await join("acme", genesis, true)).status).toBe("PROPOSED");
  await expect(join("cast", genesis)).rejects.toThrow("does not list your node");
  await expect(joinChannel(clientOf("cast"), { genesis })).rejects.toThrow("does not list you as a guest");
  await expect(join("bolt", genesis)).rejects.toBe(SENT);
  expect(main.require(channels, genesis.id).status).toBe("OPEN");
  expect(summaries.map((it) => it.terms)).toEqual([undefined, undefined]);
  const shown = summaries.at(-1)?.notes?.join("\n");
  for (const text of ["Founder acme (acct1", "fundBps=0, windowMin=1d"]) expect(shown).toContain(text);
  expect(shown).toContain(`Ledger version at genesis: ${LEDGER_VERSION}`);
  expect(shown).toMatch(/Arbiters for orders.*(acme.*bolt|bolt.*acme)/);
  expect(shown).not.toContain("WARNING");
});

test("N-464 a registered genesis is refused if it pins false main-chain validators or swaps the members' accounts", async () => {
  const { genesis } = await plan();
  const { main: pinned, members } = genesis.terms;
  const accounts = [main.id("acme"), main.id("cast")];
  const forgeries: readonly (readonly [Partial<GenesisChannel>, string])[] = [
    [{ main: { ...pinned, validators: [nodeKey("acme").publicKey] } }, "validators of epoch 0"],
    [{ main: { ...pinned, epoch: Epoch.of(7) } }, "validators of epoch 7"],
    [{ main: { ...pinned, name: "other" } }, "belongs to the main chain other-"],
    [
      { members: members.map((it, at) => ({ ...it, account: must(accounts[at], "an account") })) },
      "bolt is linked to another",
    ],
  ];
  for (const [change, message] of forgeries)
    await expect(join("bolt", registerWith(genesis, change))).rejects.toThrow(message);
  expect(summaries).toEqual([]);
});

test("N-464 a genesis is refused if its list of arbiters omits a founder or has another key", async () => {
  const { genesis } = await plan();
  const { arbiters, fund } = genesis.body;
  const joinWith = (...keys: Uint8Array[]) => join("bolt", registerWith(genesis, {}, keys));
  await expect(joinWith(signerNamed("acme").publicKey)).rejects.toThrow("leaves out bolt");
  await expect(joinWith(...arbiters, fund)).rejects.toThrow("belongs to no founder");
});

test("N-464 a founder is warned of a former main-chain validator set, and can still join", async () => {
  const genesis = registerWith((await plan()).genesis, {});
  main.rotateValidator("op0", "op0/second");
  vi.setSystemTime(main.clock.nowMs);
  await expect(join("bolt", genesis)).rejects.toBe(SENT);
  expect(summaries.at(-1)?.notes?.join()).toMatch(/WARNING: .*epoch 0, and 1 of those/);
});

interface Terms {
  readonly parameters?: Readonly<Record<string, string>>;
  readonly creatorRoles?: readonly Role[];
  readonly fund?: Partial<GenesisParticipant>;
  readonly ledgerVersion?: number;
}

function claimNodeKey(name: string, { id: channel }: ChannelGenesis): void {
  const signer = nodeKey(name);
  const proof = signer.sign(channelJoinDigest(main.chain, channel, main.id(name)));
  main.run(name, { kind: "channel.join", channel, validator: signer.publicKey, proof });
}

/** What a creator with a modified client can register. The other founder, bolt, has signed only its own entry. */
async function registerTerms({
  parameters = {},
  creatorRoles = [],
  fund = {},
  ledgerVersion = LEDGER_VERSION,
}: Terms): Promise<ChannelGenesis> {
  const honest = fromJson(genesisSchema, (await plan()).genesis.json);
  if (isRejection(honest)) throw new Error(`${honest}`);

  const { body } = honest;
  const fundSigner = signerNamed("fund of the channel");
  const changed = {
    ...body,
    ledgerVersion,
    fund: fundSigner.publicKey,
    parameters: Object.entries(parameters).map(([name, value]) => genesisParameter(name, value, true)),
    participants: body.participants.map((entry) => {
      if (equalBytes(entry.key, body.fund)) return { ...entry, key: fundSigner.publicKey, ...fund };
      return entry.name === "acme" ? { ...entry, roles: [...entry.roles, ...creatorRoles] } : entry;
    }),
  };

  const draft = GenesisDraft.parse(toJson(genesisSchema, { ...honest, body: changed }));
  for (const signer of [fundSigner, signerNamed("acme")]) draft.sign(signer);
  const genesis = must(channelGenesisOf(draft.json), "a channel genesis");

  main.run("acme", { kind: "channel.register", registration: genesis.registration });
  claimNodeKey("acme", genesis);
  return genesis;
}

const TAKEOVER: Terms = {
  creatorRoles: ["registrar"],
  parameters: { fastPeriods: "1", recoveryDelay: "1s" },
};

test.each<readonly [string, Terms]>([
  ["acme has the role registrar", TAKEOVER],
  ["acme has the role issuer", { creatorRoles: ["issuer"] }],
  ["fastPeriods is 1", { parameters: { fastPeriods: "1" } }],
  ["recoveryDelay is 1d, but must be at least 7d", { parameters: { recoveryDelay: "1d" } }],
  ["transferTermMax is 1h, but must be 7d", { parameters: { transferTermMax: "1h" } }],
  ["trustPeriod is 1h", { parameters: { trustPeriod: "1h" } }],
  ["quotaOps is 100", { parameters: { quotaOps: "100" } }],
  ["selfRegistration is 1", { parameters: { selfRegistration: "1" } }],
  ["fundBps is 2000, but must be at most 150", { parameters: { fundBps: "2000" } }],
  ["the community fund", { fund: { name: "bolt" } }],
  [`ledger version is 1, but must be at least the main chain's ${LEDGER_VERSION}`, { ledgerVersion: 1 }],
])("H-18 a founder signs nothing if the genesis is unsafe: %s", async (problem, terms) => {
  const genesis = await registerTerms(terms);

  await expect(join("bolt", genesis)).rejects.toThrow(problem);
  expect(main.require(channels, genesis.id).status).toBe("PROPOSED");
});

test("H-18 a founder accepts trading roles, other terms of trade, higher limits and longer protection", async () => {
  const parameters = { windowMin: "1h", fundBps: "0", quotaOps: "50000", recoveryDelay: "14d" };
  const genesis = await registerTerms({ creatorRoles: ["carrier", "sealIssuer"], parameters });

  await expect(join("bolt", genesis)).rejects.toBe(SENT);
});

test("H-18 the channel of a test chain can have short waiting periods, but no registrar", async () => {
  const parameters = [genesisParameter("fastPeriods", "1")];
  main = startMainChain({ plan: (it) => ({ ...it, parameters }) });

  await expect(join("bolt", await registerTerms({ ...TAKEOVER, creatorRoles: [] }))).rejects.toBe(SENT);
  await expect(join("bolt", await registerTerms(TAKEOVER))).rejects.toThrow("registrar");
});

test("H-18 an honest client neither requests an unsafe role nor creates an unsafe channel", async () => {
  const request = requestChannelMembership(clientOf("bolt"), { channel: NAME, roles: ["registrar"] });
  await expect(request).rejects.toThrow("bolt has the role registrar");

  const { genesis } = await plan({ parameters: { recoveryDelay: "1d" } });
  await expect(join("acme", genesis, true)).rejects.toThrow("recoveryDelay is 1d");
  expect(main.get(channels, genesis.id)).toBeUndefined();
});

test("H-18 a member does not accept a request in which a modified client asks for an unsafe role", async () => {
  const modified = vi.spyOn(SAFE_ROLES, "includes").mockReturnValue(true);
  const request = requestChannelMembership(clientOf("bolt"), { channel: NAME, roles: ["registrar"] });
  const { json } = await request.finally(() => modified.mockRestore());

  await expect(verifyChannelRequest(clientOf("acme"), NAME, json)).rejects.toThrow("has the role registrar");
});

test("H-18 a later member is warned of settings that a vote can have changed since the genesis", async () => {
  const genesis = await registerTerms({ creatorRoles: ["registrar"] });
  claimNodeKey("bolt", genesis);

  await expect(join("cast", genesis)).rejects.toBe(SENT);
  expect(warnings).toEqual([expect.stringContaining("acme has the role registrar")]);
});

test("H-18 a later member can join a channel that started at an earlier ledger version, and is warned", async () => {
  const genesis = await registerTerms({ ledgerVersion: 1 });
  claimNodeKey("bolt", genesis);

  await expect(join("cast", genesis)).rejects.toBe(SENT);
  expect(warnings).toEqual([expect.stringContaining("ledger version is 1")]);
});

test("H-18 an open channel with the waiting periods of a test chain admits only a member's new node", async () => {
  const genesis = await registerTerms(TAKEOVER);
  claimNodeKey("bolt", genesis);

  await expect(join("cast", genesis)).rejects.toThrow("fastPeriods is 1");
  const replacement = joinChannel(clientOf("bolt"), { genesis, validator: signerNamed("a new node") });
  await expect(replacement).rejects.toBe(SENT);
});

test("G-5 H-18 in a channel of five, three members can appoint a certifier, but a registrar needs four", async () => {
  const { chain } = TestChannel.open(main, { members: ["acme", "bolt", "cast", "dyna", "echo"] });
  const participant = chain.id("acme");
  const proposeWithThreeVotes = (role: Role) => {
    const action = { kind: "role.grant", participant, role, until: undefined } as const;
    const { events } = chain.run("acme", {
      kind: "proposal.open",
      action,
      closesAt: addNanos(chain.now, DAY),
    });
    const opened = events.find((it) => isEvent(it, "proposal.opened"));
    const { proposal } = must(opened, "the new proposal");
    for (const name of ["bolt", "cast"]) chain.run(name, { kind: "proposal.vote", proposal, approves: true });
    return proposal;
  };

  expect(chain.require(proposals, proposeWithThreeVotes("certifier")).status).toBe("PASSED");

  const proposal = proposeWithThreeVotes("registrar");
  const record = chain.require(proposals, proposal);
  expect(record.status).toBe("OPEN");
  expect(await tallyProposal(clientOf("acme", chain), record)).toMatchObject({ needed: 4 });

  chain.run("dyna", { kind: "proposal.vote", proposal, approves: true });
  expect(chain.require(proposals, proposal).status).toBe("PASSED");
});

test("G-5 H-18 in a channel of five, three members cannot raise the fund's share of every order", () => {
  const { chain } = TestChannel.open(main, { members: ["acme", "bolt", "cast", "dyna", "echo"] });
  const action = { kind: "fundBps", bps: 2_000 } as const;
  const { events } = chain.run("acme", { kind: "proposal.open", action, closesAt: addNanos(chain.now, DAY) });
  const opened = events.find((it) => isEvent(it, "proposal.opened"));
  const { proposal } = must(opened, "the new proposal");

  const statuses = ["bolt", "cast", "dyna"].map((name) => {
    chain.run(name, { kind: "proposal.vote", proposal, approves: true });
    return chain.require(proposals, proposal).status;
  });

  expect(statuses).toEqual(["OPEN", "OPEN", "PASSED"]);
});

test("H-4 H-18 a removed member is no registrar when a majority reinstates it", () => {
  const withRegistrar = (entry: GenesisPlan["participants"][number]) =>
    entry.name === "cast" ? { ...entry, roles: [...entry.roles, "registrar" as const] } : entry;
  const channel = TestChannel.open(main, {
    members: ["acme", "bolt", "cast"],
    plan: (it) => ({ ...it, participants: it.participants.map(withRegistrar) }),
  });
  const { chain } = channel;
  const rolesOfCast = () => chain.require(participants, chain.id("cast")).roles.map((it) => it.role);
  const before = rolesOfCast();

  channel.removeMember("cast");
  chain.pass({ kind: "participant.reinstate", participant: chain.id("cast") });

  expect(before).toContain("registrar");
  expect(rolesOfCast()).toEqual(before.filter((it) => it !== "registrar"));
});

test("a member votes only for its own request, and a current member's new node needs no vote", async () => {
  const channel = TestChannel.open(main, { members: ["acme", "bolt", "cast"] });
  const add = (name: string, it: ChannelRequest) => voteToAddMember(clientOf(name, channel.chain), it);
  const { request } = await requestOf("dyna");
  await expect(add("acme", request)).rejects.toBe(SENT);
  expect(await add("acme", request)).toMatchObject({ kind: "voting", tally: { needed: 2 } });
  const other = await requestOf("dyna", { signer: signerNamed("another node") });
  await expect(add("bolt", other.request)).rejects.toBe(SENT);
  expect(summaries.at(-1)?.notes).toEqual([expect.stringContaining("competes with the pending proposal")]);
  await expect(add("bolt", request)).rejects.toBe(SENT);
  channel.chain.block();
  expect(await add("cast", request)).toEqual({ kind: "done" });
  const lost = await requestOf("bolt", { signer: signerNamed("a new node") });
  expect(await add("acme", lost.request)).toEqual({
    kind: "replacement",
    replaces: nodeKey("bolt").publicKey,
  });
  channel.removeMember("cast");
  await expect(add("acme", (await requestOf("cast")).request)).rejects.toThrow("used in the channel before");
});

test("a new node is refused if its request has the member's main-chain key, but not its key in the channel", async () => {
  const channel = TestChannel.open(main, { members: ["acme", "bolt", "cast"] });
  const { request } = await requestOf("bolt", { signer: signerNamed("a new node") });
  const participant = { ...request.participant, key: signerNamed("thief").publicKey };
  await expect(voteToAddMember(clientOf("acme", channel.chain), { ...request, participant })).rejects.toThrow(
    "not signed with the key that bolt has in the channel",
  );
  expect(summaries).toEqual([]);
});
