import { assert, type Digest, equalBytes, type View } from "@touchmark/core";
import type { SpeculativeResult } from "../protocol/block.ts";
import type { FinalBody } from "../protocol/messages.ts";
import { finalVoteDigest } from "../protocol/signing.ts";
import type { ReplicaState } from "../state/replica-state.ts";
import type { Checkpoints } from "../sync/checkpoints.ts";
import type { Delivery } from "./delivery.ts";
import type { Instance, Instances } from "./instance.ts";
import type { OpenChain, OpenCut } from "./open-chain.ts";

interface FinalVotingContext {
  readonly state: ReplicaState;
  readonly instances: Instances;
  readonly open: Pick<OpenChain, "find">;
  readonly checkpoints: Pick<Checkpoints, "isDue">;
  readonly delivery: Pick<Delivery, "blockAt" | "nextBlock">;
}

/**
 * P-11: decides when the replica signs FINAL. The host executes a proposed block speculatively, so that a FINAL
 * can be signed with the COMMIT. Such a vote names its view, and counts only with others of that view. If the
 * validators' views differ, each also sends a plain FINAL, which has no view, once the block is committed.
 */
export class FinalVoting {
  private readonly context: FinalVotingContext;
  private readonly beforeEarlyFinal: () => void;

  constructor(context: FinalVotingContext, beforeEarlyFinal: () => void) {
    this.context = context;
    this.beforeEarlyFinal = beforeEarlyFinal;
  }

  /** Starts a speculative execution, and votes for its result, as soon as each is allowed. */
  advance(): void {
    const { state, instances } = this.context;
    const instance = instances.find(state.executedHeight + 1);
    if (instance === undefined || state.halted) return;
    this.speculate(instance);
    this.vote(instance);
  }

  private speculate(instance: Instance): void {
    const { state, open, delivery } = this.context;
    const { speculation } = instance;
    if (instance.preparedIn !== state.view || instance.decided !== undefined) return;
    const digest = instance.proposalOf(state.committee.leaderOf(state.view), state.view)?.digest;
    if (digest === undefined || (speculation && equalBytes(speculation.block.digest, digest))) return;
    const cut = open.find(digest);
    if (cut?.point === undefined || !equalBytes(cut.cut.parent, state.delivered.digest)) return;
    if (!this.allowsEarlyFinal(cut)) return;
    const block = delivery.nextBlock(cut, cut.point);
    instance.speculation = { block, body: undefined };
    state.out.push({ kind: "speculate", block });
  }

  /** At an epoch's end and at a checkpoint, FINAL also signs data that exists only after delivery. */
  allowsEarlyFinal({ cut, bytes }: OpenCut): boolean {
    const { state, checkpoints } = this.context;
    return cut.height !== state.epochEnd && !checkpoints.isDue(cut, bytes);
  }

  /** Ignores the result of a speculation that a later one has replaced. */
  onSpeculated({ height, blockHash, stateRoot }: SpeculativeResult): void {
    const speculation = this.context.instances.find(height)?.speculation;
    if (speculation === undefined || !equalBytes(speculation.block.blockHash, blockHash)) return;
    const { epoch, digest } = speculation.block;
    const { validatorsSince } = this.context.state;
    const absent = { nextValidatorsHash: undefined, liveHash: undefined };
    speculation.body = { epoch, height, digest, blockHash, stateRoot, validatorsSince, ...absent };
  }

  /** Sends the FINAL votes that have become possible at one height. */
  vote(instance: Instance): void {
    const { state } = this.context;
    if (state.self === undefined || state.halted || !this.isVoteNeeded(instance)) return;
    const { body: executed } = instance;
    const body = executed ?? instance.speculation?.body;
    if (body === undefined) return;
    // P-15: a second root from the same validator could complete a second certificate for this height.
    if (instance.hasSignedOtherThan(body)) return;

    if (this.mayVoteInView(instance, body)) {
      if (executed === undefined) this.beforeEarlyFinal();
      this.sign(instance, body, state.view);
    }
    const view = instance.finalSentIn;
    const needsPlain =
      view === undefined ||
      (state.rules.agreement.fallsBackToPlainFinal && instance.finals.hasVoteOutside(view));
    if (executed !== undefined && needsPlain && !instance.hasSentPlainFinal) this.sign(instance, executed);
  }

  /**
   * A Byzantine validator can complete a certificate for this replica alone, and leave the others one vote short.
   * A replica that is catching up has no proposal for the heights that are already final, and does not sign them.
   */
  private isVoteNeeded(instance: Instance): boolean {
    const { committee, highestFinalHeight, view } = this.context.state;
    if (instance.finality === undefined) return true;
    const hasProposal = instance.proposalOf(committee.leaderOf(view), view) !== undefined;
    return hasProposal && instance.height === highestFinalHeight;
  }

  private mayVoteInView(instance: Instance, body: FinalBody): boolean {
    const { state } = this.context;
    const { view } = state;
    if (!state.viewActive || (instance.finalSentIn ?? -1) >= view) return false;
    if (body.nextValidatorsHash !== undefined || body.liveHash !== undefined) return false;
    const certifies = (
      certificate: { readonly view?: View | undefined; readonly digest: Digest } | undefined,
    ) => certificate?.view === view && equalBytes(certificate.digest, body.digest);
    if (certifies(instance.committed) || certifies(instance.finality)) return true;
    // P-11: without such a certificate, a correct signer has stored its COMMIT first, so a quorum of these votes
    // decides the cut just as a quorum of COMMITs does.
    // K-5: the parent's certificate is in the WAL, so a recovery has at most one prepared block to consider.
    const isParentFinal = state.highestFinalHeight === instance.height - 1;
    return isParentFinal && instance.committedIn === view && certifies(instance.certificates.forView(view));
  }

  private sign(instance: Instance, body: FinalBody, view?: View): void {
    const { state } = this.context;
    if (state.self === undefined) return;
    const isFirst = view === undefined ? !instance.hasSentPlainFinal : (instance.finalSentIn ?? -1) < view;
    assert(isFirst, "P-11: a height must get at most one plain FINAL, and one per view");
    assert(view !== undefined || body === instance.body, "P-11: a plain FINAL must not be speculative");
    this.persistCommitCertificate(instance);
    const vote = view === undefined || !state.rules.agreement.namesViewInFinal ? body : { ...body, view };
    const signature = state.signer.sign(finalVoteDigest(state.chain, vote));
    const message = { kind: "final", ...vote, validator: state.self, signature } as const;
    instance.recordFinal(message);
    state.out.persistAndBroadcast(message);
  }

  /** K-5: others can finalize with this replica's vote, so a recovery needs proof that the height was committed. */
  private persistCommitCertificate({ committed, height }: Instance): void {
    const { state, delivery } = this.context;
    const isDelivered = delivery.blockAt(height) !== undefined;
    if (committed === undefined || !isDelivered || !state.rules.agreement.persistsCommitCertificates) return;
    state.out.persist({ kind: "committed", certificate: committed });
  }
}
