import { DAY, Epoch, Height, Nanos, Seq, toTxid, View } from "@touchmark/core";
import type { Named } from "@touchmark/engine";
import { SAMPLE_AMOUNT, SAMPLE_TIME, type Samples, sampleDigest, sampleId } from "./sample.ts";

const proposal = sampleId("prop", 5);
const participant = sampleId("acct", 1);
const other = sampleId("acct", 2);
const key = new Uint8Array(32).fill(6);
const newKey = new Uint8Array(32).fill(7);
const signature = new Uint8Array(64).fill(8);
const until = SAMPLE_TIME;
const digest = sampleDigest(9);
const validator = { key, participant };
const batch = {
  epoch: Epoch.of(3),
  lane: key,
  seq: Seq.of(7),
  prev: digest,
  head: SAMPLE_TIME,
  sightings: [{ txid: toTxid(sampleDigest(4)), timestamp: SAMPLE_TIME }],
  signature,
};
const side = { digest, signature };
const votes = {
  key,
  phase: "prepare",
  epoch: Epoch.of(3),
  view: View.of(1),
  height: Height.of(12),
  first: side,
  second: side,
};

/** One sample per proposal action. The governance golden test pins their bytes. */
export const ACTION_SAMPLES: readonly Named[] = [
  { kind: "validator.add", participant, key, proof: signature },
  { kind: "validator.remove", participant },
  { kind: "params.set", parameter: 7, value: { kind: "number", value: 500 } },
  { kind: "role.grant", participant, role: "certifier", until },
  { kind: "role.withdraw", participant, role: "issuer" },
  { kind: "currency.license", currency: "EUR", issuer: participant, attestor: other, decimals: 2 },
  { kind: "currency.pause", currency: "EUR" },
  { kind: "currency.resume", currency: "EUR" },
  { kind: "participant.suspend", participant },
  { kind: "participant.reinstate", participant },
  { kind: "recovery.stop", participant },
  { kind: "version.activate", version: 2, time: Nanos.max, waivesDelay: false },
  {
    kind: "module.activate",
    module: { name: "notes", version: "1.0.1", digest },
    time: Nanos.max,
    waivesDelay: true,
  },
  { kind: "upgrade.cancel" },
  { kind: "kind.withdraw", operation: 520 },
  { kind: "kind.restore", operation: 520 },
  { kind: "fund.spend", currency: "EUR", to: participant, amount: SAMPLE_AMOUNT, digest },
  { kind: "fundBps", bps: 200 },
  { kind: "arbiter.add", participant },
  { kind: "arbiter.remove", participant },
  { kind: "recall.withdraw", recall: sampleId("rcll", 1) },
  { kind: "recall.withdrawAll", participant: sampleId("acct", 1) },
  { kind: "redemption.release", hold: sampleId("hold", 7) },
  { kind: "timer.retry" },
  { kind: "timer.refund", parked: 3 },
  { kind: "timer.pause", duration: DAY },
  { kind: "domain.enable", domain: "shop" },
  {
    kind: "member.add",
    request: {
      account: other,
      key,
      legalDigest: digest,
      name: "Bolt",
      country: "DE",
      roles: ["maker"],
      validatorKey: newKey,
      encryptionKey: new Uint8Array(32).fill(9),
    },
    proof: signature,
    validatorProof: new Uint8Array(64).fill(10),
  },
  { kind: "member.remove", participant },
  {
    kind: "operator.add",
    operator: { key, legalDigest: digest, name: "Bolt", country: "DE", validatorKey: newKey },
    proof: signature,
    validatorProof: new Uint8Array(64).fill(10),
  },
  { kind: "follower.add", participant, key },
  { kind: "follower.remove", key },
  {
    kind: "limits.set",
    participant,
    dailyBudgetMiB: 2_048,
    stateQuotaMiB: 8_192,
    quotaOps: 200_000,
    openObjectsMax: 100_000,
  },
];

export const PROOF_SAMPLES: readonly Named[] = [
  { kind: "batches", first: batch, second: { ...batch, prev: sampleDigest(10) } },
  { kind: "batch", batch },
  { kind: "votes", votes },
];

const action = { kind: "fundBps", bps: 200 };

export const governanceSamples: Samples = {
  operations: [
    { kind: "proposal.open", action, closesAt: until },
    { kind: "proposal.vote", proposal, approves: true },
    { kind: "proposal.memberVote", proposal, approves: false },
    { kind: "validator.ready", key },
    { kind: "validator.rotate", key, newKey, proof: signature },
    { kind: "validator.setRecoveryKey", recoveryKey: newKey, endorsement: signature },
    { kind: "validator.setNextSecret", digest },
    { kind: "validator.setUpgradeReady", upgrade: { kind: "ledger", version: 2 }, isReady: true },
    { kind: "evidence.deposit", batch },
    { kind: "evidence.submit", proof: { kind: "votes", votes } },
  ],
  timers: [
    { kind: "proposal.closes", proposal },
    { kind: "proposal.executes", proposal },
    { kind: "validator.joiningEnds", key },
    { kind: "evidence.depositEnds", lane: key, by: participant },
  ],
  events: [
    { kind: "proposal.opened", proposal, action, proposer: participant, closesAt: until },
    { kind: "proposal.voted", proposal, by: participant, approves: true },
    { kind: "proposal.memberVoted", proposal, by: participant, approves: false },
    { kind: "proposal.passed", proposal, executesAt: until },
    { kind: "proposal.rejected", proposal },
    { kind: "proposal.vetoed", proposal },
    { kind: "proposal.reopened", proposal, closesAt: Nanos.max },
    { kind: "proposal.executed", proposal },
    { kind: "proposal.failed", proposal, code: "NOT_ENOUGH_VOTES" },
    { kind: "validator.admitted", ...validator, replaces: newKey },
    { kind: "validator.ready", ...validator },
    { kind: "validator.leaving", ...validator },
    { kind: "validator.dropped", ...validator },
    { kind: "validator.recoveryKeySet", ...validator, recoveryKey: newKey },
    { kind: "validator.nextSecretSet", ...validator, digest },
    { kind: "validator.suspended", ...validator, offence: "doubleVote", height: Height.of(12) },
    { kind: "parameter.set", parameter: 7, value: { kind: "number", value: 500 } },
    { kind: "upgrade.scheduled", upgrade: { kind: "ledger", version: 2 }, startsAt: Nanos.max },
    { kind: "upgrade.cancelled", upgrade: { kind: "ledger", version: 2 } },
    { kind: "validator.upgradeReadySet", ...validator, isReady: true },
    { kind: "kind.withdrawn", operation: 520 },
    { kind: "kind.restored", operation: 520 },
    { kind: "fund.spent", currency: "EUR", amount: SAMPLE_AMOUNT, to: participant, digest },
    { kind: "arbiter.added", participant },
    { kind: "arbiter.removed", participant },
    { kind: "follower.added", key, participant },
    { kind: "follower.removed", key, participant },
    {
      kind: "limits.set",
      participant,
      dailyBudgetMiB: 2_048,
      stateQuotaMiB: 8_192,
      quotaOps: 200_000,
      openObjectsMax: 100_000,
    },
    { kind: "evidence.deposited", lane: key, by: participant, epoch: Epoch.of(3), until },
    { kind: "member.added", account: other, participant },
    { kind: "member.removed", account: other, participant },
  ],
};
