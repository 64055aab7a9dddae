import { assert, bytesToKey, type Digest, equalBytes, Height } from "@touchmark/core";
import type { Sightings } from "../intake/sightings.ts";
import type { OrderPoint } from "../order/point.ts";
import type { Cut, MessageOf, PrepareCertificate, Vote } from "../protocol/messages.ts";
import type { AgreementRules } from "../protocol/rules.ts";
import { cutDigest, voteDigest } from "../protocol/signing.ts";
import type { PeerKey } from "../state/io.ts";
import type { ReplicaState } from "../state/replica-state.ts";
import type { Requests } from "../sync/requests.ts";
import type { Delivery } from "./delivery.ts";
import type { Inclusion } from "./inclusion.ts";
import type { Instance, Instances, Proposal } from "./instance.ts";
import { isWorthVoting, type OpenChain, type OpenCut } from "./open-chain.ts";
import type { PostponedCommits } from "./postponed-commits.ts";

interface VotingContext {
  readonly state: ReplicaState;
  readonly instances: Instances;
  readonly open: Pick<OpenChain, "add" | "evaluate" | "find" | "retain">;
  readonly requests: Pick<Requests, "batches" | "bodies" | "cut">;
  readonly sightings: Pick<Sightings, "ownersOf">;
  readonly inclusion: Pick<Inclusion, "findOmittedLane" | "onProposal">;
  readonly delivery: Pick<Delivery, "base" | "blockAt">;
  readonly postponedCommits: Pick<PostponedCommits, "add" | "release">;
  /** P-4: the digest of the cut that this view must re-propose at the height. */
  chosenAt(height: number): Digest | undefined;
}

/**
 * The PBFT voting phases. A replica sends PREPARE for a valid PRE-PREPARE from the view's leader, and COMMIT
 * after a quorum of PREPAREs. A quorum of COMMITs commits the height. The cut must also be "useful": its
 * block either has transactions or serves another purpose, such as running a ledger timer.
 */
export class Voting {
  private readonly context: VotingContext;
  /** P-7: cuts and certificates already written to the WAL, with their heights. */
  private readonly persisted = new Map<string, number>();

  constructor(context: VotingContext) {
    this.context = context;
  }

  private get rules(): AgreementRules {
    return this.context.state.rules.agreement;
  }

  /** P-6: to bound memory, messages are stored only for the 2 × `window` heights above the final one. */
  private isBuffered(height: number): boolean {
    const { finalHeight, params } = this.context.state;
    return height > finalHeight && height <= finalHeight + 2 * params.window;
  }

  onPreprepare(message: Proposal["message"]): void {
    const { state } = this.context;
    if (!this.isBuffered(message.cut.height)) return;
    const digest = cutDigest(state.chain, message.epoch, message.cut);
    const leader = state.committee.leaderOf(message.view);
    const arrivedAt = state.now;
    const proposal: Proposal = { message, digest, arrivedAt, incompleteAt: undefined, rejection: undefined };
    const added = this.context.instances.at(message.cut.height).addProposal(leader, proposal);
    if (added === "older") return;
    this.context.open.add(message.cut, digest);
    if (added === "replaced") this.forgetReplaced();
    if (message.parentCertificate !== undefined) this.adoptCertificate(message.parentCertificate);
    if (message.view === state.view) this.context.inclusion.onProposal(message.cut);
  }

  /** P-6: discards cuts that only superseded proposals and certificates referred to. */
  private forgetReplaced(): void {
    const { view } = this.context.state;
    for (const instance of this.context.instances.all) instance.certificates.forgetBelow(view);
    this.context.open.retain(({ cut, digest }) => {
      const chosen = this.context.chosenAt(cut.height);
      if (chosen !== undefined && equalBytes(chosen, digest)) return true;
      return this.context.instances.find(cut.height)?.references(digest) === true;
    });
  }

  /** Returns true if the vote completes a quorum. */
  onVote(vote: Vote): boolean {
    // P-13: a validator that sends its COMMIT needs those of the others.
    if (vote.kind === "commit") this.context.postponedCommits.release(vote.height);
    if (!this.isBuffered(vote.height)) return false;

    const instance = this.context.instances.at(vote.height);
    const ballot = vote.kind === "prepare" ? instance.prepares : instance.commits;
    if (!ballot.add(vote)) return false;

    const existing = vote.kind === "prepare" ? instance.certificates.forView(vote.view) : instance.committed;
    if (existing !== undefined) return false;
    const { committee } = this.context.state;
    const quorum = ballot.quorum(committee, vote.view, this.rules.quorum(committee));
    if (quorum === undefined) return false;

    const { epoch, view, height } = vote;
    if (vote.kind === "prepare") this.adoptCertificate({ epoch, view, height, ...quorum });
    else instance.committed = { kind: "committed", epoch, view, height, ...quorum };
    return true;
  }

  /** P-6: accepts a commit certificate assembled by another replica. */
  onCommitted(from: PeerKey, message: MessageOf<"committed">): void {
    const { height, digest } = message;
    if (!this.isBuffered(height)) return;
    const instance = this.context.instances.at(height);
    if (instance.committed !== undefined) return;
    instance.committed = message;
    if (height > this.context.state.delivered.height && this.context.open.find(digest) === undefined) {
      this.context.requests.cut(height, digest, [from]);
    }
  }

  adoptCertificate(certificate: PrepareCertificate): void {
    if (certificate.epoch !== this.context.state.committee.epoch || !this.isBuffered(certificate.height)) {
      return;
    }
    const instance = this.context.instances.at(certificate.height);
    if (!instance.certificates.add(certificate)) return;
    if (this.context.open.find(certificate.digest) === undefined) {
      const from = certificate.signers.map((it) => this.context.state.committee.keyOf(it.validator));
      this.context.requests.cut(certificate.height, certificate.digest, from);
    }
    this.context.state.out.observe({ kind: "prepared", view: certificate.view, height: certificate.height });
  }

  /**
   * Sends every vote that has become possible, lowest height first. P-1: a replica never votes in a view that
   * it has left, so its VIEW-CHANGE accounts for all its COMMITs.
   */
  voteReady(): void {
    const { state } = this.context;
    if (state.self === undefined || !state.viewActive || state.halted) return;
    for (let height = this.context.delivery.base.height + 1; state.windowOpen(height); height++) {
      const instance = this.context.instances.find(height);
      if (instance === undefined) continue;
      this.prepare(instance);
      this.commit(instance);
    }
  }

  /**
   * P-1: returns this view's certificates for all heights between the last final one and `height`, if they
   * form a chain that ends at `parent`. Certificates of earlier views do not count, because an intermediate
   * view may have certified a different cut.
   */
  private chainBelow(height: number, parent: Digest): readonly PrepareCertificate[] | undefined {
    const { state, instances, delivery } = this.context;
    const { base } = delivery;
    const chain: PrepareCertificate[] = [];
    let expected: Digest = parent;
    for (let h = height - 1; h > base.height; h--) {
      const certificate = this.rules.certificateOf(instances.find(h)?.certificates, state.view);
      if (certificate === undefined || !equalBytes(certificate.digest, expected)) return undefined;
      const cut = this.cutOf(Height.of(h), certificate.digest);
      if (cut === undefined) return undefined;
      chain.push(certificate);
      expected = cut.parent;
    }
    return equalBytes(expected, base.digest) ? chain.reverse() : undefined;
  }

  private cutOf(height: Height, digest: Digest): Cut | undefined {
    return this.context.open.find(digest)?.cut ?? this.deliveredCut(height, digest);
  }

  /**
   * Sends PREPARE for the leader's proposal at this height, once it is valid and its parent chain is known. The
   * cut is written to the WAL before the vote (P-7).
   */
  private prepare(instance: Instance): void {
    const { state } = this.context;
    // P-1: a view certifies at most one cut per height, because any two quorums share a correct validator,
    // which sends only one PREPARE there.
    if (instance.preparedIn !== undefined && instance.preparedIn >= state.view) return;

    const proposal = instance.proposalOf(state.committee.leaderOf(state.view), state.view);
    if (proposal === undefined || proposal.rejection !== undefined) return;
    const { cut } = proposal.message;
    if (this.rules.isChained && this.chainBelow(instance.height, cut.parent) === undefined) return;

    const open = this.context.open.add(cut, proposal.digest);
    const chosen = this.context.chosenAt(instance.height);
    // P-4: an earlier view may have committed the chosen cut, so no other cut may be certified here.
    if (chosen !== undefined && !equalBytes(chosen, proposal.digest)) {
      this.reject(proposal, "P-4 NOT THE CHOSEN CUT");
      return;
    }
    if (!this.checkProposal(open, proposal, chosen !== undefined)) return;

    this.persistCut(cut, open.digest);
    state.batching.onPrepare(instance.height, {
      transactions: open.point?.transactions.length ?? 0,
      span: cut.horizon - (open.point?.parentHorizon ?? cut.horizon),
    });
    this.sign("prepare", instance, proposal.digest);
  }

  private checkProposal(open: OpenCut, proposal: Proposal, isChosen: boolean): boolean {
    const { height } = open.cut;
    // P-4: a height that is delivered but not final is voted on again after a view change.
    if (height <= this.context.state.delivered.height) {
      return this.deliveredCut(height, proposal.digest) !== undefined;
    }
    // K-2: a recovery cut replaces validator keys, so a leader must never be able to get one certified.
    if (open.cut.recovery !== undefined) {
      this.reject(proposal, "K-2 RECOVERY");
      return false;
    }
    const point = this.validate(open, proposal);
    if (point === undefined) return false;
    // A quorum already found a re-proposed cut complete (V-2) and useful (V-3) in an earlier view.
    return isChosen || this.checkFairAndUseful(open, point, proposal);
  }

  private reject(proposal: Proposal, reason: string): void {
    proposal.rejection = reason;
    const { view, cut } = proposal.message;
    this.context.state.out.observe({ kind: "rejectedCut", view, height: cut.height, reason });
  }

  /**
   * Validates the cut (C-1 to C-3). Requests any missing data (V-1), from the leader first. PREPARE waits
   * for that data, so f + 1 correct validators can supply it for every certified cut.
   */
  private validate(open: OpenCut, proposal: Proposal): OrderPoint | undefined {
    const { state, requests, sightings } = this.context;
    const leader = state.leaderKey;
    const evaluation = this.context.open.evaluate(open);
    const isIncomplete = evaluation.kind === "needsBatches" || evaluation.kind === "needsBodies";
    if (isIncomplete) proposal.incompleteAt = state.now;
    switch (evaluation.kind) {
      case "ready":
        return evaluation.point;
      case "invalid":
        this.reject(proposal, evaluation.reason);
        return undefined;
      case "needsBatches":
        requests.batches(evaluation.ids, [leader]);
        return undefined;
      case "needsBodies":
        requests.bodies(evaluation.records, (record) => [leader, ...sightings.ownersOf(record)], 0n);
        return undefined;
      case "needsParent":
        return undefined;
    }
  }

  /** Rejects a cut that omits an overdue batch (V-2). Does not vote for a needless empty block (V-3). */
  private checkFairAndUseful(open: OpenCut, point: OrderPoint, proposal: Proposal): boolean {
    const { state } = this.context;
    const lane = this.context.inclusion.findOmittedLane(open, point, proposal.arrivedAt);
    if (lane !== undefined) this.reject(proposal, `V-2 lane ${state.committee.indexOf(lane)}`);
    else if (!this.rules.isFreshEnough(state.now - point.horizon)) this.reject(proposal, "TOO OLD");
    else return isWorthVoting(state, point, open.tipsAdvance);
    return false;
  }

  private commit(instance: Instance): void {
    const { state } = this.context;
    if (instance.committedIn !== undefined && instance.committedIn >= state.view) return;
    const certificate = instance.certificates.forView(state.view);
    if (certificate === undefined) return;
    const cut = this.cutOf(instance.height, certificate.digest);
    if (cut === undefined) return;
    const chain = this.chainBelow(instance.height, cut.parent);
    if (this.rules.isChained && chain === undefined) return;
    // P-7: before COMMIT, persist the certificate and cut of every height above the last final one. A
    // VIEW-CHANGE after a restart then still carries the whole chain that this vote may have committed.
    for (const it of [...(chain ?? []), certificate]) this.persistCertified(it);
    this.sign("commit", instance, certificate.digest);
  }

  private deliveredCut(height: Height, digest: Digest): Cut | undefined {
    const block = this.context.delivery.blockAt(height);
    return block !== undefined && equalBytes(block.digest, digest) ? block.cut : undefined;
  }

  private persistCertified(certificate: PrepareCertificate): void {
    const cut = this.cutOf(certificate.height, certificate.digest);
    if (cut !== undefined) this.persistCut(cut, certificate.digest);
    const key = `${certificate.view}/${bytesToKey(certificate.digest)}`;
    if (this.persisted.has(key)) return;
    this.persisted.set(key, certificate.height);
    this.context.state.out.persist({ kind: "certificate", certificate });
  }

  private persistCut(cut: Cut, digest: Digest): void {
    const key = bytesToKey(digest);
    const open = this.context.open.find(digest);
    if (open !== undefined) open.isPersisted = true;
    if (this.persisted.has(key)) return;
    this.persisted.set(key, cut.height);
    this.context.state.out.persist({ kind: "cut", epoch: this.context.state.committee.epoch, cut });
  }

  private sign(kind: "prepare" | "commit", instance: Instance, digest: Digest): void {
    const { state } = this.context;
    const { self } = state;
    if (self === undefined) return;

    assert(state.viewActive, "P-1: a vote needs an active view");
    assert(
      instance.height > state.finalHeight && state.windowOpen(instance.height),
      "P-2: a vote must be within the window",
    );
    assert(this.persisted.has(bytesToKey(digest)), "P-7: a cut must be in the WAL before a vote for it");

    instance.recordVote(kind, state.view);
    const at = { epoch: state.committee.epoch, view: state.view, height: instance.height, digest };
    const signature = state.signer.sign(voteDigest(state.chain, kind, at));
    const message: Vote = { kind, ...at, validator: self, signature };

    state.out.persist({ kind: "sent", message });
    if (kind === "commit") this.context.postponedCommits.add(message);
    else state.out.broadcast(message);
  }

  /**
   * P-4: for VIEW-CHANGE, each non-final height's highest prepare certificate of an earlier view. `window`
   * heights are enough, because the replica has voted no further (P-2).
   */
  get prepared(): readonly { cut: Cut; certificate: PrepareCertificate }[] {
    const { state } = this.context;
    // Start at the highest finality certificate. After a restart, execution may be far behind it.
    const from = this.rules.carriesAboveHighestFinality
      ? this.context.delivery.base.height
      : state.finalHeight;
    const prepared: { cut: Cut; certificate: PrepareCertificate }[] = [];
    for (let height = from + 1; height <= from + state.params.window; height++) {
      const certificate = this.context.instances.find(height)?.certificates.highestBelow(state.view);
      if (certificate === undefined) continue;
      const cut = this.cutOf(Height.of(height), certificate.digest);
      if (cut !== undefined) prepared.push({ cut, certificate });
    }
    return prepared;
  }

  forgetPersisted(): void {
    this.persisted.clear();
  }

  forgetFinal(height: Height): void {
    for (const [key, persistedHeight] of this.persisted) {
      if (persistedHeight <= height) this.persisted.delete(key);
    }
  }
}
