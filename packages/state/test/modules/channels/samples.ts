import { Duration, Epoch, Height } from "@touchmark/core";
import {
  SAMPLE_AMOUNT,
  SAMPLE_TIME,
  type Samples,
  sampleDigest,
  sampleId,
} from "../../wire/samples/sample.ts";

const [account, arbiter, holder] = [sampleId("acct", 1), sampleId("acct", 2), sampleId("acct", 3)];
const channel = sampleId("chan", 4);
const validator = new Uint8Array(32).fill(5);
const signature = new Uint8Array(64).fill(6);
const [epoch, height] = [Epoch.of(3), Height.of(12)];
const stateRoot = sampleDigest(9);
const certificate = {
  epoch,
  height,
  digest: sampleDigest(7),
  blockHash: sampleDigest(8),
  stateRoot,
  validatorsSince: epoch,
  nextValidatorsHash: sampleDigest(10),
  liveHash: sampleDigest(11),
  signers: [{ validator: 2, signature }],
};
const path = { filled: Uint8Array.of(0x80), siblings: sampleDigest(12) };
const proof = { kind: "present", ...path, salt: sampleDigest(13) };
const digests = { receiptsRoot: sampleDigest(14), txidsDigest: sampleDigest(15), parent: sampleDigest(16) };
const header = { height, blockHash: sampleDigest(8), time: SAMPLE_TIME, ...digests };
const head = { value: { header, peaks: [sampleDigest(17)] }, proof };
const terms = {
  name: "supply",
  genesis: sampleDigest(18),
  arbiter,
  anchorTimeout: Duration.of(300_000_000_000n),
  currencies: [{ code: "EUR", decimals: 2 }],
};
const money = { currency: "EUR", amount: SAMPLE_AMOUNT };
const deadline = SAMPLE_TIME;
const proven = { channel, seq: 7, certificate, proof };
const payouts = [{ account, ...money }];
const transfer = { channel, seq: 7, holder, ...money };
const record = {
  ...terms,
  members: [{ account, validator }],
  accounts: [account, holder],
  closeVotes: [account],
  closesAt: undefined,
  closure: { reason: "timeout", agreeBy: SAMPLE_TIME, ruleBy: SAMPLE_TIME + 1n },
  status: "CLOSED",
};

export const channelSamples: Samples = {
  operations: [
    { kind: "channel.register", registration: { ...terms, validators: [validator] } },
    { kind: "channel.join", channel, validator, proof: signature },
    { kind: "channel.anchor", channel, update: { kind: "block", certificate, head } },
    { kind: "channel.deposit", channel, ...money, deadline },
    { kind: "channel.withdraw", channel, ...money, deadline },
    { kind: "channel.payOut", account },
    {
      kind: "channel.receive",
      ...proven,
      transfer: { account, ...money, deadline, sentAt: SAMPLE_TIME - 1n },
    },
    { kind: "channel.acknowledge", ...proven },
    { kind: "channel.refund", ...proven, proof: { kind: "vacant", ...path }, head },
    { kind: "channel.close", channel, approves: true },
    { kind: "channel.requestClose", channel },
    {
      kind: "channel.reportFork",
      channel,
      certificate,
      other: { ...certificate, stateRoot: sampleDigest(19) },
    },
    { kind: "channel.confirmClosure", record, certificate, proof },
    { kind: "channel.settle", channel, payouts },
    { kind: "channel.rule", channel, payouts },
    {
      kind: "channel.claim",
      channel,
      currency: "EUR",
      certificate,
      link: {
        value: {
          id: channel,
          currencies: ["EUR"],
          members: [{ account, participant: holder, isRemoved: false }],
          isClosed: true,
        },
        proof,
      },
      inflows: { value: { amount: SAMPLE_AMOUNT, deposits: [{ account, net: -5 }] }, proof },
      balances: [{ value: { free: SAMPLE_AMOUNT, held: 1, frozen: undefined }, proof }],
    },
    {
      kind: "channel.disclose",
      channel,
      subject: { kind: "unit", id: sampleId("unit", 20) },
      value: Uint8Array.of(1, 2, 3),
      certificate,
      proof,
      file: sampleId("file", 21),
    },
  ],
  timers: [
    { kind: "channel.graceEnds", channel },
    { kind: "channel.payoutDue", channel },
  ],
  events: [
    { kind: "channel.registered", channel, name: "supply", by: account },
    { kind: "channel.joined", channel, account, validator },
    { kind: "channel.opened", channel },
    { kind: "channel.memberAdded", channel, account },
    { kind: "channel.memberRemoved", channel, account },
    { kind: "channel.anchored", channel, height, stateRoot },
    { kind: "channel.recoveryConfirmed", channel, member: account, height, count: 2, needed: 3 },
    { kind: "channel.validatorsChanged", channel, epoch, validators: [validator] },
    { kind: "channel.transferSent", ...transfer, deadline },
    { kind: "channel.transferReceived", ...transfer },
    { kind: "channel.withdrawalProven", channel, seq: 7, height },
    { kind: "channel.transferDelivered", ...transfer },
    { kind: "channel.transferRefunded", ...transfer },
    { kind: "channel.closeVoted", channel, by: account, approves: true },
    { kind: "channel.closeRequested", channel, by: account, closesAt: SAMPLE_TIME },
    { kind: "channel.closeRequestCancelled", channel },
    { kind: "channel.closed", channel, reason: "fork" },
    { kind: "channel.closureConfirmed", channel },
    { kind: "channel.payoutProposed", channel, by: account },
    { kind: "channel.claimed", channel, currency: "EUR", height },
    { kind: "channel.paidOut", channel, to: account, ...money },
    { kind: "channel.settled", channel, basis: "ruling" },
    { kind: "channel.disclosed", disclosure: sampleId("dscl", 22), channel, by: account },
  ],
};
