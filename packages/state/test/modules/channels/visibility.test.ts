import { Height, must } from "@touchmark/core";
import { allows, channelAnchors, channelLink, type Keyspace, type Member } from "@touchmark/engine";
import { expect, test } from "vitest";
import { registry } from "../../../src/ledger/ledger.ts";
import {
  channelInflows,
  channelOutboxes,
  channelPools,
  channelsManifest,
  paidWithdrawals,
  payoutProposals,
  provenWithdrawals,
  receivedTransfers,
  sentTransfers,
} from "../../../src/modules/channels/records.ts";
import { amount } from "../../support/money.ts";
import { ChannelFixture, type LinkFixture, MainFixture } from "./channel-fixture.ts";

const NAMES = ["Mia", "Max", "Moe", "Arb", "Backup", "Reg", "Cert2", "Cy"];

function readers({ ledger }: LinkFixture, mayRead: (member: Member) => boolean): readonly string[] {
  return NAMES.filter((name) => mayRead({ id: ledger.id(name), state: ledger.view, now: ledger.now }));
}

/** The readers of each record and event that shows the channel's money. */
function moneyReaders(it: LinkFixture): ReadonlySet<string> {
  const [channel, account] = [it.id, it.account(it.member)];
  const ofEntry = <K, V>({ visibility }: Keyspace<K, V>, key: K, value: V) =>
    readers(it, (member) => allows(visibility, member, { key, value }));
  const ofEvents = it.ledger.blocks
    .flatMap((block) => block.receipts.flatMap((receipt) => receipt.events))
    .filter(({ kind }) => /^channel\.(?:transfer|paidOut|payout|claimed)/.test(kind))
    .map((event) => {
      const { visibility } = must(
        registry.events.find(({ name }) => name === event.kind),
        event.kind,
      );
      return readers(it, (member) => allows(visibility, member, event));
    });
  const ofEntries = [
    ofEntry(channelPools, { channel, currency: it.currency }, { amount: amount(0), deposits: [] }),
    ofEntry(channelInflows, { channel, currency: it.currency }, { amount: amount(0), deposits: [] }),
    ofEntry(payoutProposals, { channel, account }, []),
    ofEntry(sentTransfers, { channel, seq: 1 }, it.sent(1)),
    ofEntry(provenWithdrawals, { channel, epoch: it.anchor.epoch, seq: 1 }, Height.of(1)),
    ofEntry(paidWithdrawals, { channel, seq: 1 }, it.sent(1)),
    ofEntry(receivedTransfers, { channel, seq: 1 }, true),
    ofEntry(channelOutboxes, channel, { sent: 0, pending: [] }),
  ];
  expect(ofEvents.length).toBeGreaterThan(2);
  return new Set([...ofEntries, ...ofEvents].map((names) => names.join(" ")));
}

test("H-7 L-37 on the main chain, only current and former members and the arbiter see a channel's money", () => {
  const it = new MainFixture();
  // A claim on a key outside the validator set, which any participant can make, gives no access.
  it.mustSend("Moe", it.joinOp("Moe", "v3"));
  it.mustSend("Max", it.sendOp(30), it.sendOp(5), it.ops.acknowledge(1), it.receiveOp("Mia", 10));
  it.mustSend("Cy", it.refundOp(2));
  it.changeValidators("v1");
  it.mustSend("Mia", it.closeOp(), it.claimOp(1, 2), it.divideOp("channel.settle", { Max: 20 }));
  expect(moneyReaders(it)).toEqual(new Set(["Mia Max Arb"]));
});

test("H-7 L-37 in a channel, participants that are not members do not see its transfers", () => {
  const it = new ChannelFixture();
  it.mustSend("Reg", it.sendOp(30), it.ops.acknowledge(1));
  expect(moneyReaders(it)).toEqual(new Set(["Reg Cert2"]));
});

test("H-3 H-15 L-37 the records that a verifier of a disclosure needs are public", () => {
  const keyspaces = [...channelsManifest.keyspaces, channelAnchors, channelLink];
  const names = keyspaces.filter((it) => it.visibility === "public").map((it) => it.name);
  expect(names).toEqual([
    "channels",
    "channelValidators",
    "disclosures",
    "disclosedFiles",
    "channelAnchors",
    "channelLink",
  ]);
});
