import { assert, type Digest, equalBytes, Height, must } from "@touchmark/core";
import type { LaneSet } from "../lanes/lane-set.ts";
import type { OrderPoint } from "../order/point.ts";
import type { Block, ExecutionResult } from "../protocol/block.ts";
import type { FinalBody, FinalityCertificate, MessageOf } from "../protocol/messages.ts";
import type { FinalSnapshot } from "../protocol/snapshot.ts";
import type { ReplicaState } from "../state/replica-state.ts";
import type { Archive } from "../sync/archive.ts";
import type { Checkpoints } from "../sync/checkpoints.ts";
import type { Requests } from "../sync/requests.ts";
import { admitJoiners, blockOf, finalBodyOf, setEpochEnd } from "./block-rules.ts";
import type { Instance, Instances } from "./instance.ts";
import { coversBacklog, type OpenChain, type OpenCut } from "./open-chain.ts";
import { contradicts, isSameState, SplitDetector, splitDiagnosis } from "./state-split.ts";

/** Y-1: finality certificates are stored this many heights ahead. Of later ones, only the highest is kept. */
const CERTIFICATES_AHEAD = 64;
/** The in-memory copy of the WAL is trimmed once per this many final heights. */
const COMPACT_EVERY = 4;

export interface DeliveryListener {
  /** `isBacklog` is true if the cut works off a backlog of batches (P-8). */
  delivered(height: Height, point: OrderPoint, isBacklog: boolean): void;
  /** P-11: called after a local result or a FINAL vote, either of which can make this replica's FINAL due. */
  resultAdded(instance: Instance): void;
  /** Called when a higher finality certificate arrives or a height becomes final. */
  progressed(): void;
  /** Y-1: called when a snapshot becomes final, so that a replica can start from it. */
  checkpoint(snapshot: FinalSnapshot): void;
}

interface DeliveryContext {
  readonly state: ReplicaState;
  readonly lanes: LaneSet;
  readonly instances: Instances;
  readonly open: Pick<OpenChain, "engine" | "evaluate" | "find" | "settle">;
  readonly requests: Pick<Requests, "batchesOfBlock" | "bodies" | "cut">;
  readonly archive: Pick<Archive, "add" | "markFinal">;
  readonly checkpoints: Pick<
    Checkpoints,
    "compactJournal" | "delivered" | "digestAt" | "executed" | "isDue" | "markFinal"
  >;
}

/**
 * Turns committed cuts into final blocks. Blocks are delivered in height order, the host executes them, and
 * `FinalVoting` signs the results. A quorum of identical FINAL votes makes the height final.
 * PREPARE and COMMIT never sign the state, so an execution bug cannot fork the order (P-3).
 */
export class Delivery {
  private readonly context: DeliveryContext;
  private readonly listener: DeliveryListener;
  private readonly splits: SplitDetector;
  /** Blocks that are delivered but not yet final. */
  private readonly blocks = new Map<number, Block>();
  /** P-15: the lowest height above the final one whose certificate has contradicted the local result. */
  private firstContradicted: number | undefined;

  constructor(context: DeliveryContext, listener: DeliveryListener) {
    this.context = context;
    this.listener = listener;
    this.splits = new SplitDetector(context.state);
  }

  deliverReady(): void {
    while (!this.context.state.halted && this.deliverNext());
  }

  /**
   * Y-1: a finality certificate also decides all lower heights, through the parent digests of the cuts. This
   * walks down from the nearest certificate to a height that has no certificate.
   */
  private decideFromAbove(next: Height): void {
    let { height, digest } = this.nearestCertificate(next) ?? { height: next, digest: undefined };
    while (digest !== undefined && height > next) {
      const cut = this.context.open.find(digest)?.cut;
      if (cut === undefined) {
        this.context.requests.cut(height, digest, []);
        return;
      }
      height = Height.of(height - 1);
      digest = cut.parent;
      this.context.instances.at(height).implied = digest;
    }
  }

  /** The closest finality certificate above a height. The highest may be thousands of heights away. */
  private nearestCertificate(above: Height): FinalityCertificate | undefined {
    const { highestFinality: highest } = this.context.state;
    const last = Math.min(above + CERTIFICATES_AHEAD, highest?.height ?? 0);
    for (let height = above + 1; height <= last; height++) {
      const finality = this.context.instances.find(height)?.finality;
      if (finality !== undefined) return finality;
    }
    return highest;
  }

  private deliverNext(): boolean {
    const { state } = this.context;
    const height = Height.of(state.delivered.height + 1);
    if (this.context.instances.find(height)?.decided === undefined) this.decideFromAbove(height);
    const digest = this.context.instances.find(height)?.decided;
    if (digest === undefined || height > state.epochEnd) return false;

    const open = this.context.open.find(digest);
    if (open === undefined) {
      this.context.requests.cut(height, digest, []);
      return false;
    }

    // P-1: a committed cut is invalid only if more than f validators are faulty.
    const extendsParent = equalBytes(open.cut.parent, state.delivered.digest) && open.cut.height === height;
    if (!extendsParent) {
      return this.halt(
        `The committed cut at height ${height} does not extend the delivered parent. More than f validators may be faulty.`,
      );
    }

    const evaluation = this.context.open.evaluate(open);
    if (evaluation.kind === "invalid") {
      return this.halt(
        `The committed cut at height ${height} violates ${evaluation.reason}. More than f validators may be faulty.`,
      );
    }

    if (evaluation.kind === "needsBatches") this.context.requests.batchesOfBlock(height, evaluation.ids);
    if (evaluation.kind === "needsBodies") {
      this.context.requests.bodies(evaluation.records, () => [], 0n, true);
    }
    if (evaluation.kind !== "ready") return false;

    this.deliver(open, evaluation.point);
    return true;
  }

  private halt(diagnosis: string, finality?: FinalityCertificate): false {
    this.context.state.halted = true;
    this.context.state.out.halt(diagnosis, finality);
    return false;
  }

  /** The block of a valid cut that extends the last delivered one. */
  nextBlock(open: OpenCut, point: OrderPoint): Block {
    return blockOf(this.context, open, point);
  }

  private deliver(open: OpenCut, point: OrderPoint): void {
    const { state } = this.context;
    const { height, horizon } = open.cut;
    const speculated = this.context.instances.find(height)?.speculation?.block;
    const isSpeculated = speculated !== undefined && equalBytes(speculated.digest, open.digest);
    const block = isSpeculated ? speculated : this.nextBlock(open, point);

    assert(height === state.delivered.height + 1, "P-1: heights must be delivered in order");
    assert(horizon >= state.delivered.horizon, "C-1: the horizon must not decrease");
    assert(
      equalBytes(block.parentBlockHash, state.delivered.blockHash),
      "P-11: a block must extend the last delivered block",
    );

    // P-7: a replay must not depend on peers. The validators that served this block may have left by then.
    if (!open.isPersisted) state.out.persist({ kind: "cut", epoch: block.epoch, cut: open.cut });
    this.context.archive.add(open, point.records);

    this.context.open.settle(open, point);
    state.delivered = { height, digest: open.digest, blockHash: block.blockHash, horizon };
    if (open.cut.recovery !== undefined) state.epochEnd = height;
    this.context.checkpoints.delivered(
      open.cut,
      this.context.open.engine,
      open.bytes,
      block.transactions.length,
    );
    this.blocks.set(height, block);

    state.out.push({ kind: "deliver", block });
    state.out.observe({
      kind: "delivered",
      height,
      transactions: block.transactions.length,
      live: point.liveAfter,
    });

    this.advanceFinalHeight();
    this.listener.delivered(height, point, coversBacklog(state, open));
  }

  blockAt(height: number): Block | undefined {
    return this.blocks.get(height);
  }

  /** Records an execution result and signs FINAL. Returns false unless the result is for the next height. */
  onExecuted(result: ExecutionResult): boolean {
    const { state } = this.context;
    if (result.height !== state.executedHeight + 1) return false;

    state.executedHeight = result.height;
    state.executed.set(result.height, result);
    setEpochEnd(this.context, result);
    admitJoiners(this.context, result);
    this.context.checkpoints.executed(result.height);
    if (result.height === state.finalHeight) this.checkAdoptedState(result);

    const instance = this.context.instances.at(result.height);
    const body = this.finalBodyAt(result.height);
    instance.body = body;

    if (body !== undefined) this.splits.compare(body);
    for (const vote of instance.finals.signedByAtLeast(1)) this.splits.compareVote(vote);
    this.checkFinality(instance);

    this.listener.resultAdded(instance);
    this.countFinals(instance);
    this.advanceFinalHeight();
    return true;
  }

  /** Y-1: checks that the state adopted with a checkpoint matches its finality certificate. */
  private checkAdoptedState({ stateRoot }: ExecutionResult): void {
    const { finality } = this.context.state;
    if (finality === undefined || equalBytes(finality.stateRoot, stateRoot)) return;
    this.halt(splitDiagnosis({ ...finality, stateRoot }, finality));
  }

  private finalBodyAt(height: Height): FinalBody | undefined {
    const { state } = this.context;
    const block = this.blocks.get(height);
    const result = state.executed.get(height);
    if (block === undefined || result === undefined) return undefined;
    return finalBodyOf(this.context, block, result);
  }

  /** P-3: checks a FINAL vote for a state divergence, even if its height is already final. */
  compare(finalVote: MessageOf<"final">): void {
    this.splits.compareVote(finalVote);
  }

  /** Returns true if the vote completes a quorum. */
  onFinal(message: MessageOf<"final">): boolean {
    const { finalHeight, params } = this.context.state;
    // P-6: to bound memory, votes more than 2 × `window` heights above the final height are dropped.
    if (message.height > finalHeight + 2 * params.window) return false;
    const instance = this.context.instances.at(message.height);
    if (!instance.finals.add(message)) return false;
    if (this.countFinals(instance)) return true;
    this.listener.resultAdded(instance);
    return false;
  }

  private countFinals(instance: Instance): boolean {
    const { state } = this.context;
    this.checkContradiction(instance);
    const certificate = instance.finals.certificate(state.committee.quorum);
    if (certificate !== undefined) this.adoptFinality(certificate);
    return certificate !== undefined;
  }

  /** P-3: halts if f + 1 validators sign a different state, because at least one of them is correct. */
  private checkContradiction({ height, finals, body }: Instance): void {
    const finalVotes = finals.signedByAtLeast(this.context.state.committee.f + 1);
    if (finalVotes.length === 0) return;
    const own = body ?? this.finalBodyAt(height);
    const other = own === undefined ? undefined : finalVotes.find((it) => contradicts(it, own));
    if (own !== undefined && other !== undefined) this.halt(splitDiagnosis(own, other));
  }

  /** P-6: accepts a verified finality certificate from any source. */
  adoptFinality(finality: FinalityCertificate): void {
    const { state } = this.context;
    if (finality.height <= state.finalHeight || finality.epoch !== state.committee.epoch) return;
    // Y-1: too far ahead to store, and the highest certificate already proves this height final.
    if (finality.height > this.maxStoredHeight && finality.height < state.highestFinalHeight) return;
    const instance = this.context.instances.at(finality.height);
    if (instance.finality === undefined) {
      this.splits.compare(finality);
      const provesNewHeight = finality.height > state.highestFinalHeight;
      if (this.dropsAsAbandoned(instance, finality) && !provesNewHeight) return;

      instance.finality = finality;
      if (provesNewHeight) this.setHighestFinality(finality);
      state.out.persist({ kind: "finality", finality });
      this.checkFinality(instance);
    }
    this.advanceFinalHeight();
    this.deliverReady();
  }

  /** P-5: a higher certificate shows that the chain is making progress, so the view timer restarts. */
  private setHighestFinality(finality: FinalityCertificate): void {
    this.context.state.highestFinality = finality;
    this.context.state.batching.onCertified();
    this.context.instances.forgetBetween(this.maxStoredHeight, finality.height);
    this.listener.progressed();
  }

  private get maxStoredHeight(): number {
    return this.context.state.delivered.height + CERTIFICATES_AHEAD;
  }

  /** P-7: restores a certificate from the WAL. */
  restoreFinality(finality: FinalityCertificate): void {
    const { state } = this.context;
    if (finality.height <= state.finalHeight || finality.epoch !== state.committee.epoch) return;
    this.context.instances.at(finality.height).finality = finality;
    if (finality.height > state.highestFinalHeight) state.highestFinality = finality;
  }

  epochStarted(): void {
    this.context.state.highestFinality = undefined;
    this.blocks.clear();
  }

  private checkFinality(instance: Instance): void {
    const { state } = this.context;
    const { finality, height } = instance;
    const body = instance.body ?? this.finalBodyAt(height);
    if (finality === undefined || body === undefined) return;

    if (this.dropsAsAbandoned(instance, finality)) {
      instance.finality = undefined;
      return;
    }

    if (!isSameState(body, finality)) this.halt(splitDiagnosis(body, finality), finality);
    if (state.halted) instance.finality = undefined;
  }

  /**
   * P-15: after a split, one liar can complete a certificate from abandoned votes, and send it to a replica that
   * replays or fetches that height. A later certificate shows which side is wrong, so the replica waits for its
   * result there. A chain resumes only if less than a window of heights has split, which limits the wait.
   */
  private dropsAsAbandoned({ height, body }: Instance, finality: FinalityCertificate): boolean {
    const { highestFinalHeight, params } = this.context.state;
    const own = body ?? this.finalBodyAt(height);
    if (own === undefined || isSameState(own, finality)) return false;
    if (this.isNearNamedSplit(own, finality)) return true;

    this.firstContradicted = Math.min(this.firstContradicted ?? height, height);
    const contradictedHeights = height - this.firstContradicted + 1;
    return highestFinalHeight > height && contradictedHeights < params.window;
  }

  /**
   * P-15: one dishonest validator can hold a certificate for each program, and halt the replicas under either.
   * Operators prevent that by naming the split. The certificate still proves the order, so it can remain the highest.
   */
  private isNearNamedSplit(own: FinalBody, finality: FinalityCertificate): boolean {
    const { config, params } = this.context.state;
    const { splitHeight = 0 } = config;
    if (splitHeight === 0) return false;

    const isSameBlock = equalBytes(own.blockHash, finality.blockHash);
    const isNear = Math.abs(finality.height - splitHeight) < params.window;
    return isSameBlock && isNear;
  }

  /** Advances to the highest height that has a finality certificate and has been executed locally. */
  private advanceFinalHeight(): void {
    const { state } = this.context;
    for (let height = state.executedHeight; height > state.finalHeight; height = Height.of(height - 1)) {
      const finality = this.context.instances.find(height)?.finality;
      if (finality === undefined) continue;
      assert(
        finality.height === height && finality.epoch === state.committee.epoch,
        "E-1: a final height needs a certificate of that height and of the current epoch",
      );
      const snapshots: FinalSnapshot[] = [];
      for (let h = state.finalHeight + 1; h <= height; h++) snapshots.push(...this.emitFinal(h, finality));
      state.finalHeight = height;
      state.finality = finality;
      if (height >= (this.firstContradicted ?? 0)) this.firstContradicted = undefined;
      state.batching.onFinal();
      this.forgetFinal(height);
      for (const snapshot of snapshots) this.listener.checkpoint(snapshot);
      this.compactJournal(height);
      this.listener.progressed();
      return;
    }
  }

  /** P-7: trims the in-memory copy of the WAL. No future checkpoint needs records up to this height. */
  private compactJournal(height: Height): void {
    const { state } = this.context;
    // Compacting costs little unless a long WAL is being replayed.
    const isDue = state.out.journal.needsCompaction || (!state.isFarBehind && height % COMPACT_EVERY === 0);
    const block = isDue ? this.blocks.get(height) : undefined;
    if (block === undefined) return;
    const { epoch, cut } = block;
    const roster = state.rosterAt(height);
    const lanes = cut.tips.map((tip, i) => ({ key: must(roster[i], "lane of a tip"), tip, dead: false }));
    this.context.checkpoints.compactJournal({ epoch, height, lanes });
  }

  /** A height without its own certificate is final through the certificate of a later height. */
  private emitFinal(height: number, above: FinalityCertificate): readonly FinalSnapshot[] {
    const finality = this.context.instances.find(height)?.finality ?? above;
    this.context.archive.markFinal(height, finality);
    this.context.state.out.push({ kind: "final", height: Height.of(height), finality });
    return this.context.checkpoints.markFinal(height, finality);
  }

  private forgetFinal(height: Height): void {
    const { state } = this.context;
    this.context.instances.forgetThrough(height);
    for (const map of [this.blocks, state.executed]) {
      for (const known of map.keys()) if (known < height) map.delete(known);
    }
  }

  /**
   * P-1: the highest known final height, whether or not it is delivered. Votes start above it, because voting
   * again on a decided height could help an uninformed leader create a fork.
   */
  get base(): { readonly height: Height; readonly digest: Digest } {
    const { state } = this.context;
    const finality = state.newestFinality;
    const isUsable =
      finality !== undefined &&
      finality.height >= state.finalHeight &&
      finality.epoch >= state.committee.epoch;
    if (isUsable && state.rules.agreement.votesAboveHighestFinality) return finality;
    return { height: state.finalHeight, digest: state.finalDigest };
  }
}
