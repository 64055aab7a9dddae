import { DAY } from "@touchmark/core";
import { arbiterRoster, CHANNEL_ACCOUNTS_MAX, channelLink, SINGLETON_KEY } from "@touchmark/engine";
import {
  accountOf,
  currentSet,
  enact,
  open,
  plantAccount,
  READY_AFTER,
  ready,
  recordOf,
  validatorKey,
} from "@touchmark/engine/testing";
import { expect, test } from "vitest";
import { mainAccountOf, memberAdditionOf } from "../../support/channel-genesis.ts";
import { codeOf } from "../../support/ledger.ts";
import { amount } from "../../support/money.ts";
import { keyOf } from "../../support/parties.ts";
import { later } from "../identity/world.ts";
import { ChannelFixture } from "./channel-fixture.ts";

const statusOf = (it: ChannelFixture, name: string) => accountOf(it.ledger.view, it.ledger.id(name)).status;

function nextEpoch({ ledger }: ChannelFixture): void {
  ledger.newEpoch();
  ledger.wait(1n);
}

test("H-4 a quorum adds a member, which validates, votes and receives deposits without a validator's role", () => {
  const it = new ChannelFixture();
  const addition = memberAdditionOf("Nova", { roles: ["maker", "arbiter"] });
  expect(it.relay(it.receiveOp("Nova", 5))).toBe("NOT_A_MEMBER");
  expect(enact(it.ledger, addition, ["Reg", "Reg2", "Cert"])).toBe("EXECUTED");
  it.mustSend("Cy", it.receiveOp("Nova", 5));
  expect([statusOf(it, "Nova"), it.free("Nova")]).toEqual(["VERIFIED", 5]);
  expect(it.ledger.view.get(arbiterRoster, SINGLETON_KEY)).toContainEqual(it.ledger.id("Nova"));
  it.ledger.wait(READY_AFTER);
  expect(codeOf(ready(it.ledger, "Nova", "validator of Nova"))).toBe("ok");
  nextEpoch(it);
  expect(currentSet(it.ledger)).toContainEqual(validatorKey("Nova"));
  expect(codeOf(open(it.ledger, "Nova", { kind: "currency.pause", currency: "USD" }))).toBe("ok");
  it.expectInvariants();
});

test("H-4 both keys sign the whole request, so the proposer cannot change the payout account", () => {
  const it = new ChannelFixture();
  const addition = memberAdditionOf("Nova");
  const forged = [
    { ...addition, request: { ...addition.request, account: mainAccountOf("Cy") } },
    { ...addition, proof: addition.validatorProof },
    { ...addition, validatorProof: addition.proof },
  ];
  for (const action of forged) expect(codeOf(open(it.ledger, "Reg", action))).toBe("POSSESSION_UNPROVEN");
});

test("H-4 a request with one key for both purposes, a repeated role or a bad encryption key is refused", () => {
  const { ledger } = new ChannelFixture();
  const requests = [
    memberAdditionOf("Nova", {}, "Nova"),
    memberAdditionOf("Nova", { roles: ["maker", "maker"] }),
    memberAdditionOf("Nova", { encryptionKey: new Uint8Array(32) }),
  ];
  expect(requests.map((it) => codeOf(open(ledger, "Reg", it)))).toEqual([
    "KEY_USED",
    "DUPLICATE",
    "KEY_INVALID",
  ]);
});

test("H-3 H-4 a channel refuses its 65th member", () => {
  const it = new ChannelFixture();
  const former = Array.from({ length: CHANNEL_ACCOUNTS_MAX - 4 }, (_, i) => mainAccountOf(`former ${i}`));
  const members = former.map((account) => ({ account, participant: account, isRemoved: true }));
  it.ledger.plant(channelLink, SINGLETON_KEY, { ...it.link, members: [...it.link.members, ...members] });
  expect(codeOf(open(it.ledger, "Reg", memberAdditionOf("Nova")))).toBe("TOO_MANY_OPEN");
});

test("H-4 removal ends the validator, suspends the member and withdraws its free money, then its later income", () => {
  const it = new ChannelFixture();
  const parties = { releaser: it.ledger.id("Cy"), payee: it.ledger.id("Cy") };
  it.mustSend("Reg", {
    kind: "pay.hold",
    currency: "USD",
    amount: amount(30),
    ...parties,
    until: later(it.ledger, DAY),
  });
  it.remove("Reg");
  expect([statusOf(it, "Reg"), recordOf(it.ledger, validatorKey("Reg"))?.status]).toEqual([
    "SUSPENDED",
    "LEAVING",
  ]);
  expect(it.sent(1)).toMatchObject({ account: it.account("Reg"), amount: 70, status: "PENDING" });
  expect([it.relay(it.receiveOp("Reg", 1)), it.relay(it.payOutOp("Reg"))]).toEqual([
    "NOT_A_MEMBER",
    "WRONG_STATUS",
  ]);
  it.ledger.wait(DAY);
  it.mustSend("Cy", it.payOutOp("Reg"));
  expect([it.sent(2).amount, it.supply]).toEqual([30, 0]);
  it.expectInvariants();
});

test("H-4 H-9 money that cannot move does not block a removal", () => {
  const it = new ChannelFixture();
  it.mustSend("Reg", ...Array.from({ length: 8 }, () => it.sendOp(1)));
  it.remove("Reg");
  expect(it.free("Reg")).toBe(92);
  it.mustSend("Cy", it.ops.acknowledge(1), it.payOutOp("Reg"));
  expect(it.sent(9).amount).toBe(92);
  it.expectInvariants();
});

test("H-4 a registrar can neither lift a removal nor let an earlier suspension end it", () => {
  const it = new ChannelFixture();
  const participant = it.ledger.id("Cert2");
  plantAccount(it.ledger, participant, { registrar: it.ledger.id("Reg") });
  it.mustSend("Reg", { kind: "participant.suspend", participant });
  it.remove("Cert2");
  expect(it.code("Reg", { kind: "participant.reinstate", participant })).toBe("WRONG_STATUS");
  it.ledger.wait(60n * DAY);
  expect(statusOf(it, "Cert2")).toBe("SUSPENDED");
});

test("H-4 a member whose validator was already removed can still be removed", () => {
  const it = new ChannelFixture();
  expect(enact(it.ledger, { kind: "validator.remove", participant: it.ledger.id("Cert2") })).toBe("EXECUTED");
  nextEpoch(it);
  it.remove("Cert2");
});

test("H-4 a returning member gets its participant back, with a new validator key", () => {
  const it = new ChannelFixture();
  const participant = it.ledger.id("Cert2");
  it.remove("Cert2");
  nextEpoch(it);
  expect(codeOf(open(it.ledger, "Reg", memberAdditionOf("Cert2")))).toBe("KEY_USED");
  expect(enact(it.ledger, memberAdditionOf("Cert2", {}, "second validator"))).toBe("EXECUTED");
  expect(it.link.members).toContainEqual({ account: it.account("Cert2"), participant, isRemoved: false });
  expect([statusOf(it, "Cert2"), it.link.members.length]).toEqual(["VERIFIED", 4]);
  expect(recordOf(it.ledger, keyOf("second validator"))).toMatchObject({ participant });
  it.expectInvariants();
});
