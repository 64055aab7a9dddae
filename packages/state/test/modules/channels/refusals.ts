import { DAY, HOUR, toId } from "@touchmark/core";
import { balances } from "@touchmark/engine";
import { open } from "@touchmark/engine/testing";
import type { Op } from "../../../src/ledger/ledger.ts";
import { type Case, casesOf, dropRoles, mergeLegalEntities, unverify } from "../../refusals/cases.ts";
import { memberAdditionOf } from "../../support/channel-genesis.ts";
import type { ForeignBlock } from "../../support/foreign-chain.ts";
import { amount } from "../../support/money.ts";
import { digestOf, keyOf } from "../../support/parties.ts";
import { later } from "../identity/world.ts";
import { ChannelFixture, type LinkFixture, MainFixture, UNIT, UNIT_ENTRY } from "./channel-fixture.ts";
import { channelSamples } from "./samples.ts";

const NO_CHANNEL = toId("chan", new Uint8Array(20));

/** The refusals of an operation that proves an entry. `build` passes the changes to the proven block. */
function proofRefusals<World extends LinkFixture>(
  build: (it: World, changes: Partial<ForeignBlock>) => Extract<Op, { certificate: unknown; proof: unknown }>,
) {
  return {
    CERTIFICATE_INVALID: (it: World) => it.code(it.member, build(it, { signers: ["v1"] })),
    STATE_PROOF_INVALID: (it: World) => {
      const { certificate } = it.ops.block({ height: 99 });
      it.code(it.member, { ...build(it, {}), certificate });
    },
  };
}

function freeze({ ledger, member, currency }: LinkFixture): void {
  const balance = { free: amount(100), held: amount(0), frozen: digestOf("order") };
  ledger.plant(balances, { account: ledger.id(member), currency }, balance);
}

const SENDING = {
  ok: (it: LinkFixture) => it.code(it.member, it.sendOp(10)),
  NOT_FOUND: (it: LinkFixture) => it.code(it.member, { ...it.sendOp(10), channel: NO_CHANNEL }),
  NOT_A_MEMBER: (it: LinkFixture) => it.code("Cy", it.sendOp(10)),
  NOT_BRIDGED: (it: LinkFixture) => it.code(it.member, { ...it.sendOp(10), currency: "CHF" }),
  AMOUNT_ZERO: (it: LinkFixture) => it.code(it.member, it.sendOp(0)),
  INSUFFICIENT_FUNDS: (it: LinkFixture) => it.code(it.member, it.sendOp(101)),
  CURRENCY_PAUSED: (it: LinkFixture) => [it.pause(), it.code(it.member, it.sendOp(10))],
  FROZEN: (it: LinkFixture) => [freeze(it), it.code(it.member, it.sendOp(10))],
  DEADLINE_PASSED: (it: LinkFixture) => it.code(it.member, it.sendOp(10, it.ledger.now)),
  DEADLINE_OUT_OF_BOUNDS: (it: LinkFixture) => it.code(it.member, it.sendOp(10, later(it.ledger, 8n * DAY))),
  TOO_MANY_OPEN: (it: LinkFixture) => it.code(it.member, ...Array.from({ length: 9 }, () => it.sendOp(1))),
};

/** Mia deposits 10 first, as transfer 1. */
function afterDeposit<Result>(then: (it: MainFixture) => Result) {
  return (it: MainFixture): Result => {
    it.mustSend("Mia", it.sendOp(10));
    return then(it);
  };
}

/** Closes the channel and waits until the arbiter may rule. */
function atRuling(then: (it: MainFixture) => unknown) {
  return (it: MainFixture) => [it.closeFunded().ledger.wait(14n * DAY), then(it)];
}

const rule = (it: MainFixture, by = "Arb", share = 90) =>
  it.code(by, it.divideOp("channel.rule", { Mia: share }));
const settle = (it: MainFixture, by = "Mia", share = 90) =>
  it.code(by, it.divideOp("channel.settle", { Mia: share }));

const ON_MAIN = casesOf((options) => new MainFixture(options), {
  "channel.register": {
    ok: () => undefined,
    DUPLICATE: (it) => it.code("Max", it.registerOp()),
    CHANNEL_TERMS_INVALID: (it) => it.code("Mia", it.registerOp({ arbiter: it.account("Cy") })),
    NOT_FOUND: (it) => it.code("Mia", it.registerOp({ currencies: [{ code: "CHF", decimals: 2 }] })),
    NOT_VERIFIED: (it) => [unverify(it.ledger, "Cy"), it.code("Cy", it.registerOp({ name: "other" }))],
  },
  "channel.join": {
    ok: (it) => it.code("Moe", it.joinOp("Moe", "v3")),
    DUPLICATE: (it) => it.code("Moe", it.joinOp("Moe", "v2")),
    POSSESSION_UNPROVEN: (it) => it.code("Cy", it.joinOp("Moe", "v3")),
    WRONG_STATUS: (it) => it.closeFunded().code("Moe", it.joinOp("Moe", "v3")),
  },
  "channel.anchor": {
    ok: (it) => it.relay(it.ops.anchor()),
    ANCHOR_NOT_NEW: (it) => it.code("Cy", it.ops.anchor(), it.ops.anchor()),
    CERTIFICATE_INVALID: (it) => it.relay(it.ops.anchor({ signers: ["v1"] })),
    STATE_PROOF_INVALID: (it) => {
      const [op, { head }] = [it.ops.anchor(), it.ops.block({ height: 2 })];
      it.relay({ ...op, update: { ...op.update, head } });
    },
    WRONG_STATUS: (it) => it.closeFunded().relay(it.ops.anchor()),
  },
  "channel.deposit": {
    ...SENDING,
    WRONG_STATUS: (it) => [it.startClosing(), SENDING.ok(it)],
    CHANNEL_BLOCKS_NEEDED: (it) => it.code("Mia", it.ops.follow(it.ops.change(["v1"])), it.sendOp(10)),
  },
  "channel.receive": {
    ok: afterDeposit((it) => it.relay(it.receiveOp("Max", 10))),
    ...proofRefusals((it: MainFixture, changes) => it.ops.receive(1, it.incoming("Mia", 1), changes)),
    POOL_EXCEEDED: afterDeposit((it) => it.relay(it.receiveOp("Max", 11))),
    CHANNEL_BLOCKS_NEEDED: afterDeposit((it) => {
      const proof = it.ops.receive(1, it.incoming("Max", 10));
      return it.code("Cy", proof, proof);
    }),
    NOT_A_MEMBER: afterDeposit((it) => it.relay(it.receiveOp("Cy", 1))),
    NOT_BRIDGED: (it) => it.relay(it.receiveOp("Mia", 1, { currency: "CHF" })),
    CURRENCY_PAUSED: afterDeposit((it) => [it.pause(), it.relay(it.receiveOp("Mia", 1))]),
    FROZEN: afterDeposit((it) => [it.freeze("Max"), it.relay(it.receiveOp("Max", 1))]),
    DEADLINE_PASSED: afterDeposit((it) => it.relay(it.receiveOp("Mia", 1, { deadline: it.ledger.now }))),
  },
  "channel.acknowledge": {
    ok: afterDeposit((it) => it.relay(it.ops.acknowledge(1))),
    ...proofRefusals((it: MainFixture, changes) => afterDeposit(() => it.ops.acknowledge(1, changes))(it)),
    NOT_FOUND: (it) => it.relay(it.ops.acknowledge(1)),
    WRONG_STATUS: afterDeposit((it) => it.code("Cy", it.refundOp(1), it.ops.acknowledge(1))),
  },
  "channel.refund": {
    ok: afterDeposit((it) => it.relay(it.refundOp(1))),
    ...proofRefusals((it: MainFixture, changes) => afterDeposit(() => it.ops.refund(1, changes))(it)),
    STILL_WAITING: afterDeposit((it) => it.relay(it.ops.refund(1))),
    POOL_EXCEEDED: afterDeposit((it) => it.code("Cy", it.receiveOp("Max", 1), it.refundOp(1))),
    WRONG_STATUS: afterDeposit((it) => it.code("Cy", it.ops.acknowledge(1), it.refundOp(1))),
  },
  "channel.close": {
    ok: (it) => it.code("Mia", it.closeOp()),
    NOT_A_MEMBER: (it) => it.code("Cy", it.closeOp()),
    DUPLICATE: (it) => it.code("Mia", it.closeOp(false)),
  },
  "channel.requestClose": {
    ok: (it) => it.startClosing(),
    NOT_A_MEMBER: (it) => it.code("Cy", it.requestCloseOp()),
    STILL_WAITING: (it) => it.code("Mia", it.requestCloseOp()),
    WRONG_STATUS: (it) => [it.startClosing(), it.code("Max", it.requestCloseOp())],
  },
  "channel.reportFork": {
    ok: (it) => it.relay(it.ops.reportFork()),
    NO_FORK: (it) => it.relay(it.ops.reportFork({ height: 2 })),
    CERTIFICATE_INVALID: (it) => it.relay(it.ops.reportFork({ signers: ["v1"] })),
  },
  "channel.settle": {
    ok: (it) => settle(it.closeFunded()),
    WRONG_STATUS: (it) => settle(it),
    NOT_A_MEMBER: (it) => settle(it.closeFunded(), "Cy"),
    PAYOUTS_INVALID: (it) => settle(it.closeFunded(), "Mia", 91),
  },
  "channel.rule": {
    ok: atRuling(rule),
    STILL_WAITING: (it) => rule(it.closeFunded()),
    NOT_YOURS: atRuling((it) => rule(it, "Backup")),
    ROLE_MISSING: atRuling((it) => [dropRoles(it.ledger, "Arb"), rule(it)]),
    PAYOUTS_INVALID: atRuling((it) => rule(it, "Arb", 89)),
  },
  "channel.claim": {
    ok: (it) => it.closeFunded().code("Mia", it.claimOp(10, 80)),
    WRONG_STATUS: (it) => it.code("Mia", it.claimOp(10, 80)),
    NOT_A_MEMBER: (it) => it.closeFunded().code("Cy", it.claimOp(10, 80)),
    ANCHOR_NOT_NEW: (it) => [
      it.relay(it.ops.anchor({ height: 9 })),
      it.closeFunded().code("Mia", it.claimOp(10, 80, { height: 4 })),
    ],
    CERTIFICATE_INVALID: (it) => it.closeFunded().code("Mia", it.claimOp(10, 80, { signers: ["v1"] })),
    STATE_PROOF_INVALID: (it) =>
      it.closeFunded().code("Mia", { ...it.claimOp(10, 80), certificate: it.ops.block().certificate }),
  },
  "channel.disclose": {
    ok: (it) => it.code("Mia", it.ops.disclose(UNIT, UNIT_ENTRY)),
    ...proofRefusals((it: MainFixture, changes) => it.ops.disclose(UNIT, UNIT_ENTRY, changes)),
    NOT_A_MEMBER: (it) => it.code("Cy", it.ops.disclose(UNIT, UNIT_ENTRY)),
    NOT_FOUND: (it) => it.code("Mia", { ...it.ops.disclose(UNIT, UNIT_ENTRY), file: toId("file", UNIT.id) }),
  },
  "channel.graceEnds": { ok: (it) => [it.startClosing(), it.ledger.wait(3n * DAY)] },
  "channel.payoutDue": { ok: (it) => it.closeFunded().ledger.wait(28n * DAY) },
  "proposal.open": { CHANNEL_ONLY: (it) => open(it.ledger, "Reg", memberAdditionOf("Nova")) },
});

const WHILE_PROPOSED = casesOf((options) => new MainFixture({ ...options, isOpen: false }), {
  "channel.join": {
    NOT_INDEPENDENT: (it) => [
      mergeLegalEntities(it.ledger, "Max", "Arb"),
      it.code("Max", it.joinOp("Max", "v2")),
    ],
  },
  "channel.deposit": { WRONG_STATUS: SENDING.ok },
});

const IN_CHANNEL = casesOf((options) => new ChannelFixture(options), {
  "channel.withdraw": { ...SENDING, WRONG_STATUS: (it) => [it.relay(it.closureOp()), SENDING.ok(it)] },
  "channel.anchor": {
    NOT_A_MEMBER: (it) => it.relay(it.ops.follow(it.ops.recovery(["v5"], { height: 50 }))),
    RECOVERY_CONFLICT: (it) => it.code("Reg", it.ops.follow(it.ops.recovery(["v5"], { height: 1 }))),
  },
  "channel.payOut": {
    ok: (it) => [it.remove("Cert2"), it.pay("Reg", "Cert2", 5), it.relay(it.payOutOp("Cert2"))],
    NOT_A_MEMBER: (it) => it.relay(it.payOutOp("Cy")),
    WRONG_STATUS: (it) => it.relay(it.payOutOp("Reg")),
  },
  "channel.confirmClosure": {
    ok: (it) => it.relay(it.closureOp()),
    ...proofRefusals((it: ChannelFixture, changes) => it.closureOp({}, changes)),
    DUPLICATE: (it) => it.code("Cy", it.closureOp(), it.closureOp()),
    WRONG_STATUS: (it) =>
      it.relay(it.closureOp({ status: "CLOSING", closesAt: later(it.ledger, HOUR), closure: undefined })),
  },
  "currency.mint": {
    BRIDGED_CURRENCY: (it) =>
      it.code("Iss", { kind: "currency.mint", currency: "USD", to: it.ledger.id("Iss"), amount: amount(1) }),
  },
  "pay.redeem": {
    BRIDGED_CURRENCY: (it) =>
      it.code("Reg", {
        kind: "pay.redeem",
        currency: "USD",
        amount: amount(1),
        payout: digestOf("bank account"),
      }),
  },
  "proposal.open": {
    MAIN_CHAIN_ONLY: (it) => {
      const { request, proof, validatorProof } = memberAdditionOf("Nova");
      const { key, legalDigest, country, validatorKey } = request;
      open(it.ledger, "Reg", {
        kind: "operator.add",
        operator: { key, legalDigest, name: "Nova", country, validatorKey },
        proof,
        validatorProof,
      });
    },
    NOT_A_MEMBER: (it) => open(it.ledger, "Reg", { kind: "member.remove", participant: it.ledger.id("Cy") }),
    DUPLICATE: (it) => open(it.ledger, "Reg", memberAdditionOf("Nova", { account: it.account("Cert") })),
    POSSESSION_UNPROVEN: (it) =>
      open(it.ledger, "Reg", memberAdditionOf("Nova", { validatorKey: keyOf("v5") })),
    KEY_USED: (it) => open(it.ledger, "Reg", memberAdditionOf("Mia")),
    ALREADY_VALIDATOR: (it) =>
      open(it.ledger, "Reg", memberAdditionOf("Nova", { legalDigest: digestOf("register entry of Cert") })),
    KEY_MISMATCH: (it) => {
      it.remove("Cert2");
      open(it.ledger, "Reg", memberAdditionOf("Nova", { account: it.account("Cert2") }));
    },
  },
});

/** Sends the wire sample of each operation, because the chain is checked before any field. */
function onWrongChain(code: "MAIN_CHAIN_ONLY" | "CHANNEL_ONLY", verbs: readonly string[]) {
  const samples = channelSamples.operations.filter((op) => verbs.some((it) => op.kind === `channel.${it}`));
  return Object.fromEntries(
    samples.map((op) => [
      op.kind,
      { [code]: (it: LinkFixture) => it.ledger.sendAny({ by: it.member, ops: [op] }) },
    ]),
  );
}

const MAIN_CHAIN_VERBS = [
  "register",
  "join",
  "deposit",
  "close",
  "requestClose",
  "reportFork",
  "settle",
  "rule",
  "claim",
  "disclose",
];

export const CHANNELS: readonly Case[] = [
  ...ON_MAIN,
  ...WHILE_PROPOSED,
  ...IN_CHANNEL,
  ...casesOf<LinkFixture>(
    (options) => new ChannelFixture(options),
    onWrongChain("MAIN_CHAIN_ONLY", MAIN_CHAIN_VERBS),
  ),
  ...casesOf<LinkFixture>(
    (options) => new MainFixture(options),
    onWrongChain("CHANNEL_ONLY", ["withdraw", "payOut", "confirmClosure"]),
  ),
];
