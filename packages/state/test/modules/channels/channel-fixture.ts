import { DAY, Height, HOUR, type Id, must, Nanos, toId } from "@touchmark/core";
import {
  balanceOf,
  type ChannelAnchor,
  type ChannelLink,
  type ChannelRegistration,
  channelAnchors,
  channelIdOf,
  channelLink,
  currencies,
  SINGLETON_KEY,
  supplies,
} from "@touchmark/engine";
import { enact } from "@touchmark/engine/testing";
import { expect } from "vitest";
import type { Op } from "../../../src/ledger/ledger.ts";
import { CLAIM_LAG_MAX } from "../../../src/modules/channels/claim.ts";
import {
  type Channel,
  channelPools,
  channels,
  provenWithdrawals,
  type SentTransfer,
  sentTransfers,
} from "../../../src/modules/channels/records.ts";
import { channelJoinDigest } from "../../../src/modules/channels/registration.ts";
import { channelGenesisOf, mainAccountOf } from "../../support/channel-genesis.ts";
import { validatorSetOf } from "../../support/foreign-chain.ts";
import { Ledger, type LedgerOptions } from "../../support/ledger.ts";
import { amount, expectMoneyConserved, fundedLedger } from "../../support/money.ts";
import { digestOf, keyOf, signerOf } from "../../support/parties.ts";
import { code, codeAt, expectInvariants, later, sendOk } from "../identity/world.ts";
import { channelViolations } from "./invariants.ts";
import { RelayOps } from "./relay-ops.ts";

export const UNIT = { kind: "unit", id: toId("unit", digestOf("unit").slice(0, 20)) } as const;
export const UNIT_ENTRY = Uint8Array.of(1, 2, 3);

/** One chain of a channel. The test plays the other chain. Cy, who is not a member, relays. */
export abstract class LinkFixture {
  abstract readonly ledger: Ledger;
  abstract readonly id: Id<"chan">;
  abstract readonly currency: string;
  /** A member with 100 to send. */
  abstract readonly member: string;
  private received = 0;

  /** The main-chain account of a member. */
  abstract account(name: string): Id<"acct">;
  /** A deposit on the main chain, or a withdrawal in the channel. */
  abstract sendOp(
    value: number,
    deadline?: Nanos,
  ): Extract<Op, { kind: "channel.deposit" | "channel.withdraw" }>;

  get ops(): RelayOps {
    return new RelayOps(this.ledger.view, this.id, this.ledger.now);
  }

  get anchor(): ChannelAnchor {
    return must(this.ledger.view.get(channelAnchors, this.id), "the anchor");
  }

  code(by: string, ...ops: readonly Op[]): string {
    return code(this.ledger, by, ...ops);
  }

  codeAt(time: bigint, by: string, ...ops: readonly Op[]): string {
    return codeAt(this.ledger, by, Nanos.of(time), ...ops);
  }

  mustSend(by: string, ...ops: readonly Op[]): void {
    sendOk(this.ledger, by, ...ops);
  }

  relay(op: Op): string {
    return this.code("Cy", op);
  }

  free(name: string): number {
    return balanceOf(this.ledger.view, this.ledger.id(name), this.currency).free;
  }

  sent(seq: number): SentTransfer {
    return must(this.ledger.view.get(sentTransfers, { channel: this.id, seq }), "a transfer");
  }

  /** A transfer that the other chain has sent to a member. */
  incoming(name: string, value: number, changes: Partial<SentTransfer> = {}): Omit<SentTransfer, "status"> {
    const times = { deadline: later(this.ledger, HOUR), sentAt: this.ledger.now };
    return {
      account: this.account(name),
      currency: this.currency,
      amount: amount(value),
      ...times,
      ...changes,
    };
  }

  /** The proof that delivers a transfer. On the main chain, the first proof (H-19) is planted. */
  receiveOp(name: string, value: number, changes: Partial<SentTransfer> = {}) {
    const seq = ++this.received;
    const transfer = this.incoming(name, value, changes);
    if (this.ledger.view.get(channels, this.id) === undefined) return this.ops.receive(seq, transfer);

    this.ledger.plant(provenWithdrawals, { channel: this.id, epoch: this.anchor.epoch, seq }, Height.of(1));
    return this.ops.receive(seq, transfer, { height: 1 + CLAIM_LAG_MAX });
  }

  /** Refunds with a block of the other chain that is just past the transfer's deadline. */
  refundOp(seq: number) {
    return this.ops.refund(seq, { time: Nanos.of(this.sent(seq).deadline + 1n) });
  }

  pause(): void {
    const record = must(this.ledger.view.get(currencies, this.currency), "the currency");
    this.ledger.plant(currencies, this.currency, { ...record, paused: true });
  }

  expectInvariants(): void {
    expectMoneyConserved(this.ledger);
    expectInvariants(this.ledger);
    expect(channelViolations(this.ledger.store)).toEqual([]);
  }
}

/** A main chain with a channel whose validators v1 and v2 belong to Mia and Max. Each has 100 EUR. */
export class MainFixture extends LinkFixture {
  readonly ledger: Ledger;
  readonly id: Id<"chan">;
  readonly currency = "EUR";
  readonly member = "Mia";

  constructor({ isOpen = true, ...options }: LedgerOptions & { readonly isOpen?: boolean } = {}) {
    super();
    this.ledger = fundedLedger({ Mia: 100, Max: 100 }, options);
    const register = this.registerOp();
    this.id = channelIdOf(this.ledger.chain, register.registration);
    this.mustSend("Mia", register, this.joinOp("Mia", "v1"));
    if (isOpen) this.mustSend("Max", this.joinOp("Max", "v2"));
  }

  get channel(): Channel {
    return must(this.ledger.view.get(channels, this.id), "the channel");
  }

  get closure(): NonNullable<Channel["closure"]> {
    return must(this.channel.closure, "the closure");
  }

  get pool(): number {
    return this.ledger.view.get(channelPools, { channel: this.id, currency: "EUR" })?.amount ?? 0;
  }

  account(name: string): Id<"acct"> {
    return this.ledger.id(name);
  }

  registerOp(changes: Partial<ChannelRegistration> = {}) {
    const registration: ChannelRegistration = {
      name: "supply",
      genesis: digestOf("genesis of supply"),
      validators: validatorSetOf(["v1", "v2"]),
      arbiter: this.ledger.id("Arb"),
      anchorTimeout: DAY,
      currencies: [{ code: "EUR", decimals: 2 }],
      ...changes,
    };
    return { kind: "channel.register", registration } as const;
  }

  joinOp(name: string, validator: string, channel = this.id) {
    const proof = signerOf(validator).sign(channelJoinDigest(this.ledger.chain, channel, this.account(name)));
    return { kind: "channel.join", channel, validator: keyOf(validator), proof } as const;
  }

  sendOp(value: number, deadline = later(this.ledger, HOUR)) {
    return {
      kind: "channel.deposit",
      channel: this.id,
      currency: "EUR",
      amount: amount(value),
      deadline,
    } as const;
  }

  closeOp(approves = true) {
    return { kind: "channel.close", channel: this.id, approves } as const;
  }

  requestCloseOp() {
    return { kind: "channel.requestClose", channel: this.id } as const;
  }

  divideOp<Kind extends "channel.settle" | "channel.rule">(
    kind: Kind,
    shares: Readonly<Record<string, number>>,
  ) {
    const payouts = Object.entries(shares).map(([name, value]) => ({
      account: this.account(name),
      currency: "EUR",
      amount: amount(value),
    }));
    return { kind, channel: this.id, payouts };
  }

  /** Proves balances in a state that has received the deposits of `closeFunded`. */
  claimOp(mia: number, max: number, changes: Parameters<RelayOps["block"]>[0] = {}) {
    const rows = [
      { account: this.account("Mia"), balance: mia, net: 60 },
      { account: this.account("Max"), balance: max, net: 30 },
    ];
    return this.ops.claim("EUR", rows, changes);
  }

  changeValidators(...next: readonly string[]): void {
    this.mustSend("Cy", this.ops.follow(this.ops.change(next)));
  }

  freeze(name: string): void {
    this.mustSend("Iss", {
      kind: "pay.freeze",
      currency: "EUR",
      account: this.account(name),
      order: digestOf("order"),
    });
  }

  /** Lets the anchor expire, and requests closure. Returns the end of the grace period. */
  startClosing(): Nanos {
    this.ledger.wait(DAY);
    this.mustSend("Mia", this.requestCloseOp());
    return must(this.channel.closesAt, "the end of the grace period");
  }

  /** Closes the channel by agreement, with 60 of Mia's and 30 of Max's in the pool. */
  closeFunded(): this {
    this.mustSend("Mia", this.sendOp(60), this.closeOp());
    this.mustSend("Max", this.sendOp(30), this.closeOp());
    return this;
  }
}

/** A channel that bridges USD, in which the member Reg has received a deposit of 100. */
export class ChannelFixture extends LinkFixture {
  readonly ledger: Ledger;
  readonly id: Id<"chan">;
  readonly currency = "USD";
  readonly member = "Reg";

  constructor(options: LedgerOptions = {}) {
    super();
    this.ledger = new Ledger({ genesis: channelGenesisOf(), ...options });
    this.id = this.link.id;
    this.mustSend("Cy", this.receiveOp("Reg", 100));
  }

  get link(): ChannelLink {
    return must(this.ledger.view.get(channelLink, SINGLETON_KEY), "the link");
  }

  get supply(): number | undefined {
    return this.ledger.view.get(supplies, "USD")?.supply;
  }

  account(name: string): Id<"acct"> {
    return mainAccountOf(name);
  }

  sendOp(value: number, deadline = later(this.ledger, HOUR)) {
    return {
      kind: "channel.withdraw",
      channel: this.id,
      currency: "USD",
      amount: amount(value),
      deadline,
    } as const;
  }

  payOutOp(name: string) {
    return { kind: "channel.payOut", account: this.account(name) } as const;
  }

  closureOp(...changes: [Partial<Channel>?, Parameters<RelayOps["block"]>[0]?]) {
    return this.ops.confirmClosure(this.account("Arb"), ...changes);
  }

  pay(from: string, to: string, value: number): void {
    this.mustSend(from, {
      kind: "pay.transfer",
      to: this.ledger.id(to),
      currency: "USD",
      amount: amount(value),
    });
  }

  remove(name: string): void {
    expect(enact(this.ledger, { kind: "member.remove", participant: this.ledger.id(name) })).toBe("EXECUTED");
  }
}
