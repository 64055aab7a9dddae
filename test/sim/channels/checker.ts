/**
 * Checks every block against its own accounts, which it keeps from the operations that succeeded. It knows which
 * transfers and blocks really exist, and uses no code of the channels module.
 */
import type { OpOf } from "@touchmark/client";
import { defaultParams } from "@touchmark/consensus";
import { bytesToHex, equalBytes } from "@touchmark/core";
import type { Op } from "@touchmark/state";
import {
  type AppliedBlock,
  balances,
  channelAnchors,
  channelPools,
  currencies,
  participants,
  sentTransfers,
  supplies,
} from "@touchmark/state";
import { ORGANISATIONS, START_BALANCE, type TestChannel } from "../../support/channels/linked-chains.ts";
import { type MemoryChain, nameOfKey, type Sent } from "../../support/memory-chain.ts";
import { Accounts } from "./accounts.ts";
import { ClosureChecker } from "./closure-checker.ts";
import { ensure } from "./ensure.ts";

/** What each session key may spend. */
export const SESSION_LIMIT = 400;

interface Transfer {
  readonly name: string;
  readonly amount: number;
  readonly deadline: bigint;
  isApplied: boolean;
  isRefunded: boolean;
}

/** The checker's own record of one channel. */
interface Link {
  readonly channel: TestChannel;
  readonly isHonest: boolean;
  readonly closure: ClosureChecker;
  /** The balances in the channel. */
  readonly accounts: Accounts;
  /** Each organisation's share of the pool: deposits minus withdrawals and refunds. */
  readonly net: Accounts;
  /** Transfer n is at index n − 1. */
  readonly deposits: Transfer[];
  readonly withdrawals: Transfer[];
  /** The height of each withdrawal's first proof. */
  readonly provenWithdrawals: Map<string, number>;
  readonly paidWithdrawals: Set<number>;
  /** The organisations that have ever claimed a validator key. */
  readonly joined: Set<string>;
}

/** P-2: a validator signs at most this many blocks above its last final one. */
const { window: WINDOW } = defaultParams(2);

type Relayed = OpOf<"channel.receive" | "channel.acknowledge" | "channel.refund">;

function total(amounts: readonly number[]): number {
  return amounts.reduce((sum, it) => sum + it, 0);
}

export class Checker {
  private readonly main: MemoryChain;
  private readonly links: readonly Link[];
  private readonly coverage: Set<string>;
  private readonly accounts = new Accounts();
  private readonly sessionSpending = new Accounts();
  private readonly mainNames: ReadonlyMap<string, string>;

  constructor(
    main: MemoryChain,
    watched: readonly Pick<Link, "channel" | "isHonest">[],
    coverage: Set<string>,
  ) {
    this.main = main;
    this.coverage = coverage;
    this.mainNames = new Map(ORGANISATIONS.map((name) => [bytesToHex(main.id(name)), name]));
    for (const name of ORGANISATIONS) this.accounts.add(name, START_BALANCE);
    this.links = watched.map(({ channel, isHonest }) => ({
      ...{ channel, isHonest, closure: new ClosureChecker(channel, isHonest, coverage) },
      ...{ accounts: new Accounts(), net: new Accounts(), deposits: [], withdrawals: [] },
      ...{ provenWithdrawals: new Map(), paidWithdrawals: new Set(), joined: new Set(channel.founders) },
    }));
  }

  observe(chain: MemoryChain, block: AppliedBlock, sent: Sent | undefined): void {
    const isRefused = block.receipts.some((it) => it.kind === "transaction" && it.refusal !== undefined);
    const { by, ops } = sent === undefined || isRefused ? { by: "", ops: [] } : sent;
    const { time } = block.head.header;
    for (const receipt of block.receipts)
      ensure(receipt.kind !== "timer" || receipt.refusal === undefined, "a timer was refused");
    const own = this.links.find((it) => it.channel.chain === chain);
    // The main chain's guarantees do not depend on what happens inside a Byzantine channel.
    if (own?.isHonest === false) return;
    for (const op of ops) this.apply(own, { by, op, time });
    for (const link of own === undefined ? this.links : [own])
      link.closure.observe(chain, block, { by, ops });
    if (own === undefined) this.checkMainChain(ops);
    else this.checkChannel(own);
    for (const link of this.links) if (link.isHonest && !link.closure.isClosed) this.checkBacking(link);
  }

  private nameOf(account: Uint8Array): string {
    return this.mainNames.get(bytesToHex(account)) ?? "an outsider";
  }

  /** `own` is the channel whose chain executed the operation, or undefined for the main chain. */
  private apply(own: Link | undefined, { by, op, time }: { by: string; op: Op; time: bigint }): void {
    const chain = own?.channel.chain ?? this.main;
    const accounts = own?.accounts ?? this.accounts;
    if (op.kind === "pay.transfer") {
      const payee = nameOfKey(chain.require(participants, op.to).key);
      accounts.add(by, -op.amount);
      accounts.add(payee, op.amount);
    }
    if (!("channel" in op)) return;
    const link = this.links.find(
      (it) => op.channel instanceof Uint8Array && equalBytes(it.channel.id, op.channel),
    );
    ensure(link !== undefined && (own ?? link) === link, `${op.kind} succeeded for another channel`);
    if (op.kind === "channel.join") link.joined.add(by);
    if (op.kind === "channel.deposit" || op.kind === "channel.withdraw") this.send(link, chain, by, op);
    if (op.kind === "channel.receive") this.receive(link, chain, op, time);
    if (op.kind === "channel.acknowledge" || op.kind === "channel.refund") this.end(link, chain, op);
  }

  private ensureMovable(chain: MemoryChain, name: string): void {
    ensure(!chain.require(currencies, "EUR").paused, "a paused currency crossed");
    const balance = chain.get(balances, { account: chain.id(name), currency: "EUR" });
    ensure(balance?.frozen === undefined, `the frozen money of ${name} crossed`);
  }

  /** Changes a balance on one chain. On the main chain, the money comes from the pool or goes to it. */
  private credit(link: Link, chain: MemoryChain, name: string, amount: number): void {
    (chain === this.main ? this.accounts : link.accounts).add(name, amount);
    if (chain !== this.main) return;
    link.net.add(name, -amount);
    ensure(link.net.total >= 0, `the pool of ${link.channel.name} was exceeded by ${-link.net.total}`);
    ensure(!link.closure.isClosed, "money crossed on the main chain after the channel closed");
  }

  private send(link: Link, chain: MemoryChain, by: string, op: OpOf<"channel.deposit" | "channel.withdraw">) {
    const { amount, deadline } = op;
    // A session key is named "GRANTOR/...".
    const [name = by] = by.split("/");
    if (name !== by) this.sessionSpending.add(by, amount);
    ensure(this.sessionSpending.get(by) <= SESSION_LIMIT, `${by} exceeded its spending limit`);
    this.ensureMovable(chain, name);
    this.credit(link, chain, name, -amount);
    const sent = chain === this.main ? link.deposits : link.withdrawals;
    sent.push({ name, amount, deadline, isApplied: false, isRefunded: false });
  }

  private receive(link: Link, chain: MemoryChain, op: OpOf<"channel.receive">, time: bigint) {
    const { seq, transfer, certificate } = op;
    const [name, isWithdrawal] = [this.nameOf(transfer.account), chain === this.main];
    const what = `${isWithdrawal ? "withdrawal" : "deposit"} ${seq}`;
    ensure(link.joined.has(name) && transfer.currency === "EUR", `${what} has a foreign payee or currency`);
    ensure(time <= transfer.deadline, `${what} was applied after its deadline`);
    if (isWithdrawal) {
      ensure(!link.paidWithdrawals.has(seq), `${what} was applied twice`);

      // H-19: the first proof under each validator set moves no money.
      const proofKey = `${chain.require(channelAnchors, op.channel).epoch} ${seq}`;
      const first = link.provenWithdrawals.get(proofKey);
      if (first === undefined) return void link.provenWithdrawals.set(proofKey, certificate.height);
      ensure(
        certificate.height >= first + WINDOW,
        `${what} was applied before it was final for every signer`,
      );
      link.paidWithdrawals.add(seq);
    }
    if (link.isHonest) {
      const real = (isWithdrawal ? link.withdrawals : link.deposits)[seq - 1];
      const isReal =
        real?.name === name && real.amount === transfer.amount && real.deadline === transfer.deadline;
      ensure(isReal, `${what} was applied but never sent`);
      ensure(!real.isApplied, `${what} was applied twice`);
      ensure(!real.isRefunded, `${what} was both applied and refunded`);
      real.isApplied = true;
    }
    this.ensureMovable(chain, name);
    this.credit(link, chain, name, transfer.amount);
  }

  private end(link: Link, chain: MemoryChain, { kind, seq }: Relayed): void {
    const what = `${chain === this.main ? "deposit" : "withdrawal"} ${seq}`;
    const transfer = (chain === this.main ? link.deposits : link.withdrawals)[seq - 1];
    ensure(transfer !== undefined && !transfer.isRefunded, `${what} ended although it was not pending`);
    if (kind === "channel.acknowledge") {
      ensure(transfer.isApplied || !link.isHonest, `${what} was acknowledged but never applied`);
      return;
    }
    ensure(!transfer.isApplied, `${what} was both applied and refunded`);
    transfer.isRefunded = true;
    this.credit(link, chain, transfer.name, transfer.amount);
  }

  private checkMainChain(ops: readonly Op[]): void {
    for (const link of this.links) {
      if (link.channel.record.status === "SETTLED" && link.net.total > 0) this.payOut(link, ops);
      const [pool, expected] = [link.channel.pool(), link.net.total];
      ensure(pool === expected, `the pool of ${link.channel.name} is ${pool}, not ${expected}`);
    }
    const entries = this.main.all(balances);
    for (const [{ account, currency }, { free }] of entries) {
      const name = this.nameOf(account);
      const expected = currency === "EUR" ? this.accounts.get(name) : START_BALANCE;
      ensure(free === expected, `${name} has ${free} ${currency} on the main chain, not ${expected}`);
    }
    const pools = this.main.all(channelPools).map(([, it]) => it.amount);
    const existing = total([...pools, ...entries.map(([, it]) => it.free + it.held)]);
    const issued = total(this.main.all(supplies).map(([, it]) => it.supply));
    ensure(existing === issued, `the main chain holds ${existing}, but ${issued} was issued`);
  }

  /** Takes each payout from the state, if it is the decided one or, without a decision, the proportional one. */
  private payOut({ net, joined }: Link, ops: readonly Op[]): void {
    const decided = ops.find((it) => it.kind === "channel.settle" || it.kind === "channel.rule");
    const pool = net.total;
    const weightOf = (name: string) => Math.max(0, net.get(name));
    const weights = total(ORGANISATIONS.map(weightOf));
    const paid = ORGANISATIONS.map((name) => ({
      name,
      amount: this.main.balance(name) - this.accounts.get(name),
    }));
    for (const { name, amount } of paid) {
      const share = decided?.payouts.find((it) => this.nameOf(it.account) === name)?.amount ?? 0;
      const expected = decided === undefined ? (pool * weightOf(name)) / weights : share;
      ensure(Math.abs(amount - expected) < 1, `${name} was paid ${amount} from the pool, not ${expected}`);
      ensure(amount === 0 || joined.has(name), `${name} was paid, but was never a member`);
      this.accounts.add(name, amount);
    }
    ensure(total(paid.map((it) => it.amount)) === pool, "the payouts do not add up to the pool");
    net.clear();
    this.coverage.add(`paid out by ${decided?.kind ?? "net deposits"}`);
  }

  private checkChannel(link: Link): void {
    const { channel, accounts, withdrawals } = link;
    const { chain } = channel;
    // H-4: the channel itself withdraws a removed member's money.
    const next = () => chain.get(sentTransfers, { channel: channel.id, seq: withdrawals.length + 1 });
    for (let sent = next(); sent !== undefined; sent = next()) {
      const [name, { amount, deadline }] = [this.nameOf(sent.account), sent];
      ensure(amount === accounts.get(name), `${amount} was withdrawn for ${name}, which is not its balance`);
      accounts.add(name, -amount);
      withdrawals.push({ name, amount, deadline, isApplied: false, isRefunded: false });
      this.coverage.add("a removed member is paid out");
    }
    const entries = chain.all(balances);
    for (const [{ account }, { free }] of entries) {
      const name = nameOfKey(chain.require(participants, account).key);
      ensure(free === accounts.get(name), `${name} has ${free} in the channel, not ${accounts.get(name)}`);
    }
    const sums = [total(entries.map(([, it]) => it.free)), chain.require(supplies, "EUR").supply];
    ensure(
      sums.every((it) => it === accounts.total),
      `the channel's balances and supply are ${sums}, not ${accounts.total}`,
    );
  }

  /** Money is conserved across both chains: the pool holds what is in the channel, and what is under way. */
  private checkBacking({ channel, accounts, net, deposits, withdrawals }: Link): void {
    const underWay = [...deposits, ...withdrawals].filter((it) => !it.isApplied && !it.isRefunded);
    const claims = accounts.total + total(underWay.map((it) => it.amount));
    ensure(net.total === claims, `the pool of ${channel.name} holds ${net.total} for claims of ${claims}`);
  }
}
