import { assert, type Digest, equalBytes, Height, Nanos } from "@touchmark/core";
import type { LaneSet } from "../lanes/lane-set.ts";
import { isAnyBodyMissing, type TransactionRecord } from "../order/transaction-table.ts";
import type { Cut, MessageOf, PrepareCertificate } from "../protocol/messages.ts";
import { cutDigest, voteDigest } from "../protocol/signing.ts";
import { minTime } from "../protocol/time.ts";
import type { ReplicaState } from "../state/replica-state.ts";
import type { Requests } from "../sync/requests.ts";
import type { Delivery } from "./delivery.ts";
import type { Instances } from "./instance.ts";
import { type Candidate, isWorthVoting, type OpenChain } from "./open-chain.ts";
import type { ViewChanger } from "./view-change.ts";
import type { Voting } from "./voting.ts";

interface Slot {
  readonly height: Height;
  readonly parent: Digest;
  readonly certificate: PrepareCertificate | undefined;
}

interface ProposerContext {
  readonly state: ReplicaState;
  readonly lanes: LaneSet;
  readonly instances: Instances;
  readonly open: Pick<OpenChain, "candidate" | "candidateBefore" | "discard" | "find">;
  readonly requests: Pick<Requests, "bodies">;
  readonly delivery: Pick<Delivery, "base" | "blockAt">;
  readonly voting: Pick<Voting, "onPreprepare">;
  readonly views: Pick<ViewChanger, "chosenAt">;
}

/** The leader re-proposes the cuts chosen by the view change (P-4), then proposes new ones (O-5). */
export class Proposer {
  private readonly context: ProposerContext;
  /** This replica's PRE-PREPAREs in the current view, by height. They are restored after a restart (P-7). */
  private readonly proposed = new Map<number, MessageOf<"preprepare">>();
  private lastAt: Nanos | undefined;
  private lastHeight = 0;
  private wasFull = false;
  /** The transactions whose missing bodies prevented the last attempt to build a cut. */
  private missingBodies:
    | { readonly parent: Digest; readonly records: readonly TransactionRecord[]; readonly until: bigint }
    | undefined;

  constructor(context: ProposerContext) {
    this.context = context;
  }

  restore(message: MessageOf<"preprepare">): void {
    this.proposed.set(message.cut.height, message);
  }

  enterView(): void {
    this.proposed.clear();
    this.lastAt = undefined;
  }

  /**
   * As the leader of an active view, proposes a cut for the next height if one is ready. If the view change chose
   * a cut for that height, only that cut may be proposed (P-4). Otherwise the leader builds a new one.
   */
  proposeReady(): void {
    const { state } = this.context;
    if (!state.isLeader || !state.viewActive || state.halted) return;

    for (const height of this.proposed.keys()) if (height <= state.finalHeight) this.proposed.delete(height);

    const slot = this.slot();
    if (slot === undefined) return;

    const chosen = this.context.views.chosenAt(slot.height);
    if (chosen !== undefined) {
      // A later view may have committed another cut, which this view must not propose.
      const block = this.context.delivery.blockAt(slot.height);
      const cut =
        block !== undefined && equalBytes(block.digest, chosen)
          ? block.cut
          : this.context.open.find(chosen)?.cut;
      // P-4: at the start of an epoch, a view change can choose a cut without its parent. If this view has
      // certified another parent, peers would reject the proposal as invalid.
      if (cut !== undefined && equalBytes(cut.parent, slot.parent)) this.propose(cut, slot.certificate);
      return;
    }

    const candidate = this.candidate(slot);
    if (candidate === undefined) return;
    this.wasFull = candidate.point.full;
    this.propose(candidate.cut, slot.certificate);
  }

  /** The lowest unproposed height, provided all lower heights are certified in this view (P-1). */
  private slot(): Slot | undefined {
    const { state } = this.context;
    const { base } = this.context.delivery;
    let height = Height.of(base.height + 1);
    let parent = base.digest;
    let certificate: PrepareCertificate | undefined;
    while (state.windowOpen(height)) {
      const known = this.context.instances.find(height)?.certificates.forView(state.view);
      if (known === undefined) {
        return this.proposed.has(height) ? undefined : { height, parent, certificate };
      }
      certificate = known;
      parent = known.digest;
      height = Height.of(height + 1);
    }
    return undefined;
  }

  private candidate(slot: Slot): Candidate | undefined {
    const { state } = this.context;
    if (state.now < this.earliestAt(slot.height) || this.isWaitingForBodies(slot)) return undefined;
    const longest = this.context.open.candidate(slot.height, slot.parent);
    const candidate =
      longest === undefined || "cut" in longest ? longest : this.candidateWithout(longest, slot);
    if (candidate === undefined) return undefined;
    const { point, tipsAdvance } = candidate;
    if (isWorthVoting(state, point, tipsAdvance)) return candidate;
    this.context.open.discard(point);
    return undefined;
  }

  /** Requests the missing bodies. If they are still missing on a retry, builds a cut without them. */
  private candidateWithout(
    missing: readonly TransactionRecord[],
    { height, parent }: Slot,
  ): Candidate | undefined {
    const { now, params } = this.context.state;
    const isFirst = this.missingBodies === undefined || !equalBytes(this.missingBodies.parent, parent);
    this.missingBodies = { parent, records: missing, until: now + params.batchInterval };
    this.context.requests.bodies(missing, () => [], params.fetchAfter);
    if (isFirst) return undefined;
    return this.context.open.candidateBefore(missing, height, parent, now - params.inclusionDelay / 2n);
  }

  /** Avoids rebuilding a candidate that is known to be missing bodies. */
  private isWaitingForBodies({ parent }: Slot): boolean {
    const missing = this.missingBodies;
    if (missing === undefined || !equalBytes(missing.parent, parent)) return false;
    return this.context.state.now < missing.until && isAnyBodyMissing(missing.records);
  }

  /** P-10: the next proposal waits for the block in flight, unless that block is full. */
  private earliestAt(height: number): bigint {
    if (this.lastAt === undefined || this.wasFull) return 0n;
    const { state, lanes } = this.context;
    return state.batching.proposalAt(this.lastAt, height, (key) => lanes.get(key)?.newest.head ?? 0n);
  }

  get nextAt(): Nanos | undefined {
    const { state } = this.context;
    if (!state.isLeader || !state.viewActive) return undefined;
    const earliest = this.earliestAt(this.lastHeight + 1);
    const times = [earliest, this.missingBodies?.until ?? 0n].filter((at) => at > state.now);
    return times.length === 0 ? undefined : Nanos.of(times.reduce(minTime));
  }

  private propose(cut: Cut, parentCertificate: PrepareCertificate | undefined): void {
    const { state } = this.context;
    assert(state.isLeader && state.viewActive, "P-4: only the leader of an active view may propose");
    assert(!this.proposed.has(cut.height), "P-7: a leader must propose at most once per view and height");

    const { epoch } = state.committee;
    const { view } = state;
    const digest = cutDigest(state.chain, epoch, cut);
    const at = { epoch, view, height: cut.height, digest };
    const signature = state.signer.sign(voteDigest(state.chain, "preprepare", at));
    const message = { kind: "preprepare" as const, epoch, view, cut, parentCertificate, signature };

    this.proposed.set(cut.height, message);
    this.lastAt = state.now;
    this.lastHeight = cut.height;

    state.out.observe({ kind: "proposed", view, height: cut.height, digest });
    state.out.persistAndBroadcast(message);
    // The leader's PREPARE follows in this step, so the two messages share a disk write and their packets.
    this.context.voting.onPreprepare(message);
  }
}
