import { DAY, HOUR, Nanos, SECOND } from "@touchmark/core";
import { channelIdOf } from "@touchmark/engine";
import { accountOf } from "@touchmark/engine/testing";
import { describe, expect, test } from "vitest";
import { CLAIM_LAG_MAX } from "../../../src/modules/channels/claim.ts";
import { channelPools, receivedTransfers, sentTransfers } from "../../../src/modules/channels/records.ts";
import { session } from "../../refusals/cases.ts";
import { entryOf } from "../../support/foreign-chain.ts";
import { amount } from "../../support/money.ts";
import { later } from "../identity/world.ts";
import { ChannelFixture, type LinkFixture, MainFixture } from "./channel-fixture.ts";
import { RelayOps } from "./relay-ops.ts";

describe.each<[string, () => LinkFixture]>([
  ["the main chain", () => new MainFixture()],
  ["a channel", () => new ChannelFixture()],
])("transfers on %s", (_, create) => {
  /** The member has sent 40 as transfer 1, and has 60 left. */
  function withPending(): LinkFixture {
    const it = create();
    it.mustSend(it.member, it.sendOp(40));
    return it;
  }

  test("H-8 a transfer applies at its deadline, but not a nanosecond later", () => {
    const it = withPending();
    const deadline = later(it.ledger, HOUR);
    expect(it.codeAt(deadline, "Cy", it.receiveOp(it.member, 5, { deadline }))).toBe("ok");
    expect(it.codeAt(deadline + 1n, "Cy", it.receiveOp(it.member, 5, { deadline }))).toBe("DEADLINE_PASSED");
    expect(it.free(it.member)).toBe(65);
    it.expectInvariants();
  });

  test("H-8 a transfer applies once, even with a proof from another block", () => {
    const it = withPending();
    const op = it.receiveOp(it.member, 5);
    expect([it.relay(op), it.relay(op)]).toEqual(["ok", "DUPLICATE"]);
    expect(it.relay(it.ops.receive(op.seq, op.transfer, { height: 9 }))).toBe("DUPLICATE");
  });

  test("H-8 the relayer cannot change a transfer, or deliver one that the source has refunded", () => {
    const it = withPending();
    const op = it.receiveOp(it.member, 5);
    const { transfer, seq } = op;
    const refunded = entryOf(sentTransfers, { channel: it.id, seq }, { ...transfer, status: "REFUNDED" });
    const forged = [
      { ...op, seq: seq + 1 },
      { ...op, transfer: { ...transfer, amount: amount(6) } },
      { ...op, transfer: { ...transfer, account: it.account("Max") } },
      { ...op, transfer: { ...transfer, deadline: later(it.ledger, DAY) } },
      it.ops.receive(seq, transfer, { entries: [refunded] }),
    ];
    for (const other of forged) expect(it.relay(other)).toBe("STATE_PROOF_INVALID");
    it.mustSend("Cy", op);
  });

  test("H-8 a proof of the marker ends the transfer, and a proof of its absence does not", () => {
    const it = withPending();
    const dependents = () => accountOf(it.ledger.view, it.ledger.id(it.member)).dependents;
    const before = dependents();
    expect(it.relay(it.ops.acknowledge(1, { entries: [] }))).toBe("STATE_PROOF_INVALID");
    it.mustSend("Cy", it.ops.acknowledge(1));
    expect([it.sent(1).status, it.free(it.member), dependents()]).toEqual(["DELIVERED", 60, before - 1]);
    expect(it.relay(it.refundOp(1))).toBe("WRONG_STATUS");
    it.expectInvariants();
  });

  test("H-9 the deadline is after the current time and within transferTermMax, to the nanosecond", () => {
    const it = create();
    const codes = [0n, 1n, 7n * DAY, 7n * DAY + 1n].map((term) =>
      it.code(it.member, it.sendOp(1, later(it.ledger, SECOND + term))),
    );
    expect(codes).toEqual(["DEADLINE_PASSED", "ok", "ok", "DEADLINE_OUT_OF_BOUNDS"]);
  });

  test("H-9 a ninth transfer must wait until one of the member's eight has ended", () => {
    const it = create();
    it.mustSend(it.member, ...Array.from({ length: 8 }, () => it.sendOp(1)));
    expect(it.code(it.member, it.sendOp(1))).toBe("TOO_MANY_OPEN");
    it.mustSend(it.member, it.ops.acknowledge(3), it.sendOp(1));
    it.expectInvariants();
  });

  test("H-10 a refund needs the destination's time to be past the deadline, whatever the source's time is", () => {
    const it = withPending();
    const { deadline } = it.sent(1);
    it.ledger.wait(2n * HOUR);
    expect(it.relay(it.ops.refund(1, { time: deadline }))).toBe("STILL_WAITING");
    const refund = it.ops.refund(1, { time: Nanos.of(deadline + 1n) });
    expect([it.relay(refund), it.relay(refund)]).toEqual(["ok", "WRONG_STATUS"]);
    expect([it.sent(1).status, it.free(it.member)]).toEqual(["REFUNDED", 100]);
    it.expectInvariants();
  });

  test("H-10 a delivered transfer cannot be refunded by mixing an early absence with a late time", () => {
    const it = withPending();
    const entries = [entryOf(receivedTransfers, { channel: it.id, seq: 1 }, true)];
    const early = it.ops.refund(1);
    const late = it.ops.refund(1, { height: 9, time: later(it.ledger, DAY), entries });
    for (const op of [late, { ...late, proof: early.proof }, { ...early, head: late.head }])
      expect(it.relay(op)).toBe("STATE_PROOF_INVALID");
  });

  test("H-9 H-10 a pause stops deliveries, but not refunds", () => {
    const it = withPending();
    it.pause();
    expect([it.relay(it.receiveOp(it.member, 1)), it.relay(it.refundOp(1))]).toEqual([
      "CURRENCY_PAUSED",
      "ok",
    ]);
  });
});

test("H-7 a member can withdraw what another deposited, up to exactly the pool", () => {
  const it = new MainFixture();
  it.mustSend("Mia", it.sendOp(40));
  expect([41, 40, 1].map((value) => it.relay(it.receiveOp("Max", value)))).toEqual([
    "POOL_EXCEEDED",
    "ok",
    "POOL_EXCEEDED",
  ]);
  const deposits = [
    { account: it.account("Mia"), net: 40 },
    { account: it.account("Max"), net: -40 },
  ];
  expect(it.ledger.view.get(channelPools, { channel: it.id, currency: "EUR" })).toEqual({
    amount: 0,
    deposits,
  });
  it.expectInvariants();
});

test("H-7 a channel's validators cannot reach another channel's pool", () => {
  const it = new MainFixture();
  it.mustSend("Mia", it.sendOp(40));
  const register = it.registerOp({ anchorTimeout: HOUR });
  const other = channelIdOf(it.ledger.chain, register.registration);
  it.mustSend("Max", register, it.joinOp("Max", "v1", other), it.joinOp("Max", "v2", other));
  const ops = new RelayOps(it.ledger.view, other, it.ledger.now);
  const transfer = it.incoming("Max", 1);
  it.mustSend("Cy", ops.receive(1, transfer, { height: 1 }));
  const op = ops.receive(1, transfer, { height: 1 + CLAIM_LAG_MAX });
  expect([it.relay(op), it.relay({ ...op, channel: it.id })]).toEqual([
    "POOL_EXCEEDED",
    "STATE_PROOF_INVALID",
  ]);
});

test("H-4 H-7 a former member still receives its withdrawals", () => {
  const it = new MainFixture();
  it.mustSend("Max", it.sendOp(40));
  it.changeValidators("v1");
  it.mustSend("Cy", it.receiveOp("Max", 40));
  expect([it.free("Max"), it.pool]).toEqual([100, 0]);
  it.expectInvariants();
});

test("H-7 the supply in a channel follows deposits, withdrawals and refunds", () => {
  const it = new ChannelFixture();
  const supplies = [it.supply];
  for (const op of [() => it.sendOp(40), () => it.refundOp(1)]) {
    it.mustSend("Reg", op());
    supplies.push(it.supply);
  }
  expect(supplies).toEqual([100, 60, 100]);
});

test("H-9 L-8 a session's spending limit applies to deposits", () => {
  const it = new MainFixture();
  const key = session(it.ledger, "Mia", 2020);
  expect([it.code(key, it.sendOp(2)), it.code(key, it.sendOp(1))]).toEqual(["SPENDING_LIMIT", "ok"]);
});
