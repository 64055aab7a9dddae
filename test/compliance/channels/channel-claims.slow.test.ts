/** Members keep the certificates of a channel's last blocks to themselves, or sign with a replaced validator set. */
import { Api, type OpOf, op } from "@touchmark/client";
import { defaultParams } from "@touchmark/consensus";
import { Amount, DAY, HOUR, MINUTE, must } from "@touchmark/core";
import {
  balances,
  channelLink,
  channelPools,
  proveEntry,
  SINGLETON_KEY,
  sentTransfers,
} from "@touchmark/state";
import { TaskClient } from "@touchmark/tasks";
import { claimChannelPool, depositToChannel, linkClients } from "@touchmark/tasks/channels";
import { type RelayChain, Relayer, type RelaySource } from "@touchmark/tasks/internal/channels";
import { afterEach, describe, expect, test, vi } from "vitest";
import {
  anchorBlockOp,
  anchorChangesOp,
  claimOp,
  receiveOp,
} from "../../support/channels/cross-chain-ops.ts";
import { entryOf, ForgedState, pendingEntry } from "../../support/channels/forged-state.ts";
import {
  FOUR_MEMBERS,
  START_BALANCE,
  startMainChain,
  TestChannel,
} from "../../support/channels/linked-chains.ts";
import { codeOf, type MemoryChain, NATIVE_CRYPTO, signerNamed } from "../../support/memory-chain.ts";

const BUYER = "acme";
const SELLER = "bolt";
const PAID = 400;
/** P-2: a validator signs at most this many blocks above its last final one. */
const { window: WINDOW } = defaultParams(2);
const SENT = new Error("the transaction was executed by the test");

afterEach(() => void vi.useRealTimers());

/** A node that gets no certificate after the chain's current block. */
function stalledNode(chain: MemoryChain): RelaySource {
  const { head, commitment, reader } = chain.state.pin();
  const finality = chain.certificate;
  const items = [...chain.changes];
  const prove = (key: Uint8Array) => ({
    key,
    height: head.height,
    stateRoot: head.root,
    finality,
    ...proveEntry(commitment, reader, key),
  });

  return {
    url: chain.url,
    proof: (key) => Promise.resolve(prove(key)),
    proofs: (keys) => Promise.resolve(keys.map(prove)),
    setChanges: (from) => Promise.resolve({ items: items.slice(from) }),
    finality: () => Promise.resolve(undefined),
  };
}

function paidChannel(): TestChannel {
  const supply = TestChannel.open(startMainChain(), { members: [BUYER, SELLER] });
  const { chain } = supply;
  supply.deliverDeposit(supply.deposit(BUYER, 500));
  supply.anchor();
  chain.run(BUYER, op("pay.transfer", { to: chain.id(SELLER), currency: "EUR", amount: Amount.of(PAID) }));
  return supply;
}

function anchorAfter({ main, chain, id }: TestChannel, blocks: number): void {
  for (let count = 0; count < blocks; count++) chain.block();
  main.run(BUYER, anchorBlockOp(chain, id));
}

function anchorNewKey({ main, chain, id }: TestChannel): void {
  chain.rotateValidator(BUYER, `${BUYER}/second`);
  main.run(BUYER, anchorChangesOp(chain.changes, id));
}

function closeByTimeout({ main, id }: TestChannel): void {
  main.clock.advance(2n * DAY);
  main.run(SELLER, op("channel.requestClose", { channel: id }));
  main.clock.advance(4n * DAY);
  main.block();
}

/** The arbiter stays silent. */
function sellersPayout({ main }: TestChannel): number {
  main.clock.advance(29n * DAY);
  main.block();
  return main.balance(SELLER) - START_BALANCE;
}

function sellersClient(chain: MemoryChain, node: RelaySource): TaskClient {
  const api = new Api({ url: "http://127.0.0.1:1" });
  vi.spyOn(api, "proof").mockImplementation((key) => node.proof(key));
  vi.spyOn(api, "proofs").mockImplementation((keys) => node.proofs(keys));
  vi.spyOn(api, "setChanges").mockImplementation((from) => node.setChanges(from));

  return new TaskClient({
    apis: [api],
    trusted: chain.trusted,
    crypto: NATIVE_CRYPTO,
    key: signerNamed(SELLER),
    confirm: () => Promise.resolve(true),
    review: ({ ops }) => {
      chain.send(SELLER, ...ops);
      return Promise.reject(SENT);
    },
  });
}

async function claimWithTask({ main, chain, id }: TestChannel, node: RelaySource): Promise<void> {
  vi.useFakeTimers({ toFake: ["Date"], now: main.clock.nowMs });
  const client = linkClients({ main: sellersClient(main, main), channel: sellersClient(chain, node) });

  await claimChannelPool(client, { channel: id }).catch((error: unknown) => {
    if (error !== SENT) throw error;
  });
}

async function claimWithRelayer({ main, chain, id }: TestChannel, node: RelaySource): Promise<void> {
  const connect = (to: MemoryChain, source: RelaySource): RelayChain => ({
    source,
    light: to.lightClient(),
    send: (operation) => Promise.resolve(to.send(SELLER, operation).refusal?.code),
  });
  const chains = { main: connect(main, main), channel: connect(chain, node) };

  await new Relayer({
    id,
    ...chains,
    crypto: NATIVE_CRYPTO,
    now: () => main.clock.now,
    claims: true,
  }).round();
}

const ATTACKS: Readonly<Record<string, (supply: TestChannel) => void>> = {
  "anchors no later block": ({ chain }) => void chain.block(),
  "anchors the next block": (supply) => anchorAfter(supply, 1),
  "anchors the last block that the seller can have signed": (supply) => anchorAfter(supply, WINDOW),
  "anchors a change of its validator key": anchorNewKey,
  "claims a later block itself": (supply) => {
    anchorAfter(supply, 1);
    closeByTimeout(supply);
    supply.main.run(BUYER, claimOp(supply.chain, supply.id));
  },
};

describe.each([
  ["task", claimWithTask],
  ["relayer", claimWithRelayer],
])("the seller's %s", (_client, claim) => {
  test.each(Object.entries(ATTACKS))("H-17 secures its payment if the buyer %s", async (_, attack) => {
    const supply = paidChannel();
    const node = stalledNode(supply.chain);

    attack(supply);
    if (supply.record.status === "OPEN") closeByTimeout(supply);
    await claim(supply, node);

    expect(sellersPayout(supply)).toBe(PAID);
  });
});

test("H-17 a claim from before the blocks that a member can lack is refused", () => {
  const supply = paidChannel();
  const old = claimOp(supply.chain, supply.id);

  anchorAfter(supply, WINDOW + 1);
  closeByTimeout(supply);

  expect(codeOf(supply.main.send(BUYER, old))).toBe("ANCHOR_NOT_NEW");
});

/** What each organisation has gained on the main chain, after the arbiter has stayed silent. */
function gainsAfterPayout({ main }: TestChannel, names: readonly string[]): readonly number[] {
  main.clock.advance(29n * DAY);
  main.block();
  return names.map((it) => main.balance(it) - START_BALANCE);
}

describe("two of four members that withhold their last votes, in which one pays the other", () => {
  const MOVED = 900_000;

  /** Bolt tries to deliver its withdrawal with each block. The others lack the last WINDOW certificates. */
  function attack(blocksAfterWithdrawal: number) {
    const supply = TestChannel.open(startMainChain(), { members: FOUR_MEMBERS });
    const { main, chain, id } = supply;
    supply.deliverDeposit(supply.deposit("cast", 50_000));
    supply.deliverDeposit(supply.deposit("dyna", 50_000));
    supply.deliverDeposit(supply.deposit("acme", MOVED));
    supply.anchor();

    const claims = new Map<number, OpOf<"channel.claim">>([[chain.height, claimOp(chain, id)]]);
    const payment = op("pay.transfer", { to: chain.id("bolt"), currency: "EUR", amount: Amount.of(MOVED) });
    for (let count = 0; count < WINDOW; count++) claims.set(chain.block().height, claimOp(chain, id));
    chain.run("acme", payment);
    claims.set(chain.height, claimOp(chain, id));

    const key = supply.withdraw("bolt", MOVED);
    for (let count = 0; count <= blocksAfterWithdrawal; count++) {
      if (count > 0) chain.block();
      claims.set(chain.height, claimOp(chain, id));
      main.send("bolt", receiveOp(chain, key));
    }

    const isReleased = supply.pool() < MOVED;
    closeByTimeout(supply);
    main.run("cast", must(claims.get(chain.height - WINDOW), "the last final state"));
    return { isReleased, gains: gainsAfterPayout(supply, FOUR_MEMBERS) };
  }

  test.each([0, 1, 2])("H-19 take nothing if they stop %i blocks after the withdrawal", (blocks) => {
    expect(attack(blocks)).toEqual({ isReleased: false, gains: [0, 0, 0, 0] });
  });

  test("H-19 are paid through the claim if only the payment is final for the others", () => {
    expect(attack(WINDOW - 1)).toEqual({ isReleased: false, gains: [-MOVED, MOVED, 0, 0] });
  });

  test("H-19 get the withdrawal once it is final for the others", () => {
    expect(attack(WINDOW)).toEqual({ isReleased: true, gains: [-MOVED, MOVED, 0, 0] });
  });
});

describe("founders that forge a withdrawal's first proof, and then admit members", () => {
  const MOVED = 900_000;

  function admitAndDeposit(supply: TestChannel): void {
    for (const name of ["cast", "dyna"]) supply.addMember(name);
    supply.anchor();
    for (const name of ["cast", "dyna"]) supply.deliverDeposit(supply.deposit(name, 50_000));
    supply.deliverDeposit(supply.deposit("acme", MOVED));
    supply.anchor();
  }

  function plantFirstProof(height: number): TestChannel {
    const supply = TestChannel.open(startMainChain(), { members: ["acme", "bolt"] });
    const { main, chain, id } = supply;
    const key = { channel: id, seq: 1 };
    main.run(
      "bolt",
      receiveOp(new ForgedState(chain, [pendingEntry(main, key, "bolt", 1)], { height }), key),
    );
    return supply;
  }

  test("H-19 take nothing with one proof from a block that they withhold", () => {
    const supply = plantFirstProof(1);
    const { main, chain, id } = supply;
    admitAndDeposit(supply);
    const lastFinal = claimOp(chain, id);

    chain.run(
      "acme",
      op("pay.transfer", { to: chain.id("bolt"), currency: "EUR", amount: Amount.of(MOVED) }),
    );
    main.run("bolt", receiveOp(chain, supply.withdraw("bolt", MOVED)));
    closeByTimeout(supply);
    main.run("cast", lastFinal);

    expect(gainsAfterPayout(supply, FOUR_MEMBERS)).toEqual([0, 0, 0, 0]);
  });

  test("H-19 gain nothing by holding the channel's time back, so that they predict every field", () => {
    const supply = TestChannel.open(startMainChain(), { members: ["acme", "bolt"] });
    const { main, chain, id } = supply;
    const founders = { by: chain.validators, epoch: chain.epoch, height: 1 };
    const key = { channel: id, seq: 1 };
    main.skew = HOUR;

    // The main chain sees the forgery first. The test only runs the channel ahead to learn the fields.
    for (const name of ["cast", "dyna"]) supply.addMember(name);
    chain.run(supply.relayer, receiveOp(main, supply.deposit("bolt", MOVED, { within: 2n * HOUR })));
    supply.withdraw("bolt", MOVED, { within: 2n * HOUR });
    const predicted = entryOf(sentTransfers, key, chain.require(sentTransfers, key));
    main.run("bolt", receiveOp(new ForgedState(chain, [predicted], founders), key));

    supply.anchor();
    main.run("bolt", receiveOp(chain, key));

    expect(supply.pool()).toBe(MOVED);
  });

  test("H-19 cannot block a later member's withdrawal with a great height", () => {
    const supply = plantFirstProof(1e9);
    admitAndDeposit(supply);

    supply.deliverWithdrawal(supply.withdraw("cast", 50_000));

    expect(supply.main.balance("cast")).toBe(START_BALANCE);
  });
});

test.each(["main", "chain"] as const)("H-19 a withdrawal arrives if the clock of `%s` is ahead", (ahead) => {
  const supply = paidChannel();
  supply[ahead].skew = MINUTE;

  supply.deliverWithdrawal(supply.withdraw(SELLER, PAID));

  expect(supply.main.balance(SELLER)).toBe(START_BALANCE + PAID);
});

test("H-17 H-19 a withdrawal in the last block before a halt is paid through the claim", () => {
  const supply = paidChannel();
  const { main, chain, id } = supply;
  main.run(SELLER, receiveOp(chain, supply.withdraw(SELLER, PAID)));
  expect(main.balance(SELLER)).toBe(START_BALANCE);

  closeByTimeout(supply);
  main.run(SELLER, claimOp(chain, id));

  expect(sellersPayout(supply)).toBe(PAID);
});

describe("founders that admit a member, and keep their former quorum's keys", () => {
  const DEPOSIT = 500_000;

  /** The main chain has anchored the change, and `blocks` blocks of the new set. */
  function admit(blocks: number) {
    const supply = TestChannel.open(startMainChain(), { members: [BUYER, SELLER] });
    const { main, chain, id } = supply;
    const founders = chain.validators;
    supply.deliverDeposit(supply.deposit(BUYER, 1));
    supply.anchor();
    supply.addMember("dyna");
    main.run(BUYER, anchorChangesOp(chain.changes, id));

    const { height, epoch } = must(chain.changes.at(-1), "the change").finality;
    while (chain.height < height + blocks) chain.block();
    if (blocks > 0) main.run(BUYER, anchorBlockOp(chain, id));

    const owner = { account: chain.id(BUYER), currency: "EUR" };
    const entries = [
      entryOf(channelLink, SINGLETON_KEY, chain.require(channelLink, SINGLETON_KEY)),
      entryOf(balances, owner, { free: Amount.of(1e15), held: Amount.of(0), frozen: undefined }),
    ];
    return { supply, forged: claimOp(new ForgedState(chain, entries, { height, epoch, by: founders }), id) };
  }

  test.each([0, WINDOW])("H-20 get no deposit while %i later blocks are anchored", (blocks) => {
    const { supply, forged } = admit(blocks);

    const codes = ["dyna", SELLER].map((it) => codeOf(supply.main.send(it, supply.depositOp(DEPOSIT))));

    expect(codes).toEqual(["CHANNEL_BLOCKS_NEEDED", "CHANNEL_BLOCKS_NEEDED"]);

    // The deposits would have been at risk.
    closeByTimeout(supply);
    expect(codeOf(supply.main.send(BUYER, forged))).toBe("ok");
  });

  test("H-20 do not block a member whose deposit task anchors the later blocks itself", async () => {
    const { supply } = admit(1);
    const { main, chain, id } = supply;
    const input = { channel: id, currency: "EUR", amount: Amount.of(DEPOSIT) };
    vi.useFakeTimers({ toFake: ["Date"], now: main.clock.nowMs });

    // Each run ends with its first transaction: a block, the anchor, or the deposit.
    for (let run = 0; run < WINDOW + 2; run++) {
      const client = linkClients({ main: sellersClient(main, main), channel: sellersClient(chain, chain) });
      await expect(depositToChannel(client, input)).rejects.toBe(SENT);
    }

    expect(main.balance(SELLER)).toBe(START_BALANCE - DEPOSIT);
  });

  test("H-20 cannot forge a claim once deposits are accepted", () => {
    const { supply, forged } = admit(WINDOW + 1);
    supply.deposit("dyna", DEPOSIT);
    closeByTimeout(supply);

    expect(codeOf(supply.main.send(BUYER, forged))).toBe("ANCHOR_NOT_NEW");
    expect(gainsAfterPayout(supply, ["dyna"])).toEqual([0]);
  });
});

test("H-17 a member counts as having claimed only until another claim changes the amounts", () => {
  const supply = paidChannel();
  const { main, chain, id } = supply;
  closeByTimeout(supply);
  const claimAs = (name: string) => {
    main.run(name, claimOp(chain, id));
    return main.require(channelPools, { channel: id, currency: "EUR" }).claim?.by;
  };

  claimAs(SELLER);
  chain.block();
  expect(claimAs(BUYER)).toEqual([main.id(SELLER), main.id(BUYER)]);

  chain.run(BUYER, op("pay.transfer", { to: chain.id(SELLER), currency: "EUR", amount: Amount.of(1) }));
  expect(claimAs(BUYER)).toEqual([main.id(BUYER)]);
});
