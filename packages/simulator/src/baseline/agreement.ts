/**
 * Voting in the *baseline*: ordinary PBFT whose leader picks the order, used for comparison with Touchmark.
 */
import {
  type Block,
  type Committee,
  type Cut,
  cutDigest,
  type ExecutionResult,
  type FinalityCertificate,
  finalDigest,
  type MessageOf,
  type Prepared,
  type ReplicaConfig,
  type SignedOnce,
  type ValidatorIndex,
  type ValidatorKey,
  voteDigest,
} from "@touchmark/consensus";
import { Ballot, FinalBallot, type Outbox } from "@touchmark/consensus/internal";
import { bytesToKey, type Digest, Epoch, equalBytes, Height, type Nanos, SECOND } from "@touchmark/core";
import { createLeaderBatch, type LeaderChain } from "./chain.ts";
import type { LeaderViews } from "./view-change.ts";

/** A replica's state for one height that is not final yet. */
export class Round {
  readonly prepares = new Ballot();
  readonly commits = new Ballot();
  readonly finals = new FinalBallot();
  readonly proposals = new Map<number, MessageOf<"preprepare">>();
  /** The prepare certificate from the highest view. */
  prepared: Prepared | undefined;
  /** The latest views in which this replica proposed and voted. */
  proposedIn = -1;
  preparedIn = -1;
  committedIn = -1;
  finality: FinalityCertificate | undefined;
  block: Block | undefined;
  executed: ExecutionResult | undefined;
  hasSentFinal = false;
  /** When missing data was last requested. */
  requestedAt: Nanos | undefined;
  private readonly cuts = new Map<string, Cut>();

  addCut(cut: Cut, digest: Digest): void {
    this.cuts.set(bytesToKey(digest), cut);
  }

  cutOf(digest: Digest): Cut | undefined {
    return this.cuts.get(bytesToKey(digest));
  }
}

/** The baseline never changes its validator set. */
export const EPOCH = Epoch.of(0);
/** Keeps votes for the current height and the next one, because peers may already be there. */
const HEIGHTS_RETAINED = 2;
/** A block from a leader whose clock is further ahead would make every later transaction expire. */
const LEADER_AHEAD_MAX = 10n * SECOND;

export interface LeaderParts {
  readonly config: ReplicaConfig;
  readonly committee: Committee;
  readonly chain: LeaderChain;
  readonly views: LeaderViews;
  readonly out: Outbox;
}

/**
 * PBFT's normal case, one height at a time: propose, prepare, commit, deliver, and send FINAL after
 * execution.
 */
export class LeaderAgreement {
  now: Nanos;
  /** Undefined for a follower, which signs nothing. */
  self: ValidatorIndex | undefined;
  finality: FinalityCertificate | undefined;
  executed: ExecutionResult | undefined;
  /** P-6: this replica's messages for the current height and view, retained for resending. */
  sentMessages: SignedOnce[] = [];
  private readonly parts: LeaderParts;
  private readonly rounds = new Map<number, Round>();
  /** Called when a height is delivered or becomes final. */
  private readonly onProgress: () => void;

  constructor(parts: LeaderParts, onProgress: () => void) {
    this.parts = parts;
    this.onProgress = onProgress;
    this.now = parts.config.genesis.time;
  }

  get finalHeight(): number {
    return this.finality?.height ?? 0;
  }

  /** The only height that is open for voting. */
  get open(): Height {
    return Height.of(this.finalHeight + 1);
  }

  get ownKey(): ValidatorKey {
    return this.parts.committee.keyOf(this.self ?? this.parts.views.leader);
  }

  roundAt(height: number): Round | undefined {
    if (height <= this.finalHeight || height > this.finalHeight + HEIGHTS_RETAINED) return undefined;
    const round = this.rounds.get(height) ?? new Round();
    this.rounds.set(height, round);
    return round;
  }

  digestOf(cut: Cut): Digest {
    return cutDigest(this.parts.config.chain, EPOCH, cut);
  }

  broadcastSigned(message: SignedOnce): void {
    this.sentMessages.push(message);
    this.parts.out.persistAndBroadcast(message);
  }

  /** Whether the leader has a reason to propose: a pending transaction or a due timer. */
  get hasWorkToPropose(): boolean {
    return this.parts.chain.hasPending || this.isTimerDue;
  }

  private get isTimerDue(): boolean {
    const timer = this.executed?.nextTimerDue;
    return timer !== undefined && timer <= this.now;
  }

  /** Takes every protocol step that has become possible. */
  advance(): void {
    let height: number;
    do {
      height = this.finalHeight;
      const round = this.roundAt(this.open);
      if (round === undefined) return;
      this.prepare(round);
      this.commit(round);
      this.deliver(round);
      this.finalize(round);
    } while (this.finalHeight > height);
    this.propose();
  }

  /** P-2: a validator may vote only if it is not changing view and has executed the previous height. */
  private get mayVote(): boolean {
    const executed = this.executed?.height ?? 0;
    return this.self !== undefined && this.parts.views.isEstablished && executed >= this.finalHeight;
  }

  private propose(): void {
    const { config, views, out } = this.parts;
    const { view } = views;
    const round = this.roundAt(this.open);
    const leads = this.mayVote && views.leader === this.self;
    if (!leads || round === undefined || round.proposedIn >= view) return;
    const cut = views.chosenAt(this.open)?.cut ?? this.createCut();
    if (cut === undefined) return;
    round.proposedIn = view;
    const { height } = cut;
    const digest = this.digestOf(cut);
    const at = { epoch: EPOCH, view, height, digest };
    const signature = config.signer.sign(voteDigest(config.chain, "preprepare", at));
    this.broadcastSigned({
      kind: "preprepare",
      epoch: EPOCH,
      view,
      cut,
      parentCertificate: undefined,
      signature,
    });
    out.observe({ kind: "proposed", view, height, digest });
  }

  /** Builds a new block in the order chosen by the leader. */
  private createCut(): Cut | undefined {
    const { config, chain, out } = this.parts;
    if (chain.tip.height !== this.finalHeight) return undefined;
    const next = chain.takeNext();
    if (next.length === 0 && !this.isTimerDue) return undefined;
    const { batch, cut } = createLeaderBatch(config, EPOCH, this.ownKey, chain.tip, next, this.now);
    chain.addBatch(batch);
    out.persist({ kind: "batch", batch });
    out.broadcast({ kind: "batch", batch });
    return cut;
  }

  private prepare(round: Round): void {
    const { views } = this.parts;
    const cut = round.proposals.get(views.view)?.cut;
    if (cut === undefined || !this.mayVote || round.preparedIn >= views.view) return;
    const digest = this.digestOf(cut);
    // If this height was already delivered, vote only for the delivered block.
    const isAcceptable =
      round.block === undefined ? this.fetchAndValidate(round, cut) : equalBytes(round.block.digest, digest);
    if (!isAcceptable || !views.allows(cut.height, digest)) return;
    round.preparedIn = views.view;
    this.vote("prepare", cut.height, digest);
  }

  private fetchAndValidate(round: Round, cut: Cut): boolean {
    if (!this.ensureAvailable(round, cut)) return false;
    const { chain, views } = this.parts;
    const isAhead = cut.horizon > this.now + LEADER_AHEAD_MAX && views.chosenAt(cut.height) === undefined;
    const batch = chain.batchForCut(cut);
    return !isAhead && batch !== undefined && chain.isTimely(batch);
  }

  private vote(kind: "prepare" | "commit", height: Height, digest: Digest): void {
    const { config, views } = this.parts;
    if (this.self === undefined) return;
    const at = { epoch: EPOCH, view: views.view, height, digest };
    const signature = config.signer.sign(voteDigest(config.chain, kind, at));
    this.broadcastSigned({ kind, ...at, validator: this.self, signature });
  }

  /** Whether the cut's batch and all its bodies are available. Requests any that are missing. */
  private ensureAvailable(round: Round, cut: Cut): boolean {
    const { config, committee, chain, views, out } = this.parts;
    const batch = chain.batchForCut(cut);
    const missing = batch === undefined ? [] : chain.missingOf(batch);
    if (batch !== undefined && missing.length === 0) {
      out.persist({ kind: "batch", batch });
      out.persist({ kind: "cut", epoch: EPOCH, cut });
      return true;
    }
    const { requestedAt } = round;
    if (requestedAt !== undefined && this.now < requestedAt + config.params.fetchAfter) return false;
    round.requestedAt = this.now;
    const [tip] = cut.tips;
    const lane = committee.keyOf(views.leader);
    if (missing.length > 0) {
      // The host asks only the first peer of each request, so a retry sends one request per validator.
      for (const peer of requestedAt === undefined ? [lane] : committee.keys) out.fetch(missing, [peer]);
    } else if (tip !== undefined) {
      out.broadcast({ kind: "getBatches", batches: [{ above: tip.seq, id: { lane, ...tip } }] });
    }
    return false;
  }

  private commit(round: Round): void {
    const { committee, views, out } = this.parts;
    const { view } = views;
    if (round.committedIn >= view || !views.isEstablished || this.self === undefined) return;
    const quorum = round.prepares.quorum(committee, view, committee.quorum);
    const cut = quorum === undefined ? undefined : round.cutOf(quorum.digest);
    if (quorum === undefined || cut === undefined) return;
    const { digest, signers } = quorum;
    const certificate = { epoch: EPOCH, view, height: cut.height, digest, signers };
    round.prepared = { cut, certificate };
    round.committedIn = view;
    out.persist({ kind: "cut", epoch: EPOCH, cut });
    out.persist({ kind: "certificate", certificate });
    this.vote("commit", cut.height, digest);
  }

  private deliver(round: Round): void {
    const { committee, chain, views, out } = this.parts;
    if (round.block !== undefined) return;
    const committed = round.commits.quorum(committee, views.view, committee.quorum)?.digest;
    const digest = round.finality?.digest ?? committed;
    const cut = digest === undefined ? undefined : round.cutOf(digest);
    if (digest === undefined || cut === undefined || !this.ensureAvailable(round, cut)) return;
    const batch = chain.batchForCut(cut);
    if (batch === undefined) return;
    round.block = chain.deliver(cut, digest, batch);
    out.push({ kind: "deliver", block: round.block });
    this.onProgress();
  }

  /** Sends FINAL after execution, and moves to the next height on a quorum of matching FINALs. */
  private finalize(round: Round): void {
    const { committee, chain, out } = this.parts;
    const { block, executed } = round;
    if (block === undefined) return;
    if (executed !== undefined && !round.hasSentFinal && this.self !== undefined) {
      round.hasSentFinal = true;
      this.sendFinal(block, executed, this.self);
    }
    const finality = round.finality ?? round.finals.certificate(committee.quorum);
    const batch = chain.batchOf(block.cut.tips[0]?.digest ?? block.digest);
    if (finality === undefined || batch === undefined) return;
    out.persist({ kind: "finality", finality });
    out.push({ kind: "final", height: block.height, finality });
    chain.settle({ cut: block.cut, batch, finality });
    this.rounds.delete(block.height);
    this.finality = finality;
    this.sentMessages = [];
    this.onProgress();
  }

  private sendFinal(block: Block, executed: ExecutionResult, validator: ValidatorIndex): void {
    const { chain, signer } = this.parts.config;
    const { digest, height, blockHash } = block;
    const { stateRoot } = executed;
    const body = {
      epoch: EPOCH,
      height,
      digest,
      blockHash,
      stateRoot,
      validatorsSince: EPOCH,
      nextValidatorsHash: undefined,
      liveHash: undefined,
    };
    this.broadcastSigned({
      kind: "final",
      ...body,
      validator,
      signature: signer.sign(finalDigest(chain, body)),
    });
  }
}
