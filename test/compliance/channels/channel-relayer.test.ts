import { channelRulingStep } from "@touchmark/api/channels";
import { ClientError, op } from "@touchmark/client";
import type { FinalityCertificate } from "@touchmark/consensus";
import { Amount, addNanos, DAY, equalBytes, HOUR, MINUTE, must, SECOND, ZERO_DIGEST } from "@touchmark/core";
import {
  CLAIM_LAG_MAX,
  channelAnchors,
  channelLink,
  channelOutboxes,
  channels,
  proposals,
  SINGLETON_KEY,
  sentTransfers,
  storeKey,
} from "@touchmark/state";
import {
  type ChainName,
  isFailure,
  planRelay,
  type RelayChain,
  Relayer,
  type RelayRound,
  type RelaySource,
} from "@touchmark/tasks/internal/channels";
import { expect, test } from "vitest";
import { anchorBlockOp, anchorChangesOp, claimOp } from "../../support/channels/cross-chain-ops.ts";
import { START_BALANCE, startMainChain, TestChannel } from "../../support/channels/linked-chains.ts";
import { codeOf, MemoryChain, NATIVE_CRYPTO } from "../../support/memory-chain.ts";

/** A node of a chain in memory. A test replaces parts of `source` to make it fail or lie. */
class TestNode implements RelayChain {
  readonly source: RelaySource;
  readonly light;
  /** Every operation sent, with its result. */
  readonly sent: string[] = [];
  readonly certificates = new Map<number, FinalityCertificate>();
  private readonly chain: MemoryChain;

  constructor(chain: MemoryChain) {
    this.chain = chain;
    this.light = chain.lightClient();
    this.source = {
      url: chain.url,
      proof: (key) => chain.proof(key),
      proofs: (keys) => Promise.resolve(keys.map((it) => chain.prove(it))),
      setChanges: (from) => chain.setChanges(from),
      finality: (height) => Promise.resolve(this.certificates.get(height)),
    };
  }

  send: RelayChain["send"] = (operation) => {
    const code = this.chain.send("acme", operation).refusal?.code;
    this.sent.push(`${operation.kind} ${code ?? "ok"}`);
    return Promise.resolve(code);
  };
}

function setUp() {
  const main = startMainChain();
  const supply = TestChannel.open(main);
  const { chain, id } = supply;
  const nodes = { main: new TestNode(main), channel: new TestNode(chain) };
  const options = { id, ...nodes, crypto: NATIVE_CRYPTO };
  const newRelayer = () => new Relayer({ ...options, now: () => main.clock.now, claims: true });
  const relayer = newRelayer();
  /** Lets time pass on both chains. */
  const wait = (duration: bigint) => {
    main.clock.advance(duration);
    main.block();
    chain.block();
  };
  const plan = () => planRelay({ ...options, now: main.clock.now });
  /** Runs rounds until one sends nothing, and returns the steps executed. */
  const drain = async () => {
    const done: string[] = [];
    for (let steps = stepsOf(await relayer.round()); steps.length > 0; steps = stepsOf(await relayer.round()))
      done.push(...steps);
    return done;
  };
  // The relayer repeats an anchor in the channel to cause a block.
  const refusals = () =>
    [...nodes.main.sent, ...nodes.channel.sent.filter((it) => it !== "channel.anchor ANCHOR_NOT_NEW")].filter(
      (it) => !it.endsWith(" ok"),
    );
  return { main, supply, chain, id, nodes, relayer, newRelayer, wait, plan, drain, refusals };
}

function stepsOf({ executed }: RelayRound): readonly string[] {
  return executed.map(({ to, kind }) => `${kind} ${to}`).sort();
}

const unreachable = () => Promise.reject(new ClientError("NODE_UNREACHABLE", "the node"));

test("a relayer sends nothing that rests on a false proof", async () => {
  const { main, supply, nodes, drain, relayer } = setUp();
  await drain();
  supply.deposit("acme", 500);
  nodes.main.source.proof = (key) => {
    const response = main.prove(key);
    const isTransfer = key[1] === sentTransfers.number % 256 && response.value !== undefined;
    return Promise.resolve(isTransfer ? { ...response, value: response.value?.with(25, 9) } : response);
  };
  const { problems } = await relayer.round();
  expect(problems).toEqual([{ chain: "main", message: expect.stringContaining("verification failed") }]);
  expect(nodes.channel.sent).toEqual(["channel.anchor ok"]);
});

test("relayers that race or restart apply each transfer once, and then send nothing", async () => {
  const { main, supply, chain, nodes, newRelayer } = setUp();
  supply.deliverDeposit(supply.deposit("bolt", 80));
  supply.deposit("acme", 500);
  supply.withdraw("bolt", 30);
  const racing = () => Promise.all([newRelayer().round(), newRelayer().round()]);
  const rounds: RelayRound[] = [];
  // A withdrawal needs a first proof, blocks, a delivery and an acknowledgement.
  for (let count = 0; count < CLAIM_LAG_MAX + 3; count++) rounds.push(...(await racing()));
  expect(rounds.flatMap((it) => it.problems)).toEqual([]);
  expect(rounds.some((it) => it.superseded > 0)).toBe(true);
  expect([chain.balance("acme"), main.balance("bolt"), supply.pool()]).toEqual([
    500,
    START_BALANCE - 50,
    550,
  ]);
  const before = nodes.main.sent.length + nodes.channel.sent.length;
  const { state } = await newRelayer().round();
  expect([state.main?.pending, state.channel?.pending]).toEqual([[], []]);
  expect(nodes.main.sent.length + nodes.channel.sent.length).toBe(before);
});

test("validator set changes are anchored in groups of eight, before the proofs that need them", async () => {
  const { main, supply, chain, plan, drain, wait, refusals } = setUp();
  for (let i = 0; i < 10; i++) main.rotateValidator("op0", `op0/key${i}`);
  supply.addMember("cast");
  supply.deposit("acme", 500);
  wait(SECOND);
  const { steps } = await plan();
  expect(steps.channel.map((it) => it.description).filter((it) => !it.includes("block"))).toEqual([
    "anchor 8 validator set changes",
    "anchor 2 validator set changes",
    "deliver deposit 1",
  ]);
  await drain();
  expect([chain.balance("acme"), supply.record.members.length, refusals()]).toEqual([500, 3, []]);
});

test("a set change waits for the next block, so that a halted chain's last state stays provable", async () => {
  const { main, supply, chain, drain, refusals } = setUp();
  main.addValidator("op1", "op1/main");
  supply.deposit("acme", 500, { within: DAY });
  const epoch = main.epoch;
  main.run(
    "op0",
    op("proposal.open", {
      action: { kind: "validator.remove", participant: main.id("op1") },
      closesAt: addNanos(main.now, HOUR),
    }),
  );
  const [proposal] = main.all(proposals).find(([, it]) => it.status === "OPEN") ?? [];
  main.run("op1", op("proposal.vote", { proposal: must(proposal, "the proposal"), approves: true }));
  while (main.epoch === epoch) main.block();
  main.clock.advance(HOUR);
  chain.block();
  await drain();
  expect([chain.balance("acme"), refusals()]).toEqual([500, []]);
});

test("anchors follow a fixed interval, whatever happens in the channel", async () => {
  const { supply, chain, drain, wait } = setUp();
  expect(await drain()).toEqual(["anchor channel", "anchor main"]);
  supply.deliverDeposit(supply.deposit("acme", 500));
  chain.run("acme", op("pay.transfer", { to: chain.id("bolt"), currency: "EUR", amount: Amount.of(1) }));
  wait(9n * MINUTE);
  expect(await drain()).toEqual([]);
  wait(2n * MINUTE);
  expect(await drain()).toEqual(["anchor channel", "anchor main"]);
});

test("a relayer cancels a close request as soon as the channel makes a block", async () => {
  const { main, supply, chain, id, drain } = setUp();
  await drain();
  main.clock.advance(2n * DAY);
  main.run("bolt", op("channel.requestClose", { channel: id }));
  await drain();
  expect(supply.record.status).toBe("CLOSING");
  chain.block();
  await drain();
  expect(supply.record.status).toBe("OPEN");
});

test("N-452 a refund uses one state root on a chain that makes a block between any two requests", async () => {
  const { main, supply, chain, nodes, drain, relayer, wait, refusals } = setUp();
  const key = supply.deposit("acme", 500, { within: MINUTE });
  wait(2n * MINUTE);
  const { source } = nodes.channel;
  const { proofs } = source;
  const proveNewBlock = (entry: Uint8Array) => {
    chain.block();
    return chain.prove(entry);
  };
  source.proof = (entry) => Promise.resolve(proveNewBlock(entry));
  source.proofs = (entries) => Promise.resolve(entries.map(proveNewBlock));
  expect((await relayer.round()).problems[0]?.message).toContain("under one state root");
  source.proofs = proofs;
  wait(MINUTE);
  expect(await drain()).toEqual(["refund main"]);
  expect([main.require(sentTransfers, key).status, main.balance("acme")]).toEqual([
    "REFUNDED",
    START_BALANCE,
  ]);
  expect(refusals()).toEqual([]);
});

test("a transfer to a frozen account is not sent, blocks no other, and arrives after the thaw", async () => {
  const { main, supply, relayer, drain, wait, refusals } = setUp();
  for (const name of ["acme", "bolt"]) supply.deliverDeposit(supply.deposit(name, 100));
  const frozen = { currency: "EUR", account: main.id("bolt") };
  main.run("bank", op("pay.freeze", { ...frozen, order: ZERO_DIGEST }));
  for (const name of ["bolt", "acme"]) supply.withdraw(name, 100);
  const { problems } = await relayer.round();
  expect(problems.map((it) => it.message)).toEqual([
    "withdrawal 1 cannot be delivered: the recipient's EUR is frozen on the main chain",
  ]);
  expect(problems.filter(isFailure)).toEqual([]);
  await drain();
  expect([main.balance("acme"), supply.pool()]).toEqual([START_BALANCE, 100]);
  main.run("bank", op("pay.unfreeze", frozen));
  wait(MINUTE);
  await drain();
  expect([supply.pool(), refusals()]).toEqual([0, []]);
});

test("a delivery that the ledger keeps refusing is retried ever more slowly", async () => {
  const { supply, nodes, relayer, drain, wait } = setUp();
  await drain();
  supply.deposit("acme", 500);
  let attempts = 0;
  nodes.channel.send = () => {
    attempts++;
    return Promise.resolve("FROZEN");
  };
  for (let second = 0; second < 40; second++) {
    await relayer.round();
    wait(SECOND);
  }
  // After 0, 2, 6, 14 and 30 seconds.
  expect(attempts).toBe(5);
});

test.each<ChainName>(["main", "channel"])("a relayer outlasts an unreachable %s node", async (name) => {
  const { supply, chain, nodes, relayer, drain } = setUp();
  supply.deposit("acme", 500);
  const { proof } = nodes[name].source;
  nodes[name].source.proof = unreachable;
  const { state, problems } = await relayer.round();
  expect(problems.filter(isFailure).map((it) => it.chain)).toEqual([name]);
  expect(state[name === "main" ? "channel" : "main"]).toBeDefined();
  nodes[name].source.proof = proof;
  await drain();
  expect(chain.balance("acme")).toBe(500);
});

test("a node that hides a transfer behind an old outbox is reported", async () => {
  const { main, supply, id, nodes, drain, relayer } = setUp();
  await drain();
  const old = main.prove(storeKey(channelOutboxes, id));
  supply.deposit("acme", 500);
  nodes.main.source.proof = (key) => Promise.resolve(equalBytes(key, old.key) ? old : main.prove(key));
  const { problems } = await relayer.round();
  expect(problems).toEqual([{ chain: "main", message: expect.stringContaining("expected at least") }]);
});

test("a node that stops the anchors with the channel's record from before it opened is reported", async () => {
  const main = startMainChain();
  const supply = new TestChannel(main, {});
  const { id, registration } = supply;
  main.run(supply.relayer, op("channel.register", { registration }));
  const old = main.prove(storeKey(channels, id));
  for (const name of supply.founders) main.run(name, supply.joinOp(name));
  supply.chain.block();
  const nodes = { main: new TestNode(main), channel: new TestNode(supply.chain) };
  nodes.main.source.proof = (key) => Promise.resolve(equalBytes(key, old.key) ? old : main.prove(key));
  const { problems } = await planRelay({ id, ...nodes, crypto: NATIVE_CRYPTO, now: main.clock.now });
  expect(problems).toEqual([{ chain: "main", message: expect.stringContaining("expected at least") }]);
});

test("H-19 a halted channel gets no transaction, and only its withdrawals with enough later blocks are delivered", async () => {
  const { main, supply, nodes, drain, newRelayer } = setUp();
  supply.deliverDeposit(supply.deposit("acme", 500));
  supply.proveWithdrawal(supply.withdraw("acme", 200, { within: DAY }));
  supply.withdraw("acme", 30, { within: DAY });
  main.clock.advance(HOUR);
  supply.deposit("bolt", 70);
  await drain();
  expect([main.balance("acme"), nodes.channel.sent]).toEqual([START_BALANCE - 300, []]);

  const { problems } = await newRelayer().round();
  expect(problems.at(-1)?.message).toMatch(/^withdrawal 2 .*: the channel must reach block \d+ first$/);
});

test("H-19 a relayer causes the blocks that a withdrawal needs in an idle channel, and then stops", async () => {
  const { main, supply, drain, refusals } = setUp();
  supply.deliverDeposit(supply.deposit("acme", 500));
  await drain();

  supply.withdraw("acme", 200);

  const blocks = Array.from({ length: CLAIM_LAG_MAX }, () => "block channel");
  expect(await drain()).toEqual(["prove main", ...blocks, "receive main", "acknowledge channel"]);
  expect([main.balance("acme"), refusals()]).toEqual([START_BALANCE - 300, []]);
});

test("H-19 a withdrawal's first proof still counts after a restart", async () => {
  const { main, supply, drain, newRelayer } = setUp();
  supply.deliverDeposit(supply.deposit("acme", 500));
  supply.withdraw("acme", 200);
  expect(stepsOf(await newRelayer().round())).toContain("prove main");

  expect(await drain()).not.toContain("prove main");
  expect(main.balance("acme")).toBe(START_BALANCE - 300);
});

test("H-19 a relayer repeats a withdrawal's first proof after a validator set change", async () => {
  const { main, supply, chain, drain, newRelayer, refusals } = setUp();
  supply.deliverDeposit(supply.deposit("acme", 500));
  supply.withdraw("acme", 200);
  expect(stepsOf(await newRelayer().round())).toContain("prove main");

  chain.rotateValidator("bolt", "bolt/second");
  chain.block();
  main.block();

  expect((await drain()).filter((it) => /^(prove|receive)/.test(it))).toEqual(["prove main", "receive main"]);
  expect([main.balance("acme"), refusals()]).toEqual([START_BALANCE - 300, []]);
});

test("H-20 a relayer reopens deposits after a validator set change, without waiting for the next anchor", async () => {
  const { main, supply, chain, id, drain } = setUp();
  supply.addMember("cast");
  chain.block();
  main.run("acme", anchorChangesOp(chain.changes, id), anchorBlockOp(chain, id));
  expect(codeOf(main.send("cast", supply.depositOp(5)))).toBe("CHANNEL_BLOCKS_NEEDED");

  await drain();

  expect(codeOf(main.send("cast", supply.depositOp(5)))).toBe("ok");
});

test("a relayer reports an anchored block that its own node did not make, and confirms the closure", async () => {
  const { main, supply, chain, id, nodes, drain, wait } = setUp();
  supply.deliverDeposit(supply.deposit("acme", 500));
  nodes.channel.certificates.set(chain.height, chain.certificate);
  const twin = new MemoryChain({ genesis: chain.genesis, clock: main.clock, secret: chain.chain.secret });
  while (twin.height < chain.height) twin.block();
  main.run("bolt", anchorBlockOp(twin, id));
  wait(HOUR);
  expect((await drain())[0]).toBe("fork main");
  expect(main.require(channelAnchors, id).height).toBe(twin.height);
  expect(supply.record.closure?.reason).toBe("fork");
  expect(channelRulingStep(supply.record)?.otherwise).toBe("The pool is divided by net deposits.");
  expect(chain.require(channelLink, SINGLETON_KEY).isClosed).toBe(true);
});

test("a node cannot make a relayer report a fork with an unsigned certificate", async () => {
  const { main, chain, id, nodes, drain, wait, relayer } = setUp();
  await drain();
  const { height } = main.require(channelAnchors, id);
  nodes.channel.certificates.set(height, { ...chain.certificate, height, stateRoot: ZERO_DIGEST });
  wait(HOUR);
  const { problems } = await relayer.round();
  expect(problems[0]?.message).toContain("cannot report a fork");
  expect(nodes.main.sent).toEqual(["channel.anchor ok", "channel.anchor ok"]);
});

test.each(["runs", "has halted"])(
  "H-17 after the time to agree, a relayer claims the balances of a channel that %s",
  async (status) => {
    const { main, supply, chain, id, drain, refusals } = setUp();
    supply.deliverDeposit(supply.deposit("bolt", 500));
    const earlier = claimOp(chain, id);
    chain.run("bolt", op("pay.transfer", { to: chain.id("acme"), currency: "EUR", amount: Amount.of(200) }));
    for (const name of supply.founders) main.run(name, op("channel.close", { channel: id, approves: true }));
    const stepsAfter = async (duration: bigint) => {
      main.clock.advance(duration);
      main.block();
      if (status === "runs") chain.block();
      return (await drain()).filter((it) => it.endsWith("main"));
    };
    // The balances stay private while the members can still agree.
    expect(await stepsAfter(8n * DAY)).toEqual([]);
    main.run("bolt", earlier);
    expect(await stepsAfter(7n * DAY)).toEqual(["claim main"]);
    expect(await stepsAfter(MINUTE)).toEqual([]);
    expect(await stepsAfter(7n * DAY)).toEqual(status === "runs" ? ["claim main"] : []);
    await stepsAfter(7n * DAY);
    expect([main.balance("acme"), refusals()]).toEqual([START_BALANCE + 200, []]);
  },
);
