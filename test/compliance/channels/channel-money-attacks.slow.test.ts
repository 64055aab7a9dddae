import { op } from "@touchmark/client";
import { Amount, addNanos, DAY, HOUR, Nanos, ZERO_DIGEST } from "@touchmark/core";
import {
  CHANNEL_ACCOUNTS_MAX,
  CLAIM_LAG_MAX,
  channelOutboxes,
  PENDING_TRANSFERS_MAX,
  sentTransfers,
  supplies,
} from "@touchmark/state";
import { describe, expect, test } from "vitest";
import {
  acknowledgeOp,
  anchorBlockOp,
  anchorChangesOp,
  claimOp,
  receiveOp,
  refundOp,
} from "../../support/channels/cross-chain-ops.ts";
import { ForgedState, forgedChange, pendingEntry } from "../../support/channels/forged-state.ts";
import { START_BALANCE, startMainChain, TestChannel } from "../../support/channels/linked-chains.ts";
import { codeOf, participant, signerNamed, signingSet } from "../../support/memory-chain.ts";

function setUp() {
  const main = startMainChain();
  const supply = TestChannel.open(main);
  supply.deliverDeposit(supply.deposit("acme", 500));
  return { main, supply, chain: supply.chain, channel: supply.id };
}

function euros(amount: number) {
  return { currency: "EUR", amount: Amount.of(amount) };
}

describe.each(["deposit", "withdraw"] as const)("a transfer sent by channel.%s", (kind) => {
  function send() {
    const { main, supply, chain } = setUp();
    const [source, destination] = kind === "deposit" ? [main, chain] : [chain, main];
    const key = supply[kind]("acme", 100);
    if (kind === "withdraw") supply.proveWithdrawal(key);
    return { source, destination, key, delivery: receiveOp(source, key) };
  }

  test("H-8 H-10 absence at an old root refunds nothing, before or after the transfer is applied", () => {
    const { source, destination, key, delivery } = send();
    const early = refundOp(destination, key);
    expect(codeOf(source.send("bolt", early))).toBe("STILL_WAITING");
    destination.run("bolt", delivery);
    expect(codeOf(destination.send("bolt", delivery))).toBe("DUPLICATE");
    source.clock.advance(2n * HOUR);
    destination.block();
    const late = refundOp(destination, key);
    const attempts = [early, { ...early, head: late.head }, { ...late, proof: early.proof }, late];
    expect(attempts.map((it) => codeOf(source.send("bolt", it)))).toEqual([
      "STILL_WAITING",
      "STATE_PROOF_INVALID",
      "STATE_PROOF_INVALID",
      "STATE_PROOF_INVALID",
    ]);
  });

  test("H-8 H-10 no moment allows both delivery and refund, even if the source's clock is ahead", () => {
    const { source, destination, key, delivery } = send();
    const { deadline } = delivery.transfer;
    source.skew = DAY;
    destination.wait(deadline - destination.now);
    expect(destination.block().head.header.time).toBe(deadline);
    expect(codeOf(source.send("bolt", refundOp(destination, key)))).toBe("STILL_WAITING");
    expect(codeOf(destination.send("bolt", delivery))).toBe("DEADLINE_PASSED");
    const refund = refundOp(destination, key);
    expect([refund, refund].map((it) => codeOf(source.send("bolt", it)))).toEqual(["ok", "WRONG_STATUS"]);
  });

  test("H-8 a relayer can change no field, turn the transfer back to its source, or acknowledge it early", () => {
    const { source, destination, key, delivery } = send();
    const changes = [
      { amount: Amount.of(101) },
      { deadline: Nanos.max },
      { account: destination.id("bolt") },
    ];
    const altered = changes.map((it) => ({ ...delivery, transfer: { ...delivery.transfer, ...it } }));
    for (const attempt of [...altered, { ...delivery, seq: 9 }])
      expect(codeOf(destination.send("bolt", attempt))).toBe("STATE_PROOF_INVALID");
    expect(["CERTIFICATE_INVALID", "DUPLICATE"]).toContain(codeOf(source.send("bolt", delivery)));
    expect(codeOf(source.send("bolt", acknowledgeOp(destination, key)))).toBe("STATE_PROOF_INVALID");
  });
});

test("H-1 H-7 a channel's members cannot mint EUR by genesis, by licence or as its issuer", () => {
  const main = startMainChain();
  const staff = [participant("bank", "issuer"), participant("auditor", "attestor")];
  const licence = { decimals: 2, issuer: signerNamed("bank"), attestor: signerNamed("auditor") };
  const issuing = (code: string) =>
    TestChannel.open(main, {
      plan: (it) => ({
        ...it,
        participants: [...it.participants, ...staff],
        currencies: [{ code, ...licence }],
      }),
    });
  expect(() => issuing("EUR")).toThrow("GENESIS_CHANNEL");
  const supply = issuing("USD");
  const { chain } = supply;
  const mint = op("currency.mint", { to: chain.id("bolt"), ...euros(100) });
  expect(codeOf(chain.send("bank", mint))).toBe("BRIDGED_CURRENCY");
  expect(codeOf(chain.send("fund/supply", mint))).toBe("NOT_PERMITTED");
  const parties = { issuer: chain.id("bank"), attestor: chain.id("auditor") };
  expect(() => chain.pass({ kind: "currency.license", currency: "EUR", decimals: 2, ...parties })).toThrow(
    "DUPLICATE",
  );
  expect(chain.require(supplies, "EUR").supply).toBe(0);

  // The channel's own USD shares only its code with the main chain's.
  const dollars = { currency: "USD", amount: Amount.of(100) };
  chain.run(
    "auditor",
    op("currency.attest", { ...dollars, until: addNanos(chain.now, DAY), digest: ZERO_DIGEST }),
  );
  chain.run("bank", { ...mint, ...dollars });
  expect(codeOf(chain.send("bolt", supply.withdrawOp(100, dollars)))).toBe("NOT_BRIDGED");
});

test("H-7 H-8 a quorum of a channel's validators can take its pool for a member, and nothing else", () => {
  const { main, supply, chain, channel } = setUp();
  const other = TestChannel.open(main, { name: "other" });
  other.deposit("acme", 900);
  const steal = (seq: number, name: string, amount: number, from = channel) => {
    const key = { channel: from, seq };
    const entries = [pendingEntry(main, key, name, amount)];
    const proofs = [1, 1 + CLAIM_LAG_MAX].map((height) =>
      receiveOp(new ForgedState(chain, entries, { height }), key),
    );
    return codeOf(main.send("bolt", ...proofs));
  };
  expect(steal(1, "bolt", 501)).toBe("POOL_EXCEEDED");
  expect(steal(1, "bolt", Amount.max)).toBe("POOL_EXCEEDED");
  expect(steal(1, "flux", 500)).toBe("NOT_A_MEMBER");
  expect(steal(1, "bolt", 900, other.id)).toBe("CERTIFICATE_INVALID");
  expect([steal(1, "bolt", 0), steal(1, "bolt", 500), steal(2, "bolt", 500)]).toEqual([
    "ok",
    "DUPLICATE",
    "ok",
  ]);
  const key = supply.deposit("acme", 40);
  expect(steal(Number.MAX_SAFE_INTEGER, "bolt", 40)).toBe("ok");
  expect(codeOf(main.send("acme", refundOp(new ForgedState(chain, [], { time: Nanos.max }), key)))).toBe(
    "POOL_EXCEEDED",
  );
  expect([supply.pool(), other.pool(), main.balance("bolt")]).toEqual([0, 900, START_BALANCE + 540]);
});

test("H-8 a deposit for one channel cannot be minted in another", () => {
  const { main, supply, chain, channel } = setUp();
  const other = TestChannel.open(main, { name: "other" });
  const delivery = receiveOp(main, supply.deposit("acme", 100));
  expect(codeOf(other.chain.send("acme", delivery))).toBe("NOT_FOUND");
  expect(codeOf(other.chain.send("acme", { ...delivery, channel: other.id }))).toBe("STATE_PROOF_INVALID");
  expect(codeOf(chain.send("acme", { ...delivery, channel }))).toBe("ok");
});

test("H-9 a member that fills its pending transfers blocks only itself", () => {
  const { main, supply } = setUp();
  main.run("bolt", ...Array.from({ length: PENDING_TRANSFERS_MAX }, () => supply.depositOp(1)));
  expect(["bolt", "acme"].map((it) => codeOf(main.send(it, supply.depositOp(1))))).toEqual([
    "TOO_MANY_OPEN",
    "ok",
  ]);
});

test("H-11 H-13 a withdrawal proven before the closure is not paid on top of the payout", () => {
  const { main, supply, chain, channel } = setUp();
  const key = supply.withdraw("acme", 200);
  supply.proveWithdrawal(key);
  const delivery = receiveOp(chain, key);
  for (const name of supply.founders) main.run(name, op("channel.close", { channel, approves: true }));
  expect(codeOf(main.send("acme", delivery))).toBe("WRONG_STATUS");
  expect(supply.pool()).toBe(500);
});

describe("two members that inflate a net deposit", () => {
  /** Cast has 100 in the channel. Acme and bolt pass 9,900 through it after the last anchor, and keep nothing there. */
  function attack() {
    const main = startMainChain();
    const supply = TestChannel.open(main, { members: ["acme", "bolt", "cast"] });
    const { chain, id: channel } = supply;
    supply.deliverDeposit(supply.deposit("cast", 100));
    supply.deliverDeposit(supply.deposit("acme", 9_900));
    supply.anchor();
    const anchored = claimOp(chain, channel);
    chain.run("acme", op("pay.transfer", { to: chain.id("bolt"), ...euros(9_900) }));
    supply.deliverWithdrawal(supply.withdraw("bolt", 9_900));
    for (const name of supply.founders) main.run(name, op("channel.close", { channel, approves: true }));
    return { main, chain, channel, anchored };
  }

  test("H-17 gain nothing once the third proves the balances, even if they prove an earlier state", () => {
    const { main, chain, channel, anchored } = attack();
    main.run("acme", anchored);
    main.run("cast", claimOp(chain, channel));
    expect(codeOf(main.send("bolt", anchored))).toBe("ANCHOR_NOT_NEW");
    main.clock.advance(29n * DAY);
    main.block();
    expect(main.balance("cast")).toBe(START_BALANCE);
  });

  test("H-13 gain nothing if the arbiter rules", () => {
    const { main, channel, anchored } = attack();
    main.run("acme", anchored);
    main.clock.advance(15n * DAY);
    const payouts = [{ account: main.id("cast"), ...euros(100) }];
    main.run("arbiter", op("channel.rule", { channel, payouts }));
    expect(main.balance("cast")).toBe(START_BALANCE);
  });
});

test("H-17 a claim counts each unfinished transfer and each later transfer once", () => {
  const { main, supply, chain, channel } = setUp();
  chain.run("acme", op("pay.transfer", { to: chain.id("bolt"), ...euros(200) }));
  // In each direction, one transfer is applied but not acknowledged, and one is never applied.
  supply.deposit("acme", 7);
  chain.run("acme", receiveOp(main, supply.deposit("acme", 40)));
  supply.withdraw("bolt", 3);
  const applied = supply.withdraw("bolt", 50);
  supply.proveWithdrawal(applied);
  main.run("acme", receiveOp(chain, applied));
  const claim = claimOp(chain, channel);
  supply.deliverDeposit(supply.deposit("acme", 1_000));
  supply.deliverWithdrawal(supply.withdraw("bolt", 20));
  for (const name of supply.founders) main.run(name, op("channel.close", { channel, approves: true }));
  main.run("bolt", claim);
  main.clock.advance(29n * DAY);
  main.block();
  expect([main.balance("acme"), main.balance("bolt")]).toEqual([START_BALANCE - 200, START_BALANCE + 200]);
});

test("H-13 the payout timer pays the fund for a former member that has closed its account", () => {
  const { main, supply, chain, channel } = setUp();
  chain.run("acme", op("pay.transfer", { to: chain.id("bolt"), ...euros(500) }));
  supply.removeMember("acme");
  supply.anchor();
  const giveAway = (currency: string) =>
    op("pay.transfer", { to: main.id("flux"), currency, amount: Amount.of(main.balance("acme", currency)) });
  main.run("acme", giveAway("EUR"), giveAway("USD"), op("participant.close", {}));
  main.run("bolt", op("channel.close", { channel, approves: true }));
  main.clock.advance(29n * DAY);
  expect(main.block().receipts.map(codeOf)).toEqual(["ok"]);
  expect([supply.record.status, main.balance("fund")]).toEqual(["SETTLED", 500]);
});

test("H-3 H-11 H-13 the timers close and pay out a channel with the most accounts and pending deposits", () => {
  const names = Array.from({ length: 66 }, (_, i) => `member ${i}`);
  const main = startMainChain({
    plan: (it) => ({ ...it, participants: [...it.participants, ...names.map((name) => participant(name))] }),
  });
  const supply = TestChannel.open(main, { members: ["acme"] });
  const { chain, id: channel } = supply;
  const deposits = Array.from({ length: PENDING_TRANSFERS_MAX }, () => supply.depositOp(1, { within: DAY }));
  main.run("acme", ...deposits);
  let by = chain.validators;
  for (const epoch of [0, 1, 2]) {
    const group = names.slice(22 * epoch, 22 * (epoch + 1));
    const next = signingSet(group.map((it) => signerNamed(`${it}/supply`).publicKey));
    main.run("flux", anchorChangesOp([forgedChange(chain, { by, next, epoch })], channel));
    const height = chain.height + (epoch + 2) * CLAIM_LAG_MAX;
    main.run(
      "flux",
      anchorBlockOp(new ForgedState(chain, [], { by: next, epoch: epoch + 1, height }), channel),
    );
    main.run("flux", ...group.map((it) => op("pay.transfer", { to: main.id(it), ...euros(10) })));
    for (const name of group) main.send(name, supply.joinOp(name), ...deposits);
    by = next;
  }
  expect(supply.record.accounts).toHaveLength(CHANNEL_ACCOUNTS_MAX);
  const { pending, sent } = main.require(channelOutboxes, channel);
  expect(pending).toHaveLength(CHANNEL_ACCOUNTS_MAX * PENDING_TRANSFERS_MAX);
  main.run("member 65", supply.joinOp("member 65"));
  expect(supply.record.accounts).toHaveLength(CHANNEL_ACCOUNTS_MAX);
  main.clock.advance(2n * DAY);
  main.run("acme", op("channel.requestClose", { channel }));
  main.clock.advance(40n * DAY);
  expect(main.block().receipts.map(codeOf)).toEqual(["ok", "ok"]);
  expect(main.require(sentTransfers, { channel, seq: sent }).status).toBe("UNRESOLVED");
  expect([supply.pool(), main.balance("member 0")]).toEqual([0, 10]);
});
