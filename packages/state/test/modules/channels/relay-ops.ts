/** Builds the operations that carry proofs about the other chain, signed by its anchored validator set. */
import { Amount, DAY, type Id, must, type Nanos } from "@touchmark/core";
import {
  balances,
  channelAnchors,
  channelLink,
  SINGLETON_KEY,
  type StateView,
  storeKey,
} from "@touchmark/engine";
import { disclosedKey } from "../../../src/modules/channels/disclosure-keys.ts";
import {
  type Channel,
  channelInflows,
  channels,
  type DisclosureSubject,
  receivedTransfers,
  type SentTransfer,
  sentTransfers,
} from "../../../src/modules/channels/records.ts";
import {
  type CertifiedBlock,
  certify,
  certifyRecovery,
  entryOf,
  type ForeignBlock,
  type ForeignEntry,
  validatorNamesOf,
  validatorSetOf,
} from "../../support/foreign-chain.ts";
import { digestOf } from "../../support/parties.ts";

type BlockChanges = Partial<ForeignBlock>;

export class RelayOps {
  private readonly channel: Id<"chan">;
  /** The block after the anchored one. */
  private readonly defaults: ForeignBlock;

  constructor(state: StateView, channel: Id<"chan">, time: Nanos) {
    const { chainId, epoch, validators, height } = must(state.get(channelAnchors, channel), "an anchor");
    this.channel = channel;
    this.defaults = { chainId, epoch, validators: validatorNamesOf(validators), height: height + 1, time };
  }

  block(changes: BlockChanges = {}): CertifiedBlock {
    return certify({ ...this.defaults, ...changes });
  }

  private proven(entry: ForeignEntry, changes: BlockChanges) {
    const { certificate, prove } = this.block({ entries: [entry], ...changes });
    return { certificate, proof: prove(entry.key) };
  }

  anchor(changes: BlockChanges = {}) {
    const { certificate, head } = this.block(changes);
    const update = { kind: "block", certificate, head } as const;
    return { kind: "channel.anchor", channel: this.channel, update } as const;
  }

  /** The last certificate of an epoch, with the validator set that it hands over to. */
  change(next: readonly string[], changes: BlockChanges = {}) {
    return { certificate: this.block({ next, ...changes }).certificate, validators: validatorSetOf(next) };
  }

  /** K-3: a recovery manifest, with the validator set that it hands over to. */
  recovery(next: readonly string[], changes: BlockChanges = {}) {
    const { certificate } = certifyRecovery({ ...this.defaults, next, ...changes });
    return { certificate, validators: validatorSetOf(next) };
  }

  follow(...changes: readonly ReturnType<RelayOps["change"]>[]) {
    return { kind: "channel.anchor", channel: this.channel, update: { kind: "changes", changes } } as const;
  }

  receive(seq: number, transfer: Omit<SentTransfer, "status">, changes: BlockChanges = {}) {
    const key = { channel: this.channel, seq };
    return {
      kind: "channel.receive",
      ...key,
      transfer,
      ...this.proven(this.sentEntry(seq, transfer), changes),
    } as const;
  }

  sentEntry(seq: number, transfer: Omit<SentTransfer, "status">): ForeignEntry {
    return entryOf(sentTransfers, { channel: this.channel, seq }, { ...transfer, status: "PENDING" });
  }

  acknowledge(seq: number, changes: BlockChanges = {}) {
    const key = { channel: this.channel, seq };
    const proven = this.proven(entryOf(receivedTransfers, key, true), changes);
    return { kind: "channel.acknowledge", ...key, ...proven } as const;
  }

  refund(seq: number, changes: BlockChanges = {}) {
    const key = { channel: this.channel, seq };
    const { certificate, head, prove } = this.block(changes);
    const proof = prove(storeKey(receivedTransfers, key));
    return { kind: "channel.refund", ...key, certificate, head, proof } as const;
  }

  /** Two certificates for one height, with different state roots. */
  reportFork(changes: BlockChanges = {}) {
    const entries = [entryOf(receivedTransfers, { channel: this.channel, seq: 1 }, true)];
    const [certificate, other] = [this.block({ entries, ...changes }).certificate, this.block().certificate];
    return { kind: "channel.reportFork", channel: this.channel, certificate, other } as const;
  }

  /** Proves a main-chain record of a channel that its members have closed, unless `fields` says otherwise. */
  confirmClosure(arbiter: Id<"acct">, fields: Partial<Channel> = {}, changes: BlockChanges = {}) {
    const { time } = this.defaults;
    const record: Channel = {
      ...{ name: "story", genesis: digestOf("genesis"), arbiter, anchorTimeout: DAY, currencies: [] },
      ...{ members: [], accounts: [], closeVotes: [], closesAt: undefined, status: "CLOSED" },
      closure: { reason: "agreement", agreeBy: time, ruleBy: time },
      ...fields,
    };
    const proven = this.proven(entryOf(channels, this.channel, record), changes);
    return { kind: "channel.confirmClosure", record, ...proven } as const;
  }

  /** Proves each member's balance, of which half is held, and the net deposit that the channel has counted. */
  claim(
    currency: string,
    rows: readonly { account: Id<"acct">; balance: number; net: number }[],
    changes: BlockChanges = {},
  ) {
    const key = { channel: this.channel, currency };
    const members = rows.map(({ account }) => ({ account, participant: account, isRemoved: false }));
    const link = { id: this.channel, currencies: [currency], members, isClosed: false };
    const inflows = { amount: Amount.of(0), deposits: rows.map(({ account, net }) => ({ account, net })) };
    const owned = rows.map(({ account, balance }) => {
      const held = Amount.of(Math.floor(balance / 2));
      const value = { free: Amount.of(balance - held), held, frozen: undefined };
      return { value, entry: entryOf(balances, { account, currency }, value) };
    });
    const [linkEntry, inflowsEntry] = [
      entryOf(channelLink, SINGLETON_KEY, link),
      entryOf(channelInflows, key, inflows),
    ];
    const entries = [linkEntry, inflowsEntry, ...owned.map((it) => it.entry)];
    const { certificate, prove } = this.block({ entries, ...changes });
    return {
      kind: "channel.claim",
      ...key,
      certificate,
      link: { value: link, proof: prove(linkEntry.key) },
      inflows: { value: inflows, proof: prove(inflowsEntry.key) },
      balances: owned.map(({ value, entry }) => ({ value, proof: prove(entry.key) })),
    } as const;
  }

  disclose(subject: DisclosureSubject, value: Uint8Array, changes: BlockChanges = {}) {
    const proven = this.proven({ key: disclosedKey(subject), value }, changes);
    return {
      kind: "channel.disclose",
      channel: this.channel,
      subject,
      value,
      ...proven,
      file: undefined,
    } as const;
  }
}
