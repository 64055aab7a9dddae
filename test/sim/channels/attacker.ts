/** A malicious relayer, which also holds the keys of the Byzantine validators of the channel "supply". */
import { op } from "@touchmark/client";
import { Amount, addNanos, DAY, Duration, equalBytes, Nanos } from "@touchmark/core";
import type { Op } from "@touchmark/state";
import {
  CLAIM_LAG_MAX,
  channelAnchors,
  channelOutboxes,
  receivedTransfers,
  type StoredEntry,
  sentTransfers,
} from "@touchmark/state";
import {
  acknowledgeOp,
  anchorBlockOp,
  anchorChangesOp,
  confirmClosureOp,
  receiveOp,
  refundOp,
} from "../../support/channels/cross-chain-ops.ts";
import {
  entryOf,
  ForgedState,
  type Forgery,
  forgedChange,
  lateChange,
  withCertificate,
} from "../../support/channels/forged-state.ts";
import { ORGANISATIONS, type TestChannel } from "../../support/channels/linked-chains.ts";
import { type MemoryChain, nameOfKey, signerNamed, signingSet } from "../../support/memory-chain.ts";
import { ensure } from "./ensure.ts";
import type { World } from "./world.ts";

/** A participant of every chain. */
const SENDER = "acme";
/** The member whose validator is Byzantine in every mode. */
const TRAITOR = "dyna";
/** Recent operations are the likeliest to still be accepted. */
const RECENT_OPS = 12;

export class Attacker {
  private readonly world: World;

  constructor(world: World) {
    this.world = world;
  }

  /** Builds true proofs about a transfer, whatever its state, and sends some of them in any order. */
  relayBlindly(): void {
    const { random, seen } = this.world;
    const channel = this.world.pickChannel();
    const [source, destination] = this.pickDirection(channel);
    const { sent = 0, pending = [] } = source.get(channelOutboxes, channel.id) ?? {};
    if (sent === 0) return;
    const seq = pending.length > 0 ? random.pick(pending).seq : random.between(1, sent);
    const key = { channel: channel.id, seq };
    if (random.chance(0.5)) this.followChanges(channel, source, destination);
    const attempts: readonly (readonly [MemoryChain, Op])[] = [
      [destination, receiveOp(source, key)],
      [source, refundOp(destination, key)],
      [source, acknowledgeOp(destination, key)],
      [destination, anchorBlockOp(source, channel.id)],
      [channel.chain, confirmClosureOp(channel.main, channel.id)],
    ];
    for (const [chain, attempt] of random.shuffle(attempts)) {
      seen.push(attempt);
      if (random.chance(0.7)) this.world.send(chain, SENDER, attempt);
    }
  }

  /** Sends an operation that it has seen, to both chains, unchanged or with a part of another. */
  replay(): void {
    const { random, seen } = this.world;
    if (seen.length === 0) return;
    const pick = () => random.pick(random.chance(0.7) ? seen.slice(-RECENT_OPS) : seen);
    const attempt = random.chance(0.5) ? pick() : this.mismatched(pick(), pick());
    for (const chain of [this.world.main, this.world.pickChannel().chain])
      this.world.send(chain, SENDER, attempt);
  }

  /** Presents a certificate of a set that is not anchored yet as a change to that set, or as an ordinary block. */
  renumberSigners(source: MemoryChain): void {
    const { main, supply, halted, random } = this.world;
    if (halted.has(source)) return;
    const destination = source === main ? supply.chain : main;
    const anchor = destination.require(channelAnchors, supply.id);
    const change = lateChange(source, anchor.validators);
    if (change.finality.signers.length === 0) return;
    const isAccepted = (attempt: Op) => this.world.send(destination, SENDER, attempt) === "ok";
    if (random.chance(0.6)) {
      ensure(!isAccepted(anchorChangesOp([change], supply.id)), "a late set change was accepted");
      this.world.coverage.add("a late set change is refused");
    } else if (change.finality.epoch > anchor.epoch) {
      const block = anchorBlockOp(withCertificate(source, change.finality), supply.id);
      ensure(!isAccepted(block), "a block was accepted without the set change before it");
      this.world.coverage.add("a renumbered block is refused");
    }
  }

  /** Signs a state in which a withdrawal exists, or a deposit has or has not arrived. */
  forgeTransfer(): void {
    const { random, main } = this.world;
    const target = this.world.pickChannel();
    const pending = main.get(channelOutboxes, target.id)?.pending ?? [];
    if (pending.length > 0 && random.chance(0.4)) {
      const key = { channel: target.id, seq: random.pick(pending).seq };
      if (random.chance(0.5)) this.forge([], (state) => refundOp(state, key));
      else this.forge([entryOf(receivedTransfers, key, true)], (state) => acknowledgeOp(state, key));
      return;
    }
    const pool = target.pool();
    const key = { channel: target.id, seq: random.between(1, 20) };
    const entry = entryOf(sentTransfers, key, {
      account: main.id(random.pick([...ORGANISATIONS, "arbiter"])),
      currency: random.chance(0.9) ? "EUR" : "USD",
      amount: Amount.of(random.pick([0, random.below(pool + 1), pool, pool + 1, 2 * pool, Amount.max])),
      deadline: Nanos.max,
      sentAt: main.now,
      status: "PENDING",
    });

    // H-19: a withdrawal needs two proofs.
    for (const ahead of [0, CLAIM_LAG_MAX]) this.forge([entry], (state) => receiveOp(state, key), ahead);
  }

  /** Signs a block, a validator set or a fork. With a quorum, each of these ends the honest relayer's work. */
  forgeHistory(): void {
    const { random, supply } = this.world;
    const channel = this.world.pickChannel().id;
    const kind = random.pick(["block", "set", "fork"]);
    if (kind === "block") this.forgeBlock(channel);
    if (kind === "fork") this.forgeFork(channel);
    const forgery = this.forgery();
    if (kind !== "set" || forgery === undefined) return;
    const next = signingSet([signerNamed(`${TRAITOR}/forged ${random.below(9)}`).publicKey]);
    this.sendForged(anchorChangesOp([forgedChange(supply.chain, { ...forgery, next })], channel));
  }

  /** Signs another state for the channel's latest height. */
  forgeBlock(channel = this.world.supply.id): void {
    this.forge([], (state) => anchorBlockOp(state, channel));
  }

  forgeFork(channel = this.world.supply.id): void {
    const { chain } = this.world.supply;
    const forgery = this.forgery();
    if (forgery === undefined) return;
    const { certificate } = new ForgedState(chain, [], forgery);
    const second = new ForgedState(chain, [], { ...forgery, time: Nanos.of(0n) }).certificate;
    const other = this.world.mode === "all" ? second : chain.certificate;
    this.sendForged(op("channel.reportFork", { channel, certificate, other }));
  }

  private pickDirection({
    main,
    chain,
  }: TestChannel): readonly [source: MemoryChain, destination: MemoryChain] {
    return this.world.random.chance(0.5) ? [main, chain] : [chain, main];
  }

  /** Without the validator set changes, most proofs would fail before the checks under attack. */
  private followChanges({ id }: TestChannel, first: MemoryChain, second: MemoryChain): void {
    for (const [from, to] of [[first, second] as const, [second, first] as const]) {
      const { epoch } = to.require(channelAnchors, id);
      for (const change of from.changes.filter((it) => it.finality.epoch >= epoch))
        this.world.send(to, SENDER, anchorChangesOp([change], id));
    }
  }

  private mismatched(base: Op, donor: Op): Op {
    const { random } = this.world;
    if (
      base.kind !== "channel.receive" &&
      base.kind !== "channel.refund" &&
      base.kind !== "channel.acknowledge"
    )
      return base;
    const variants: Op[] = [
      { ...base, seq: Math.max(1, base.seq + random.pick([-1, 1])) },
      { ...base, channel: this.world.pickChannel().id },
    ];
    if (base.kind === "channel.receive")
      variants.push({ ...base, transfer: { ...base.transfer, amount: Amount.of(random.between(1, 500)) } });
    if (donor.kind === "channel.refund" && base.kind === "channel.refund")
      variants.push({ ...base, head: donor.head }, { ...donor, seq: base.seq, proof: base.proof });
    if (donor.kind === "channel.receive" || donor.kind === "channel.acknowledge")
      variants.push({ ...base, certificate: donor.certificate }, { ...base, proof: donor.proof });
    return random.pick(variants);
  }

  /** Undefined if no Byzantine validator is in the chosen set. */
  private forgery(): Forgery | undefined {
    const { random, main, supply, mode } = this.world;
    const { validators, epoch } = main.require(channelAnchors, supply.id);
    const common = { epoch, height: supply.chain.height, time: addNanos(main.now, Duration.of(30n * DAY)) };
    if (mode === "all") return { ...common, by: signingSet(validators) };
    // The keys of validators that have left count as stolen, once the main chain has anchored their removal.
    const followed = supply.chain.changes.filter((it) => it.finality.epoch < epoch);
    const earlier = [supply.chain.start.validators, ...followed.map((it) => it.validators)];
    const by = signingSet(random.chance(0.5) ? validators : random.pick(earlier));
    const isStolen = (key: Uint8Array) =>
      nameOfKey(key).startsWith(TRAITOR) || !validators.some((it) => equalBytes(it, key));
    const stolen = by.flatMap(({ key }, i) => (isStolen(key) ? [i] : []));
    if (stolen.length === 0) return undefined;
    return {
      ...common,
      by,
      signerIndexes: random.chance(0.7) ? stolen : [...stolen, ...stolen, ...stolen, ...stolen],
    };
  }

  private forge(entries: readonly StoredEntry[], build: (state: ForgedState) => Op, blocksAhead = 0): void {
    const forgery = this.forgery();
    if (forgery === undefined) return;

    const { chain } = this.world.supply;
    this.sendForged(
      build(new ForgedState(chain, entries, { ...forgery, height: chain.height + blocksAhead })),
    );
  }

  private sendForged(forged: Op): void {
    this.world.seen.push(forged);
    this.world.coverage.add(`forged ${forged.kind} ${this.world.send(this.world.main, SENDER, forged)}`);
  }
}
