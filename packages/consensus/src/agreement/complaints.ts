import type { Duration, Nanos, View } from "@touchmark/core";
import type { TransactionRecord } from "../order/transaction-table.ts";
import type { ValidatorIndex } from "../protocol/committee.ts";
import type { MessageOf } from "../protocol/messages.ts";
import { complaintDigest } from "../protocol/signing.ts";
import { maxTime } from "../protocol/time.ts";
import type { ReplicaContext } from "../state/replica-state.ts";

/** P-8: a replica complains after 3 slow heights within a period of 40 times the inclusion delay. */
const SLOW_HEIGHTS = 3;
const SLOW_WINDOW = 40n;

interface DueGroup {
  /** When the transactions reached f + 1 lanes, or the start of this view if that is later. */
  since: bigint;
  records: readonly TransactionRecord[];
}

/**
 * P-8: detects a leader that avoids the view timeout but still delays transactions. The "inclusion delay" is
 * the time that a leader has to include a batch in a cut. A height is slow if, at its delivery, a transaction
 * that f + 1 lanes have sighted has waited more than twice that time. A validator complains after repeated
 * slow heights, and f + 1 complaints start a view change.
 */
export class Complaints {
  private readonly context: ReplicaContext;
  /** The pending transactions that f + 1 lanes carry. */
  private due: DueGroup[] = [];
  private readonly complainers = new Map<ValidatorIndex, View>();
  /** Delivery times of the most recent slow heights, oldest first. */
  private slowAt: readonly Nanos[] = [];
  private complainedIn: View | undefined;
  private own: MessageOf<"complaint"> | undefined;
  private lastDelivery: Nanos;
  private closedAt: Nanos | undefined;
  private lastClosed: Nanos;

  constructor(context: ReplicaContext) {
    this.context = context;
    this.lastDelivery = context.state.now;
    this.lastClosed = context.state.now;
  }

  enterView(): void {
    this.due = [];
    this.slowAt = [];
  }

  /** Excludes time spent waiting for execution or finality (P-2), which is not the leader's fault. */
  tick(): void {
    const { state } = this.context;
    const isOpen =
      state.windowOpen(state.delivered.height + 1) || !state.rules.agreement.excludesClosedWindow;
    if (isOpen) {
      if (this.closedAt !== undefined) this.windowOpened(state.now - this.closedAt);
      this.closedAt = undefined;
    } else {
      this.closedAt ??= state.now;
      this.lastClosed = state.now;
    }
  }

  private windowOpened(closedFor: bigint): void {
    for (const group of this.due) group.since += closedFor;
    this.lastClosed = this.context.state.now;
  }

  trackDue(records: readonly TransactionRecord[]): void {
    if (records.length > 0) this.due.push({ since: this.context.state.now, records: [...records] });
  }

  /** Drops the transactions that no longer wait for the leader. */
  forgetResolved(): void {
    for (const group of this.due) group.records = group.records.filter((it) => !this.isResolved(it));
    this.due = this.due.filter(({ records }) => records.length > 0);
  }

  /**
   * Evaluates the leader after a delivery. `completedAt` is when the PRE-PREPARE and all data it depends on
   * had arrived, so withholding batches counts the same as proposing late.
   */
  onDelivered(isFull: boolean, completedAt: Nanos | undefined, inclusionDelay: Duration): void {
    const { state } = this.context;
    const { countsAgainstLeader, resetsAfterFastHeight } = state.rules.agreement;
    const oldest = this.oldest();
    const isLate = oldest !== undefined && state.now - oldest > 2n * inclusionDelay;
    if (isLate && countsAgainstLeader(isFull, this.isLateProposal(completedAt, inclusionDelay)))
      this.slowAt = [...this.slowAt, state.now].slice(-SLOW_HEIGHTS);
    else if (!isLate && resetsAfterFastHeight) this.slowAt = [];
    this.forgetResolved();
    this.lastDelivery = state.now;
    // Slow heights are forgotten only with age. Otherwise a leader could alternate slow and fast heights.
    const since = state.now - SLOW_WINDOW * inclusionDelay;
    if (this.slowAt.filter((at) => at >= since).length === SLOW_HEIGHTS) this.complain();
  }

  /** Whether the transaction is ordered, expired or unreferenced, and so not delayed by the leader. */
  private isResolved(record: TransactionRecord): boolean {
    return record.refCount === 0 || this.context.state.isFinished(record);
  }

  private isLateProposal(completedAt: Nanos | undefined, inclusionDelay: Duration): boolean {
    const since = maxTime(this.lastDelivery, this.lastClosed);
    return completedAt !== undefined && completedAt - since > inclusionDelay;
  }

  private oldest(): bigint | undefined {
    let oldest: bigint | undefined;
    for (const { since } of this.due) if (oldest === undefined || since < oldest) oldest = since;
    return oldest;
  }

  private complain(): void {
    const { state } = this.context;
    const { view } = state;
    if (state.self === undefined || this.complainedIn === view || !state.viewActive) return;
    this.complainedIn = view;
    const { epoch } = state.committee;
    const signature = state.signer.sign(complaintDigest(state.chain, epoch, view));
    state.out.observe({ kind: "complained", view });
    this.own = { kind: "complaint", epoch, view, validator: state.self, signature };
    state.out.broadcast(this.own);
  }

  /** Returns true once f + 1 validators have complained about the current view. */
  onComplaint(message: MessageOf<"complaint">): boolean {
    const { state } = this.context;
    const known = this.complainers.get(message.validator);
    if (known === undefined || message.view > known) this.complainers.set(message.validator, message.view);
    let count = 0;
    for (const view of this.complainers.values()) if (view === state.view) count++;
    return count > state.committee.f;
  }

  /** P-6: this replica's complaint about the current view, for retransmission. */
  get ownComplaint(): MessageOf<"complaint"> | undefined {
    return this.own?.view === this.context.state.view ? this.own : undefined;
  }

  reset(): void {
    this.enterView();
    this.complainers.clear();
    this.complainedIn = undefined;
    this.own = undefined;
  }
}
