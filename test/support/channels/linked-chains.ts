/**
 * A main chain and its channels in memory. Participants are named, and use the same key on every chain:
 *
 *     const main = startMainChain();
 *     const supply = TestChannel.open(main, { members: ["acme", "bolt"] });
 *     supply.deliverDeposit(supply.deposit("acme", 500));
 *     supply.chain.balance("acme"); // 500
 */
import { buildGenesis, type GenesisPlan, genesisDomains, type OpOf, op } from "@touchmark/client";
import {
  Amount,
  addNanos,
  DAY,
  Duration,
  HOUR,
  type Id,
  must,
  Nanos,
  utf8ToBytes,
  ZERO_DIGEST,
} from "@touchmark/core";
import { nativeHasher } from "@touchmark/core/native";
import type { Op } from "@touchmark/state";
import {
  type Action,
  ANCHOR_CHANGES_MAX,
  anchorNeededForDeposits,
  type Channel,
  type ChannelRegistration,
  CLAIM_LAG_MAX,
  channelAnchors,
  channelIdOf,
  channelJoinDigest,
  channelOutboxes,
  channelPools,
  channels,
  type MemberRequest,
  memberRequestDigest,
  type Role,
  registrationOf,
  type TransferKey,
  toLedgerSecret,
} from "@touchmark/state";
import { testParameters } from "../../../packages/state/test/support/genesis.ts";
import {
  MemoryChain,
  type MemoryChainOptions,
  nameOfKey,
  participant,
  signerNamed,
  TestClock,
} from "../memory-chain.ts";
import { acknowledgeOp, anchorBlockOp, anchorChangesOp, receiveOp } from "./cross-chain-ops.ts";

/** The main-chain participants that can be members. Each starts with START_BALANCE of each currency. */
export const ORGANISATIONS = ["acme", "bolt", "cast", "dyna", "echo", "flux"] as const;
/** The smallest channel that tolerates a Byzantine validator. */
export const FOUR_MEMBERS = ORGANISATIONS.slice(0, 4);
export const START_BALANCE = 1_000_000;
const CURRENCIES = ["EUR", "USD"] as const;
/** The main-chain participants that can operate its validators. */
export const OPERATORS = ["op0", "op1", "op2", "op3", "op4"] as const;
const MEMBER_ROLES: readonly Role[] = ["designer", "maker", "supplier"];

interface ChainOptions extends Pick<MemoryChainOptions, "registry" | "certificates" | "onBlock"> {
  /** Changes the genesis, for example to add participants or parameters. */
  readonly plan?: (plan: GenesisPlan) => GenesisPlan;
}

function genesisOf(plan: GenesisPlan) {
  const domains = plan.domains ?? genesisDomains("all");
  return buildGenesis({ ...plan, domains, parameters: testParameters(plan.parameters) }).json;
}

/** Also has the issuer "bank", the attestor "auditor" and the arbiter "arbiter". It has one validator by default. */
export function startMainChain(options: ChainOptions & { readonly validators?: number } = {}): MemoryChain {
  const { validators = 1, plan = (it) => it } = options;
  const clock = new TestClock();
  const [issuer, attestor] = [signerNamed("bank"), signerNamed("auditor")];
  const defaults: GenesisPlan = {
    name: "main",
    time: clock.now,
    participants: [
      ...[participant("fund"), participant("bank", "issuer"), participant("auditor", "attestor")],
      participant("arbiter", "arbiter"),
      ...OPERATORS.map((name) => participant(name, "registrar")),
      ...ORGANISATIONS.map((name) => participant(name, ...MEMBER_ROLES)),
    ],
    validators: OPERATORS.slice(0, validators).map((name) => ({
      signer: signerNamed(`${name}/main`),
      participant: signerNamed(name),
    })),
    currencies: CURRENCIES.map((code) => ({ code, decimals: 2, issuer, attestor })),
    fund: signerNamed("fund"),
    arbiters: [signerNamed("arbiter")],
  };
  const main = new MemoryChain({ ...options, clock, genesis: genesisOf(plan(defaults)) });
  const reserves = { amount: Amount.of(START_BALANCE * ORGANISATIONS.length), digest: ZERO_DIGEST };
  const until = addNanos(main.now, DAY);
  main.run(
    "auditor",
    ...CURRENCIES.map((currency) => op("currency.attest", { currency, until, ...reserves })),
  );
  const mint = (currency: string, name: string) =>
    op("currency.mint", { currency, to: main.id(name), amount: Amount.of(START_BALANCE) });
  main.run("bank", ...CURRENCIES.flatMap((currency) => ORGANISATIONS.map((name) => mint(currency, name))));
  return main;
}

export interface ChannelOptions extends ChainOptions {
  /** The default is "supply". */
  readonly name?: string;
  /** The founders. Each operates the validator key named `MEMBER/CHANNEL`. The default is acme and bolt. */
  readonly members?: readonly string[];
  /** The default is one day. */
  readonly anchorTimeout?: bigint;
  /** The bridged currencies. The default is EUR. */
  readonly currencies?: readonly string[];
}

interface TransferOptions {
  readonly currency?: string;
  /** The time from now to the deadline. The default is one hour. */
  readonly within?: bigint;
}

function channelPlan(main: MemoryChain, options: ChannelOptions): GenesisPlan {
  const { name = "supply", members = ["acme", "bolt"], anchorTimeout = DAY, currencies = ["EUR"] } = options;
  return {
    name,
    time: main.clock.now,
    participants: [participant(`fund/${name}`), ...members.map((it) => participant(it, ...MEMBER_ROLES))],
    validators: members.map((it) => ({ signer: signerNamed(`${it}/${name}`), participant: signerNamed(it) })),
    currencies: [],
    fund: signerNamed(`fund/${name}`),
    secret: toLedgerSecret(nativeHasher.sha256(utf8ToBytes(`the secret of ${name}`))),
    channel: {
      main: {
        name: main.start.name,
        genesis: main.start.digest,
        epoch: main.epoch,
        validators: main.validators.map((it) => it.key),
      },
      arbiter: main.id("arbiter"),
      anchorTimeout: Duration.of(anchorTimeout),
      currencies: currencies.map((code) => ({ code, decimals: 2 })),
      members: members.map((it) => ({ key: signerNamed(it).publicKey, account: main.id(it) })),
      modules: [],
    },
  };
}

export class TestChannel {
  readonly main: MemoryChain;
  readonly chain: MemoryChain;
  readonly id: Id<"chan">;
  readonly name: string;
  readonly founders: readonly string[];
  readonly registration: ChannelRegistration;

  /** Starts the channel's chain. The main chain does not know it yet. */
  constructor(main: MemoryChain, options: ChannelOptions = {}) {
    const defaults = channelPlan(main, options);
    const plan = options.plan?.(defaults) ?? defaults;
    const terms = must(plan.channel, "the genesis of a channel");
    const genesis = genesisOf(plan);
    this.main = main;
    this.chain = new MemoryChain({ ...options, genesis, secret: plan.secret, clock: main.clock });
    this.name = plan.name;
    this.founders = terms.members.map((it) => nameOfKey(it.key));
    const validators = this.chain.start.validators.map((key) => ({ key }));
    this.registration = registrationOf({ name: plan.name, validators }, terms, this.chain.start.digest);
    this.id = channelIdOf(main.chain, this.registration);
  }

  /** Starts a channel, registers it and lets every founder join. */
  static open(main: MemoryChain, options: ChannelOptions = {}): TestChannel {
    const channel = new TestChannel(main, options);
    main.run(channel.relayer, op("channel.register", { registration: channel.registration }));
    for (const name of channel.founders) main.run(name, channel.joinOp(name));
    return channel;
  }

  /** The channel's record on the main chain. */
  get record(): Channel {
    return this.main.require(channels, this.id);
  }

  /** The participant that sends the proofs on both chains. */
  get relayer(): string {
    return must(this.founders[0], "a founder");
  }

  pool(currency = "EUR"): number {
    return this.main.get(channelPools, { channel: this.id, currency })?.amount ?? 0;
  }

  joinOp(member: string, keyName = `${member}/${this.name}`): OpOf<"channel.join"> {
    const signer = signerNamed(keyName);
    const proof = signer.sign(channelJoinDigest(this.main.chain, this.id, this.main.id(member)));
    return op("channel.join", { channel: this.id, validator: signer.publicKey, proof });
  }

  depositOp(amount: number, options?: TransferOptions): Op {
    return op("channel.deposit", this.transferFields(this.main, amount, options));
  }

  withdrawOp(amount: number, options?: TransferOptions): Op {
    return op("channel.withdraw", this.transferFields(this.chain, amount, options));
  }

  /** Sends a deposit, and leaves it pending. */
  deposit(member: string, amount: number, options?: TransferOptions): TransferKey {
    this.main.run(member, this.depositOp(amount, options));
    return { channel: this.id, seq: this.main.require(channelOutboxes, this.id).sent };
  }

  /** Sends a withdrawal, and leaves it pending. */
  withdraw(member: string, amount: number, options?: TransferOptions): TransferKey {
    this.chain.run(member, this.withdrawOp(amount, options));
    return { channel: this.id, seq: this.chain.require(channelOutboxes, this.id).sent };
  }

  deliverDeposit(key: TransferKey): void {
    this.chain.run(this.relayer, receiveOp(this.main, key));
    this.main.run(this.relayer, acknowledgeOp(this.chain, key));
  }

  /** H-19: sends a withdrawal's first proof, and makes the blocks after which the next proof delivers it. */
  proveWithdrawal(key: TransferKey): void {
    this.main.run(this.relayer, receiveOp(this.chain, key));
    for (let count = 0; count < CLAIM_LAG_MAX; count++) this.chain.block();
  }

  deliverWithdrawal(key: TransferKey): void {
    this.proveWithdrawal(key);
    this.main.run(this.relayer, receiveOp(this.chain, key));
    this.chain.run(this.relayer, acknowledgeOp(this.main, key));
  }

  /** Anchors each chain's validator set changes and a new block on the other chain, so that members can deposit. */
  anchor(): void {
    this.anchorOn(this.chain, this.main);
    this.anchorOn(this.main, this.chain);
  }

  /** H-4: the proposal that adds an organisation, with its signed request. */
  additionOf(member: string, keyName = `${member}/${this.name}`): Extract<Action, { kind: "member.add" }> {
    const [signer, validator] = [signerNamed(member), signerNamed(keyName)];
    const request: MemberRequest = {
      account: this.main.id(member),
      key: signer.publicKey,
      legalDigest: nativeHasher.sha256(utf8ToBytes(`legal person ${member} of ${this.name}`)),
      name: member,
      country: "DE",
      roles: MEMBER_ROLES,
      validatorKey: validator.publicKey,
      encryptionKey: undefined,
    };
    const digest = memberRequestDigest(nativeHasher, this.name, request);
    return {
      kind: "member.add",
      request,
      proof: signer.sign(digest),
      validatorProof: validator.sign(digest),
    };
  }

  /** Adds a member and claims its key on the main chain, but anchors nothing. A returning member needs a new key. */
  addMember(member: string, keyName = `${member}/${this.name}`): void {
    this.chain.pass(this.additionOf(member, keyName));
    this.chain.activateValidator(member, keyName);
    this.main.run(member, this.joinOp(member, keyName));
  }

  /** Removes a member in the channel, but anchors nothing. */
  removeMember(member: string): void {
    this.chain.pass({ kind: "member.remove", participant: this.chain.id(member) });
    this.chain.block();
  }

  private anchorOn(destination: MemoryChain, source: MemoryChain): void {
    source.block();
    const changes = source.changes.slice(destination.require(channelAnchors, this.id).epoch);
    for (let i = 0; i < changes.length; i += ANCHOR_CHANGES_MAX)
      destination.run(this.relayer, anchorChangesOp(changes.slice(i, i + ANCHOR_CHANGES_MAX), this.id));

    const needed = anchorNeededForDeposits(destination.require(channelAnchors, this.id)) ?? 0;
    while (source.height < needed) source.block();
    destination.run(this.relayer, anchorBlockOp(source, this.id));
  }

  private transferFields(source: MemoryChain, amount: number, options: TransferOptions = {}) {
    const { currency = "EUR", within = HOUR } = options;
    return { channel: this.id, currency, amount: Amount.of(amount), deadline: Nanos.of(source.now + within) };
  }
}
