import { DAY, Nanos } from "@touchmark/core";
import { CHANNEL_ACCOUNTS_MAX } from "@touchmark/engine";
import { describe, expect, test } from "vitest";
import { mainAccountOf } from "../../support/channel-genesis.ts";
import { amount } from "../../support/money.ts";
import { lastEvents } from "../identity/world.ts";
import { ChannelFixture, MainFixture, UNIT, UNIT_ENTRY } from "./channel-fixture.ts";

describe("closing", () => {
  test("H-11 a withdrawn vote does not count", () => {
    const it = new MainFixture();
    it.mustSend("Mia", it.closeOp(), it.closeOp(false));
    it.mustSend("Max", it.closeOp());
    expect(it.channel.status).toBe("OPEN");
    it.mustSend("Mia", it.closeOp());
    expect(lastEvents(it.ledger)).toEqual(["channel.closeVoted", "channel.closed", "channel.settled"]);
    it.expectInvariants();
  });

  test("H-11 a former member can request closure one nanosecond after the anchor timeout, and no earlier", () => {
    const it = new MainFixture();
    it.changeValidators("v1");
    const expiry = it.anchor.time + DAY;
    expect(it.codeAt(expiry, "Max", it.requestCloseOp())).toBe("STILL_WAITING");
    expect(it.codeAt(expiry + 1n, "Max", it.requestCloseOp())).toBe("ok");
    expect(it.channel).toMatchObject({ status: "CLOSING", closesAt: expiry + 1n + 3n * DAY });
  });

  test("H-11 only a block within the anchor timeout cancels a request", () => {
    const it = new MainFixture();
    const now = it.startClosing() - DAY;
    const time = Nanos.of(now - DAY);
    expect([it.codeAt(now + 1n, "Cy", it.ops.anchor({ time })), it.channel.status]).toEqual([
      "ok",
      "CLOSING",
    ]);
    it.codeAt(now + 2n, "Cy", it.ops.anchor({ time: Nanos.of(time + 2n) }));
    it.ledger.wait(3n * DAY);
    expect(it.channel.status).toBe("OPEN");
    it.expectInvariants();
  });

  test.each([
    [0, "ok", "OPEN"],
    [1, "WRONG_STATUS", "CLOSING"],
  ])(
    "H-11 an anchor %i ns after the grace period gives %s, even if the timer is deferred",
    (delay, code, status) => {
      const it = new MainFixture({ blockTimersMax: 0 });
      const closesAt = it.startClosing();
      expect([
        it.codeAt(closesAt + BigInt(delay), "Cy", it.ops.anchor({ time: closesAt })),
        it.channel.status,
      ]).toEqual([code, status]);
    },
  );

  test("H-11 withdrawals and refunds continue during the grace period, and are refused after it like anchors and disclosures", () => {
    const it = new MainFixture();
    it.mustSend("Mia", it.sendOp(10), it.sendOp(20));
    it.startClosing();
    it.mustSend("Cy", it.refundOp(1), it.receiveOp("Max", 5));
    it.ledger.wait(3n * DAY);
    expect([it.closure.reason, it.sent(2).status, it.pool]).toEqual(["timeout", "UNRESOLVED", 15]);
    const { ops } = it;
    const proofs = [ops.anchor(), ops.acknowledge(2), ops.reportFork()];
    for (const op of [...proofs, it.receiveOp("Max", 1), it.refundOp(2), ops.disclose(UNIT, UNIT_ENTRY)])
      expect(it.code("Mia", op)).toBe("WRONG_STATUS");
    it.expectInvariants();
  });

  test("H-12 a fork closes the channel at once, and cancels the grace period", () => {
    const it = new MainFixture();
    it.mustSend("Mia", it.sendOp(10));
    it.startClosing();
    it.mustSend("Cy", it.ops.reportFork());
    it.ledger.wait(3n * DAY);
    expect(it.channel).toMatchObject({ status: "CLOSED", closure: { reason: "fork" } });
    it.expectInvariants();
  });

  test("H-12 the anchored block stands for one certificate, once there is one", () => {
    const it = new MainFixture();
    const report = { ...it.ops.reportFork(), other: undefined };
    expect(it.relay({ ...it.ops.reportFork({ height: 0 }), other: undefined })).toBe("NO_FORK");
    const anchor = it.ops.anchor();
    it.mustSend("Cy", anchor);
    expect(it.relay({ ...report, certificate: anchor.update.certificate })).toBe("NO_FORK");
    expect(it.relay(report)).toBe("ok");
  });

  test("H-12 a certificate of a minority or of a former validator set proves no fork", () => {
    const it = new MainFixture();
    const report = it.ops.reportFork();
    const { certificate: other } = it.ops.block({ signers: ["v2"] });
    expect(it.relay({ ...report, other })).toBe("CERTIFICATE_INVALID");
    it.changeValidators("v1", "v3");
    expect(it.relay(report)).toBe("CERTIFICATE_INVALID");
  });

  test("H-14 a proven closure stops the bridged currency, and pending withdrawals can still end", () => {
    const it = new ChannelFixture();
    it.mustSend("Reg", it.sendOp(10), it.sendOp(20));
    it.mustSend("Cy", it.closureOp());
    const payment = {
      kind: "pay.transfer",
      to: it.ledger.id("Cy"),
      currency: "USD",
      amount: amount(1),
    } as const;
    const codes = [payment, it.sendOp(1), it.receiveOp("Reg", 1)].map((op) => it.code("Reg", op));
    expect(codes).toEqual(["CURRENCY_PAUSED", "WRONG_STATUS", "WRONG_STATUS"]);
    it.mustSend("Cy", it.ops.acknowledge(1), it.refundOp(2));
    expect(it.free("Reg")).toBe(90);
    it.expectInvariants();
  });

  test("H-14 a closure needs the main chain's own record, and works while the currency is paused", () => {
    const it = new ChannelFixture();
    it.pause();
    const open = it.closureOp({ status: "OPEN", closure: undefined });
    expect(it.relay({ ...open, record: it.closureOp().record })).toBe("STATE_PROOF_INVALID");
    expect([it.relay(it.closureOp()), it.link.isClosed]).toEqual(["ok", true]);
  });
});

describe("payout", () => {
  const balances = (it: MainFixture) => [it.free("Mia"), it.free("Max")];

  test("H-13 the pool is paid when the members' latest proposals are equal, in any order", () => {
    const it = new MainFixture().closeFunded();
    it.mustSend("Mia", it.divideOp("channel.settle", { Mia: 10, Max: 80 }));
    it.mustSend("Mia", it.divideOp("channel.settle", { Mia: 20, Max: 70 }));
    it.mustSend("Max", it.divideOp("channel.settle", { Mia: 10, Max: 80 }));
    expect(it.channel.status).toBe("CLOSED");
    it.mustSend("Max", it.divideOp("channel.settle", { Max: 70, Mia: 20 }));
    it.ledger.wait(28n * DAY);
    expect([it.channel.status, ...balances(it)]).toEqual(["SETTLED", 60, 140]);
    it.expectInvariants();
  });

  test("H-13 a division must pay exactly the pool, once to each payee, and only to members", () => {
    const it = new MainFixture().closeFunded();
    const divide = (shares: Record<string, number>) => it.divideOp("channel.settle", shares);
    const [whole, half] = [divide({ Mia: 90 }), divide({ Mia: 45 })];
    const invalid = [
      ...[{ Mia: 89 }, { Mia: 91 }, { Cy: 90 }, { Mia: 90, Max: 0 }].map(divide),
      { ...half, payouts: [...half.payouts, ...half.payouts] },
      { ...whole, payouts: whole.payouts.flatMap((own) => [own, { ...own, currency: "CHF" }]) },
    ];
    for (const op of invalid) expect(it.code("Mia", op)).toBe("PAYOUTS_INVALID");
  });

  test.each([
    ["Arb", "agreeBy", 0, "STILL_WAITING"],
    ["Arb", "agreeBy", 1, "ok"],
    ["Arb", "ruleBy", 0, "ok"],
    ["Arb", "ruleBy", 1, "DEADLINE_PASSED"],
    ["Mia", "ruleBy", 0, "ok"],
    ["Mia", "ruleBy", 1, "DEADLINE_PASSED"],
  ] as const)(
    "H-13 a division by %s at %s + %i ns gives %s, even if the timer is deferred",
    (by, term, delay, code) => {
      const it = new MainFixture({ blockTimersMax: 0 }).closeFunded();
      expect(it.closure).toMatchObject({
        agreeBy: it.ledger.now + 14n * DAY,
        ruleBy: it.ledger.now + 28n * DAY,
      });
      const op = it.divideOp(by === "Arb" ? "channel.rule" : "channel.settle", { Max: 90 });
      expect(it.codeAt(it.closure[term] + BigInt(delay), by, op)).toBe(code);
      it.expectInvariants();
    },
  );

  test("H-13 an arbiter that has become a member cannot rule", () => {
    const it = new MainFixture();
    it.mustSend("Arb", it.joinOp("Arb", "v3"));
    it.mustSend("Mia", it.sendOp(10));
    it.changeValidators("v1", "v2", "v3");
    it.mustSend("Mia", it.ops.reportFork());
    it.ledger.wait(14n * DAY);
    expect(it.code("Arb", it.divideOp("channel.rule", { Arb: 10 }))).toBe("NOT_INDEPENDENT");
  });

  test("H-13 L-21 without a decision, positive net deposits share the pool when the arbiter's time ends", () => {
    const it = new MainFixture();
    it.mustSend("Moe", it.joinOp("Moe", "v3"));
    it.mustSend("Mia", it.sendOp(60));
    it.mustSend("Max", it.sendOp(30));
    it.changeValidators("v1", "v2", "v3");
    it.mustSend("Max", it.receiveOp("Moe", 20), it.ops.reportFork());
    it.ledger.wait(28n * DAY - 1n);
    expect(it.pool).toBe(70);
    it.ledger.wait(1n);
    // 70 in the ratio 60 to 30 is 46.67 and 23.33.
    expect([...balances(it), it.free("Moe")]).toEqual([40 + 47, 70 + 23, 20]);
    it.expectInvariants();
  });

  test.each([
    ["equals", 10, 80, [50, 150]],
    ["is less than", 60, 120, [70, 130]],
    ["exceeds", 10, 20, [70, 130]],
    ["is owed to no member by", 0, 0, [100, 100]],
  ])("H-17 a pool that %s the proven balances is paid out in full", (_, mia, max, expected) => {
    const it = new MainFixture().closeFunded();
    it.mustSend("Max", it.claimOp(mia, max));
    it.ledger.wait(28n * DAY);
    expect(balances(it)).toEqual(expected);
    it.expectInvariants();
  });

  test("H-17 a claim must prove the members, the inflows and every balance under one root", () => {
    const it = new MainFixture().closeFunded();
    const [claim, { link, inflows, balances: others }] = [it.claimOp(10, 80), it.claimOp(80, 10)];
    for (const changes of [
      { link },
      { inflows },
      { balances: others },
      { balances: claim.balances.slice(0, 1) },
    ])
      expect(it.code("Mia", { ...claim, ...changes })).toBe("STATE_PROOF_INVALID");
  });

  test("H-17 a validator set change after the closure prevents neither a claim nor an agreement", () => {
    const it = new MainFixture().closeFunded();
    it.changeValidators("v3");
    it.mustSend("Max", it.claimOp(10, 80), it.divideOp("channel.settle", { Max: 90 }));
    expect(it.channel.status).toBe("CLOSED");
    it.mustSend("Mia", it.divideOp("channel.settle", { Max: 90 }));
    expect(it.channel.status).toBe("SETTLED");
    it.expectInvariants();
  });

  test("H-17 a replaced validator set can certify a claim only up to its last height, and only until the next change", () => {
    const it = new MainFixture().closeFunded();
    const last = it.claimOp(10, 80, { height: 7 });
    const forged = it.claimOp(10, 80, { height: 8 });

    it.mustSend("Mia", it.ops.follow(it.ops.change(["v3"], { height: 7 })));
    expect(it.code("Mia", forged)).toBe("CERTIFICATE_INVALID");
    expect(it.code("Max", last)).toBe("ok");

    it.mustSend("Mia", it.ops.follow(it.ops.change(["v4"], { height: 12 })));
    expect(it.code("Max", last)).toBe("CERTIFICATE_INVALID");
  });

  test("H-17 after a fork, claims and validator set changes are refused", () => {
    const it = new MainFixture();
    it.mustSend("Mia", it.sendOp(60), it.ops.reportFork());
    for (const op of [it.claimOp(0, 90), it.ops.follow(it.ops.change(["v1"]))])
      expect(it.code("Max", op)).toBe("WRONG_STATUS");
  });

  test("H-17 a claim with the most members fits in a transaction and in a default quota", () => {
    const it = new MainFixture().closeFunded();
    const rows = Array.from({ length: CHANNEL_ACCOUNTS_MAX }, (_, i) => ({
      account: mainAccountOf(`member ${i}`),
      balance: 1,
      net: 1,
    }));
    expect(it.code("Mia", it.ops.claim("EUR", rows))).toBe("ok");
  });

  test("H-13 the community fund receives the share of a former member that has closed its account", () => {
    const it = new MainFixture();
    it.mustSend("Max", it.sendOp(100), it.ops.acknowledge(1));
    it.changeValidators("v1");
    it.mustSend("Max", { kind: "participant.close" });
    expect(it.relay(it.receiveOp("Max", 1))).toBe("CLOSED");
    it.mustSend("Mia", it.closeOp());
    it.ledger.wait(28n * DAY);
    expect(it.free("Fund")).toBe(100);
    it.expectInvariants();
  });
});
