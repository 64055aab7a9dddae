/**
 * Voting in the *baseline*: PBFT whose leader picks the order. It follows Touchmark's rules for pipelining
 * (P-1, P-2), batching (P-10), speculative execution (P-11) and postponed COMMITs (P-13).
 */
import {
  type Cut,
  type ExecutionResult,
  type FinalityCertificate,
  finalVoteDigest,
  type MessageOf,
  type SignedOnce,
  type SpeculativeResult,
  type ValidatorIndex,
  type Vote,
  voteDigest,
} from "@touchmark/consensus";
import { type Digest, equalBytes, type Height, type Nanos, SECOND, View } from "@touchmark/core";
import { type Candidate, type ChainTip, EPOCH } from "./chain.ts";
import { PostponedCommits } from "./postponed-commits.ts";
import { type LeaderParts, type Round, Rounds } from "./rounds.ts";

/** A block from a leader whose clock is further ahead would make every later transaction expire. */
const LEADER_AHEAD_MAX = 10n * SECOND;

export class LeaderAgreement {
  now: Nanos;
  /** Undefined for a follower, which signs nothing. */
  self: ValidatorIndex | undefined;
  readonly rounds: Rounds;
  readonly postponedCommits: PostponedCommits;
  /** P-10: when the leader proposes its next block, unless the block in flight becomes final first. */
  proposeAt = 0n;
  private executed: { readonly height: number; readonly nextTimerDue?: Nanos | undefined };
  /** The last height that the host knows to be final. */
  private reportedHeight = 0;
  private sent: SignedOnce[] = [];
  private readonly parts: LeaderParts;
  /** Called when a height is delivered or gets its finality certificate. */
  private readonly onProgress: (step: "delivered" | "final") => void;

  constructor(parts: LeaderParts, onProgress: (step: "delivered" | "final") => void) {
    const { genesis, params } = parts.config;
    this.parts = parts;
    this.onProgress = onProgress;
    this.now = genesis.time;
    this.rounds = new Rounds(parts);
    this.postponedCommits = new PostponedCommits(params, parts.out);
    this.executed = { height: 0, nextTimerDue: genesis.nextTimerDue };
  }

  get finalHeight(): Height {
    return this.parts.chain.finalTip.height;
  }

  get finality(): FinalityCertificate | undefined {
    return this.parts.chain.finals.get(this.finalHeight)?.finality;
  }

  /** P-6: this replica's signed messages that a peer may still need. */
  get unfinished(): readonly SignedOnce[] {
    return this.sent.filter((it) => this.isUnfinished(it));
  }

  private isUnfinished(message: SignedOnce): boolean {
    const { view, isEstablished } = this.parts.views;
    if (message.kind === "viewChange" || message.kind === "newView") {
      return message.view === view && !isEstablished;
    }
    if (message.kind === "final") return message.height > this.finalHeight;
    const { height } = message.kind === "preprepare" ? message.cut : message;
    return height > this.finalHeight && message.view === view;
  }

  /** Records a message that is in the WAL. */
  recordSigned(message: SignedOnce): void {
    this.sent = [...this.unfinished, message];
    if (message.kind === "viewChange" || message.kind === "newView") return;
    const { height } = message.kind === "preprepare" ? message.cut : message;
    this.rounds.at(height)?.recordSigned(message);
  }

  broadcastSigned(message: SignedOnce): void {
    this.recordSigned(message);
    this.parts.out.persistAndBroadcast(message);
  }

  /** P-5: whether a block is needed, and this replica is not itself the cause of the delay. */
  get waitsForLeader(): boolean {
    const { chain, views } = this.parts;
    if (this.executed.height < chain.tip.height) return false;
    const isProposed = this.rounds.find(this.finalHeight + 1)?.proposals.has(views.view) === true;
    return chain.hasPending || this.isTimerDue || isProposed || chain.tip.height > this.finalHeight;
  }

  get nextTimerDue(): Nanos | undefined {
    return this.executed.nextTimerDue;
  }

  private get isTimerDue(): boolean {
    return this.nextTimerDue !== undefined && this.nextTimerDue <= this.now;
  }

  onPreprepare({ cut, view, parentCertificate }: MessageOf<"preprepare">): void {
    const round = this.rounds.at(cut.height);
    if (round === undefined || round.proposals.has(view)) return;
    round.proposals.set(view, this.rounds.addCut(cut));
    if (parentCertificate !== undefined) {
      this.rounds.at(cut.height - 1)?.certificates.set(view, parentCertificate);
    }
  }

  onVote(vote: Vote): void {
    const { committee } = this.parts;
    const { kind, view, height } = vote;
    // P-13: a validator that sends its COMMIT needs those of the others.
    if (kind === "commit") this.postponedCommits.release(height);

    const round = this.rounds.at(height);
    const ballot = kind === "prepare" ? round?.prepares : round?.commits;
    ballot?.add(vote);
    const quorum = ballot?.quorum(committee, view, committee.quorum);
    if (round === undefined || quorum === undefined) return;
    if (kind === "prepare") round.certificates.set(view, { epoch: EPOCH, view, height, ...quorum });
    else round.committed = { view, digest: quorum.digest };
  }

  onSpeculated({ height, blockHash, stateRoot }: SpeculativeResult): void {
    const round = this.rounds.find(height);
    const block = round?.speculated;
    if (round === undefined || block === undefined || height <= this.executed.height) return;
    if (equalBytes(block.blockHash, blockHash)) round.result = { block, stateRoot };
  }

  onExecuted(executed: ExecutionResult): void {
    if (executed.height > this.executed.height) this.executed = executed;
    const round = this.rounds.find(executed.height);
    if (round?.delivered !== undefined) {
      round.result = { block: round.delivered, stateRoot: executed.stateRoot };
    }
  }

  /** Takes every protocol step that has become possible. */
  advance(): void {
    let before: number;
    do {
      before = this.finalHeight;
      while (this.deliverNext());
      this.voteInWindow();
      this.finalizeNext();
    } while (this.finalHeight > before);

    this.speculate();
    this.reportFinal();
    this.postponedCommits.tick(this.now, this.finalHeight);
  }

  /** P-1, P-2: a height gets a proposal and votes only if this view has certified every open height below it. */
  private voteInWindow(): void {
    const { chain, config, views } = this.parts;
    // P-4: the NEW-VIEW does not protect the cuts at or below its highest finality certificate.
    if (this.self === undefined || !views.isEstablished || this.finalHeight < views.baseHeight) return;

    const last = Math.min(this.finalHeight, this.executed.height) + config.params.window;
    let parent: ChainTip | undefined = chain.finalTip;
    while (parent !== undefined && parent.height < last) {
      const round: Round | undefined = this.rounds.at(parent.height + 1);
      if (round === undefined) return;
      this.propose(round, parent);
      this.prepare(round, parent, this.self);
      parent = this.commit(round, parent, this.self);
    }
  }

  private propose(round: Round, parent: ChainTip): void {
    const { config, views, out } = this.parts;
    const { view } = views;
    const { height } = round;
    if (views.leader !== this.self || round.proposedIn >= view) return;
    const cut = views.chosenAt(height)?.cut ?? this.createCut(round, parent);
    if (cut === undefined || !equalBytes(cut.parent, parent.digest)) return;

    const digest = this.rounds.addCut(cut);
    const signature = config.signer.sign(
      voteDigest(config.chain, "preprepare", { epoch: EPOCH, view, height, digest }),
    );
    const parentCertificate = this.rounds.find(parent.height)?.certificates.get(view);
    const message = { kind: "preprepare", epoch: EPOCH, view, cut, parentCertificate, signature } as const;
    this.broadcastSigned(message);
    out.observe({ kind: "proposed", view, height, digest });

    // The leader's PREPARE follows in this step, so the two messages share a disk write.
    this.onPreprepare(message);
    const isFull = this.rounds.blockOf(round, parent, digest, this.now)?.isFull === true;
    this.proposeAt = isFull ? this.now : this.now + config.params.batchingDelay;
  }

  /** Builds a new block in the order in which its transactions reached the leader. */
  private createCut(round: Round, parent: ChainTip): Cut | undefined {
    const { chain, out } = this.parts;
    const waitsForParent = parent.height > this.finalHeight && this.now < this.proposeAt;
    if (waitsForParent || round.delivered !== undefined) return undefined;

    // Until the parent is executed, a timer that is due may already have its block.
    const isTimerWaiting = this.isTimerDue && this.executed.height === parent.height;
    const transactions = chain.takeNext(parent);
    if (transactions.length === 0 && !isTimerWaiting) return undefined;

    const { cut, batches } = chain.createCut(parent, transactions, this.now);
    for (const batch of batches) chain.addBatch(batch);
    // This writes the batches to the WAL, so that the leader can still serve them after a restart.
    this.rounds.blockOf(round, parent, this.rounds.addCut(cut), this.now);
    for (const batch of batches) out.broadcast({ kind: "batch", batch });
    return cut;
  }

  private prepare(round: Round, parent: ChainTip, self: ValidatorIndex): void {
    const { views } = this.parts;
    const digest = round.proposals.get(views.view);
    if (digest === undefined || round.preparedIn >= views.view) return;

    // P-4: an earlier view may have committed the chosen cut, so no other cut may be certified here.
    const chosen = views.chosenAt(round.height)?.certificate.digest;
    if (chosen !== undefined && !equalBytes(chosen, digest)) return;

    const block = this.rounds.blockOf(round, parent, digest, this.now);
    if (block === undefined) return;
    if (chosen === undefined && block.horizon > this.now + LEADER_AHEAD_MAX) return;
    this.broadcastSigned(this.signVote("prepare", block, self));
  }

  /** Returns the block that this view has certified at this height. */
  private commit(round: Round, parent: ChainTip, self: ValidatorIndex): Candidate | undefined {
    const { views, out } = this.parts;
    const certificate = round.certificates.get(views.view);
    if (certificate === undefined) return undefined;
    const block = this.rounds.blockOf(round, parent, certificate.digest, this.now);
    if (block === undefined || round.committedIn >= views.view) return block;

    const message = this.signVote("commit", block, self);
    round.prepared = { cut: block.block.cut, certificate };
    out.persist({ kind: "certificate", certificate });
    out.persist({ kind: "sent", message });
    this.recordSigned(message);

    const isUnneeded =
      parent.height === this.finalHeight && round.commits.isEmpty && round.decided === undefined;
    this.postponedCommits.add(message, isUnneeded && !block.isFull, this.now, this.finalHeight);
    return block;
  }

  private signVote(kind: Vote["kind"], { height, digest }: Candidate, validator: ValidatorIndex): Vote {
    const { config, views } = this.parts;
    const at = { epoch: EPOCH, view: views.view, height, digest };
    return { kind, ...at, validator, signature: config.signer.sign(voteDigest(config.chain, kind, at)) };
  }

  /** P-11: executes the block after the last executed one as soon as this replica has sent PREPARE for it. */
  private speculate(): void {
    const { chain, views, out } = this.parts;
    const round = this.rounds.find(this.executed.height + 1);
    if (round?.preparedIn !== views.view || round.decided !== undefined) return;

    const digest = round.proposals.get(views.view);
    const block = digest === undefined ? undefined : this.rounds.blockOf(round, chain.tip, digest, this.now);
    if (block === undefined || block === round.speculated) return;
    round.speculated = block;
    out.push({ kind: "speculate", block: block.block });
  }

  private deliverNext(): boolean {
    const { chain, out } = this.parts;
    const round = this.rounds.find(chain.tip.height + 1);
    if (round?.decided === undefined) return false;
    round.delivered = this.rounds.blockOf(round, chain.tip, round.decided, this.now);
    if (round.delivered === undefined) return false;

    chain.deliver(round.delivered);
    out.push({ kind: "deliver", block: round.delivered.block });
    this.onProgress("delivered");
    return true;
  }

  /**
   * Only the height after the last final one gets FINAL votes. A certificate therefore proves that f + 1 correct
   * validators hold the parent's, and a replica that is behind can fetch one for every height.
   */
  private finalizeNext(): void {
    const { chain, out } = this.parts;
    const round = this.rounds.find(this.finalHeight + 1);
    if (round === undefined) return;
    this.sendFinals(round);

    const { finality, delivered } = round;
    if (finality === undefined || delivered === undefined) return;
    out.persist({ kind: "finality", finality });
    chain.settle({ candidate: delivered, finality });
    this.rounds.forget(round.height);
    this.onProgress("final");
  }

  /**
   * Sends the FINALs that are due for a round with a result: at most one in each view in which this validator
   * has committed the cut, and at most one without a view.
   */
  private sendFinals(round: Round): void {
    const { views } = this.parts;
    const { result, prepared } = round;
    if (this.self === undefined || result === undefined) return;

    // P-11: a signer has stored its COMMIT of this view, so a quorum of these FINALs decides the cut.
    const { view } = views;
    const isCertified =
      prepared !== undefined && equalBytes(prepared.certificate.digest, result.block.digest);
    const hasCommitted = isCertified && round.committedIn === view && prepared.certificate.view === view;
    if (hasCommitted && round.finalSentIn < view) {
      this.sendFinal(result.block, result.stateRoot, this.self, view);
    }

    // FINALs of different views never add up, but those without a view do.
    const needsPlain = round.finalSentIn < 0 || round.finals.hasVoteOutside(View.of(round.finalSentIn));
    const isExecuted = round.height <= this.executed.height && round.finality === undefined;
    if (isExecuted && needsPlain && !round.hasSentPlainFinal) {
      this.sendFinal(result.block, result.stateRoot, this.self);
    }
  }

  private sendFinal(block: Candidate, stateRoot: Digest, validator: ValidatorIndex, view?: View): void {
    const { chain, signer } = this.parts.config;
    const { height, digest, blockHash } = block;
    const epochFields = {
      epoch: EPOCH,
      validatorsSince: EPOCH,
      nextValidatorsHash: undefined,
      liveHash: undefined,
    };
    const body = { ...epochFields, height, digest, blockHash, stateRoot };
    const vote = view === undefined ? body : { ...body, view };
    this.broadcastSigned({
      kind: "final",
      ...vote,
      validator,
      signature: signer.sign(finalVoteDigest(chain, vote)),
    });
  }

  /** As in Touchmark, clients learn of a final block only after this host has executed it. */
  private reportFinal(): void {
    const { chain, out } = this.parts;
    while (this.reportedHeight < this.executed.height) {
      const finality = chain.finals.get(this.reportedHeight + 1)?.finality;
      if (finality === undefined) return;
      this.reportedHeight = finality.height;
      out.push({ kind: "final", height: finality.height, finality });
    }
  }
}
