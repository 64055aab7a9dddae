import {
  type Block,
  Committee,
  customDigest,
  type Effect,
  type FinalBody,
  type FinalityCertificate,
  finalDigest,
  type Input,
  type Message,
  type PeerKey,
  type RecoveredState,
  type ReplicaConfig,
  type StateMachine,
  type TransactionMetadata,
  type ValidatorIndex,
} from "@touchmark/consensus";
import { bytesToKey, encode, equalBytes, Height, Nanos, View } from "@touchmark/core";
import { Blocks, EPOCH, valueSchema } from "./blocks.ts";
import { type Custom, type KnownValue, type Step, Votes } from "./votes.ts";

const NIL = new Uint8Array(0);

/** A final height, as a peer that is behind needs it. */
interface FinalHeight {
  readonly value: Custom;
  readonly finality: FinalityCertificate;
}

/** The progress of one height. */
class HeightState {
  round = 0;
  /** When each step of the round times out. A timer starts when the step first has to wait. */
  readonly deadlines = new Map<Step, bigint>();
  /** This validator's messages, oldest first. */
  readonly signed: Custom[] = [];
  decided: { readonly known: KnownValue; readonly block: Block } | undefined;
  /** The result of executing the decided block. */
  result: FinalBody | undefined;
  /** A peer's proof that this height is final, and the values that peers offered with such a proof. */
  finality: FinalityCertificate | undefined;
  readonly offers = new Map<string, Custom>();
  fetchAt = 0n;

  signedIn(step: Step, round: number): boolean {
    return this.signed.some((it) => it.name === step && it.view === round);
  }

  /** The latest precommit for a value. The validator prevotes for no other, unless a later round's quorum did. */
  get lock(): Custom | undefined {
    return this.signed.findLast((it) => it.name === "precommit" && it.body.length > 0);
  }
}

/**
 * Tendermint: each round has a proposer, a prevote and a precommit. A quorum of precommits decides the height.
 * Validators then sign the executed state with Touchmark's `final` message, because light clients rely on it.
 */
export class Tendermint implements StateMachine<Input, Effect> {
  private readonly config: ReplicaConfig;
  private readonly committee: Committee;
  private readonly blocks: Blocks;
  private readonly history: FinalHeight[] = [];
  private self: ValidatorIndex | undefined;
  private state = new HeightState();
  private votes: Votes;
  private nextVotes: Votes;
  private readonly effects: Effect[] = [];
  private now: Nanos;
  private resendAt = 0n;
  /** The height that was last sent to each peer, to limit responses until the next resend. */
  private readonly served = new Map<string, number>();
  private readonly stored = new Set<string>();

  constructor(config: ReplicaConfig) {
    this.config = config;
    this.committee = new Committee(EPOCH, config.genesis.validators);
    this.blocks = new Blocks(config);
    this.votes = new Votes(config.chain, this.committee);
    this.nextVotes = new Votes(config.chain, this.committee);
    this.now = config.genesis.time;
  }

  private get height(): Height {
    return Height.of(this.history.length + 1);
  }

  step(input: Input): readonly Effect[] {
    if (input.now > this.now) this.now = input.now;
    if (input.kind === "start") this.restore(input.recovered);
    else if (input.kind === "message") this.receive(input.from, input.message);
    else if (input.kind === "checked") for (const it of input.bodies) this.addTransaction(it.transaction);
    else if (input.kind === "executed" && input.executed.height >= this.history.length) {
      this.blocks.executed(input.executed);
      if (input.executed.height === this.height) this.signFinal(input.executed.stateRoot);
    }
    while (this.finish() || this.decide() || this.vote());
    if (this.now >= this.resendAt) this.resend();
    const times = [this.blocks.dueAt, this.state.fetchAt, ...this.state.deadlines.values()];
    const at = times.reduce((min, it) => (it > this.now && it < min ? it : min), this.resendAt);
    return [...this.effects.splice(0), { kind: "wake", at: Nanos.of(at) }];
  }

  private addTransaction(transaction: TransactionMetadata | undefined): void {
    if (transaction === undefined) return;
    if (this.blocks.add(transaction))
      this.effects.push({ kind: "persist", record: { kind: "body", transaction, arrived: this.now } });
    else this.effects.push({ kind: "release", txids: [transaction.txid] });
  }

  private receive(from: PeerKey, message: Message): void {
    if (message.kind === "finality" && message.finality.height === this.height)
      this.state.finality = message.finality;
    // The host also accepts signatures for the next epoch, which must not be merged with those of this one.
    if ((message.kind !== "custom" && message.kind !== "final") || message.epoch !== EPOCH) return;
    const votes = [this.votes, this.nextVotes][message.height - this.height];
    if (message.kind === "final") votes?.addFinal(message);
    else if (message.name === "status") this.serve(from, message.height);
    else if (message.name !== "value") votes?.add(message, votes === this.votes ? this.state.round : 0);
    else if (votes === this.votes) this.state.offers.set(bytesToKey(from), message);
  }

  /** Sends a final height to a peer that is still working on it. */
  private serve(to: PeerKey, height: number): void {
    const final = this.history[height - 1];
    if (final === undefined || (this.served.get(bytesToKey(to)) ?? 0) >= height) return;
    this.served.set(bytesToKey(to), height);
    this.effects.push({ kind: "send", to, message: final.value });
    this.effects.push({ kind: "send", to, message: { kind: "finality", finality: final.finality } });
  }

  /** Takes one step of the round. Returns false if it must wait. */
  private vote(): boolean {
    const { state, votes } = this;
    const { round } = state;
    if (state.decided !== undefined || this.self === undefined) return false;
    if (votes.joinedRound > round) return this.startRound(votes.joinedRound);
    const isNil = votes.at("precommit", round).some((it) => it.body.length === 0 && votes.isQuorum(it));
    if (isNil || (votes.hasVoted("precommit", round) && this.hasTimedOut("precommit")))
      return this.startRound(round + 1);
    if (!state.signedIn("prevote", round)) return this.propose() || this.prevote();
    return !state.signedIn("precommit", round) && this.precommit();
  }

  private startRound(round: number): true {
    this.state.round = round;
    this.state.deadlines.clear();
    this.effects.push({ kind: "observe", event: { kind: "newView", view: View.of(round) } });
    return true;
  }

  /** The timeouts grow with the round, until they are long enough for the network. */
  private hasTimedOut(step: Step): boolean {
    const { viewTimeout, viewTimeoutMax } = this.config.params;
    const timeout = (viewTimeout * BigInt(this.state.round + 4)) / (step === "proposal" ? 4n : 16n);
    const deadline =
      this.state.deadlines.get(step) ?? this.now + (timeout < viewTimeoutMax ? timeout : viewTimeoutMax);
    this.state.deadlines.set(step, deadline);
    return this.now >= deadline;
  }

  /** The proposer repeats the latest value that a quorum prevoted for, because others may be locked on it. */
  private propose(): boolean {
    const { round } = this.state;
    if (this.committee.leaderOf(this.height + round) !== this.self || this.state.signedIn("proposal", round))
      return false;
    const quorum = this.votes.latestQuorum("prevote");
    const known = quorum && this.valueOf(quorum.body);
    if (quorum === undefined || known === undefined)
      return (
        this.now >= this.blocks.dueAt &&
        this.sign("proposal", encode(valueSchema, this.blocks.propose(this.now)))
      );
    this.effects.push({ kind: "broadcast", message: quorum });
    return this.sign("proposal", known.message.body);
  }

  private prevote(): boolean {
    const { state, votes } = this;
    const [proposal] = votes.at("proposal", state.round);
    const known = proposal && votes.valueOf(votes.idOf(proposal));
    if (known !== undefined && this.hasBodies(known)) {
      const { lock } = state;
      const quorum = votes.latestQuorum("prevote");
      const isUnlocked =
        lock === undefined ||
        equalBytes(lock.body, known.id) ||
        (quorum !== undefined && quorum.view > lock.view && equalBytes(quorum.body, known.id));
      return this.sign("prevote", isUnlocked && this.blocks.isValid(known.value, this.now) ? known.id : NIL);
    }
    // An idle chain does not time out its proposer.
    const isNeeded = this.now >= this.blocks.dueAt || votes.all.some((it) => it.view === state.round);
    return isNeeded && this.hasTimedOut("proposal") && this.sign("prevote", NIL);
  }

  private precommit(): boolean {
    const { state, votes } = this;
    const quorum = votes.at("prevote", state.round).find((it) => votes.isQuorum(it));
    const known = quorum && this.valueOf(quorum.body);
    if (quorum !== undefined && known !== undefined && this.hasBodies(known)) {
      // After a restart, this validator may be the only one that can show why it is locked.
      this.store(known);
      this.effects.push({ kind: "persist", record: { kind: "custom", message: quorum } });
      return this.sign("precommit", known.id);
    }
    const isNil =
      quorum?.body.length === 0 || (votes.hasVoted("prevote", state.round) && this.hasTimedOut("prevote"));
    return isNil && this.sign("precommit", NIL);
  }

  private sign(name: Step, body: Uint8Array): true {
    const unsigned = { name, epoch: EPOCH, view: View.of(this.state.round), height: this.height, body };
    const signature = this.config.signer.sign(customDigest(this.config.chain, unsigned));
    const signers = this.self === undefined ? [] : [{ validator: this.self, signature }];
    const message: Custom = { kind: "custom", ...unsigned, signers };
    this.state.signed.push(message);
    // The host sends the message only once the record is durable, and then also returns it to this replica.
    this.effects.push(
      { kind: "persist", record: { kind: "custom", message } },
      { kind: "broadcast", message },
    );
    return true;
  }

  private valueOf(id: Uint8Array): KnownValue | undefined {
    const offer = [...this.state.offers.values()].find((it) => equalBytes(this.votes.idOf(it), id));
    if (offer !== undefined) this.votes.addValue(offer);
    return this.votes.valueOf(id);
  }

  private store({ id, message }: KnownValue): void {
    if (!this.stored.has(bytesToKey(id)))
      this.effects.push({ kind: "persist", record: { kind: "custom", message } });
    this.stored.add(bytesToKey(id));
  }

  /** Fetches the bodies that gossip has not brought in time. */
  private hasBodies({ value }: KnownValue): boolean {
    const txids = this.blocks.missing(value);
    if (txids.length === 0 || this.now < this.state.fetchAt) return txids.length === 0;
    if (this.state.fetchAt > 0n) {
      const peers = this.committee.keys.filter((it) => !equalBytes(it, this.config.signer.publicKey));
      const first = Number(this.now % BigInt(Math.max(1, peers.length)));
      this.effects.push({ kind: "fetch", txids, from: [...peers.slice(first), ...peers.slice(0, first)] });
    }
    this.state.fetchAt = this.now + this.config.params.fetchAfter;
    return false;
  }

  /** The value of a quorum of precommits, or the offered value that a finality certificate confirms. */
  private get decision(): KnownValue | undefined {
    const { votes, state } = this;
    const quorum = votes.latestQuorum("precommit");
    if (quorum !== undefined) return this.valueOf(quorum.body);
    for (const offer of state.finality === undefined ? [] : state.offers.values()) {
      const known = this.valueOf(votes.idOf(offer));
      if (
        known !== undefined &&
        state.finality &&
        equalBytes(this.blocks.digestOf(known), state.finality.digest)
      )
        return known;
    }
    return undefined;
  }

  private decide(): boolean {
    const known = this.state.decided === undefined ? this.decision : undefined;
    if (known === undefined || !this.hasBodies(known)) return false;
    this.store(known);
    this.deliver(known);
    return true;
  }

  private deliver(known: KnownValue): Block {
    const { block, expired } = this.blocks.append(known);
    this.state.decided = { known, block };
    this.effects.push({ kind: "deliver", block }, { kind: "release", txids: expired });
    return block;
  }

  private signFinal(stateRoot: FinalBody["stateRoot"]): void {
    const { chain, signer } = this.config;
    if (this.state.decided === undefined) return;
    const { height, digest, blockHash } = this.state.decided.block;
    const result = {
      epoch: EPOCH,
      height,
      digest,
      blockHash,
      stateRoot,
      validatorsSince: EPOCH,
      nextValidatorsHash: undefined,
      liveHash: undefined,
    };
    this.state.result = result;
    if (this.self === undefined || this.state.finality !== undefined) return;
    const signature = signer.sign(finalDigest(chain, result));
    this.effects.push({
      kind: "broadcast",
      message: { kind: "final", ...result, validator: this.self, signature },
    });
  }

  /** Moves to the next height once a quorum has signed the state that this host computed. */
  private finish(): boolean {
    const { decided, result, finality: received } = this.state;
    if (decided === undefined || result === undefined) return false;
    const digestOf = (it: FinalBody) => bytesToKey(finalDigest(this.config.chain, it));
    if (received === undefined && this.votes.finalVotes.length < this.committee.quorum) return false;
    const signers = this.votes.finalVotes
      .filter((it) => digestOf(it) === digestOf(result))
      .map(({ validator, signature }) => ({ validator, signature }));
    const finality = received ?? { ...result, signers };
    if (finality.signers.length < this.committee.quorum || digestOf(finality) !== digestOf(result))
      return false;
    this.effects.push({ kind: "persist", record: { kind: "finality", finality } });
    this.advance(decided.known, decided.block, finality);
    // A peer that had the certificate may be further ahead.
    if (received !== undefined) this.sendStatus();
    return true;
  }

  private advance(
    { message: value, value: { txids } }: KnownValue,
    { height, cut }: Block,
    finality: FinalityCertificate,
  ): void {
    this.effects.push(
      { kind: "final", height, finality },
      { kind: "archive", block: { cut, finality, batches: [] } },
      { kind: "release", txids },
    );
    this.history.push({ value, finality });
    this.stored.clear();
    if (this.state.round > 0) this.startRound(0);
    this.state = new HeightState();
    [this.votes, this.nextVotes] = [this.nextVotes, new Votes(this.config.chain, this.committee)];
  }

  private sendStatus(): void {
    const status = {
      name: "status",
      epoch: EPOCH,
      view: View.of(0),
      height: this.height,
      body: NIL,
      signers: [],
    };
    this.effects.push({ kind: "broadcast", message: { kind: "custom", ...status } });
  }

  /** Tendermint assumes gossip: every message that one correct validator receives eventually reaches all. */
  private resend(): void {
    const { votes, state } = this;
    this.resendAt = this.now + this.config.params.resendInterval;
    this.served.clear();
    this.sendStatus();
    if (this.self === undefined) return;
    const quorums = [votes.latestQuorum("prevote"), votes.latestQuorum("precommit")].flatMap(
      (it) => it ?? [],
    );
    const values = quorums.slice(-1).flatMap((it) => votes.valueOf(it.body)?.message ?? []);
    const recent = votes.all.filter((it) => it.view >= state.round - 1 && !quorums.includes(it));
    const finals = votes.finalVotes.filter((it) => it.validator === this.self);
    for (const message of [...quorums, ...values, ...recent, ...finals])
      this.effects.push({ kind: "broadcast", message });
  }

  /** Replays the WAL. The host's state may be older than the WAL, so every final block is delivered again. */
  private restore({ records, observeOnly }: RecoveredState): void {
    if (!observeOnly) this.self = this.committee.indexOf(this.config.signer.publicKey);
    for (const record of records) {
      if (record.kind === "body") this.blocks.add(record.transaction);
      else if (record.kind === "custom") this.restoreMessage(record.message);
      else if (record.kind === "finality") {
        this.state.finality = record.finality;
        const known = this.decision;
        if (known === undefined) {
          this.effects.push({
            kind: "halt",
            diagnosis: "The WAL was written by another consensus protocol.",
          });
          return;
        }
        this.advance(known, this.deliver(known), record.finality);
      }
    }
  }

  private restoreMessage(message: Custom): void {
    const { state } = this;
    if (message.name === "value") state.offers.set(bytesToKey(this.votes.idOf(message)), message);
    const isOwn = message.signers.length === 1 && message.signers[0]?.validator === this.self;
    if (isOwn) state.signed.push(message);
    if (isOwn) state.round = Math.max(state.round, message.view);
    this.votes.add(message, state.round);
  }
}
