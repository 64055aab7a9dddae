import type { Duration, Nanos, View } from "@touchmark/core";
import type { TransactionRecord } from "../order/transaction-table.ts";
import type { ValidatorIndex } from "../protocol/committee.ts";
import type { MessageOf } from "../protocol/messages.ts";
import { complaintDigest } from "../protocol/signing.ts";
import { maxTime } from "../protocol/time.ts";
import type { ReplicaState } from "../state/replica-state.ts";

/** P-8: a replica complains after 3 slow heights within a period of 40 times the inclusion delay. */
const SLOW_HEIGHTS = 3;
const SLOW_WINDOW = 40n;
/** P-9: the period is at least this many extended inclusion delays, or three slow heights would not fit in it. */
const EXTENDED_WINDOW = 8n;

/** P-12: a complaint is repeated every `resendInterval`, and counts for this many intervals. */
const COMPLAINT_INTERVALS = 3n;

interface Complaint {
  readonly view: View;
  readonly expiresAt: bigint;
  /** The highest final height when the complaint arrived. */
  readonly height: number;
}

interface DueGroup {
  /** When the transactions reached f + 1 lanes, or the start of this view if that is later. */
  since: bigint;
  records: readonly TransactionRecord[];
}

/**
 * P-8: detects a leader that avoids the view timeout but still delays transactions. The "inclusion delay" is
 * the time that a leader has to include a batch in a cut. A height is slow if, at its delivery, a transaction
 * that f + 1 lanes have sighted has waited more than twice that time. A validator complains after repeated
 * slow heights.
 *
 * P-12: a replica that complains keeps voting. It leaves the view only with a quorum, so that it does not
 * wait alone for a view that never starts.
 */
export class Complaints {
  private readonly state: ReplicaState;
  /** The pending transactions that f + 1 lanes carry. */
  private due: DueGroup[] = [];
  private readonly complainers = new Map<ValidatorIndex, Complaint>();
  /** Oldest first. Each has its own expiry, or a leader could erase them by shrinking the grace (P-9). */
  private slowHeights: readonly { readonly at: Nanos; readonly expiresAt: bigint }[] = [];
  /** P-8: the leader counts as slow until this time. */
  private slowUntil: bigint | undefined;
  /** P-6: this replica's complaint, for retransmission while it has a reason to complain. */
  own: MessageOf<"complaint"> | undefined;
  private lastDelivery: Nanos;
  private closedAt: Nanos | undefined;
  private lastClosed: Nanos;

  constructor(state: ReplicaState) {
    this.state = state;
    this.lastDelivery = state.now;
    this.lastClosed = state.now;
  }

  enterView(): void {
    this.due = [];
    this.slowHeights = [];
    this.slowUntil = undefined;
    this.own = undefined;
  }

  /** Excludes time spent waiting for execution or finality (P-2), which is not the leader's fault. */
  tick(): void {
    const { state } = this;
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
    this.lastClosed = this.state.now;
  }

  trackDue(records: readonly TransactionRecord[]): void {
    if (records.length > 0) this.due.push({ since: this.state.now, records: [...records] });
  }

  /** Drops the transactions that no longer wait for the leader. */
  forgetResolved(): void {
    for (const group of this.due) group.records = group.records.filter((it) => !this.isResolved(it));
    this.due = this.due.filter(({ records }) => records.length > 0);
  }

  /**
   * Evaluates the leader after a delivery. `completedAt` is when the PRE-PREPARE and all data it depends on
   * had arrived, so withholding batches counts the same as proposing late. A cut that works off a backlog
   * of batches is passed as full.
   */
  onDelivered(isFull: boolean, completedAt: Nanos | undefined, baseDelay: Duration): void {
    const { state } = this;
    const inclusionDelay = baseDelay + state.lag.grace(state.now);
    const { countsAgainstLeader, resetsAfterFastHeight } = state.rules.agreement;
    const oldest = this.oldest();
    const isLate = oldest !== undefined && state.now - oldest > 2n * inclusionDelay;

    // One stall delays several heights in quick succession, and counts once.
    const last = this.slowHeights.at(-1)?.at;
    const isNewStall = isLate && (last === undefined || state.now - last > 2n * inclusionDelay);
    if (isNewStall && countsAgainstLeader(isFull, this.isLateProposal(completedAt, inclusionDelay))) {
      this.onSlowHeight(maxTime(SLOW_WINDOW * baseDelay, EXTENDED_WINDOW * inclusionDelay));
    } else if (!isLate && resetsAfterFastHeight) {
      this.slowHeights = [];
    }

    this.forgetResolved();
    this.lastDelivery = state.now;
  }

  /** Slow heights are forgotten only with age. Otherwise a leader could alternate slow and fast heights. */
  private onSlowHeight(period: bigint): void {
    const { now } = this.state;
    this.slowHeights = [
      ...this.slowHeights.filter((it) => now <= it.expiresAt),
      { at: now, expiresAt: now + period },
    ];
    if (this.slowHeights.length >= SLOW_HEIGHTS) this.slowUntil = now + period;
  }

  /** Whether the transaction is ordered, expired or unreferenced, and so not delayed by the leader. */
  private isResolved(record: TransactionRecord): boolean {
    return record.refCount === 0 || this.state.isFinished(record);
  }

  private isLateProposal(completedAt: Nanos | undefined, inclusionDelay: bigint): boolean {
    const since = maxTime(this.lastDelivery, this.lastClosed);
    return completedAt !== undefined && completedAt - since > inclusionDelay;
  }

  private oldest(): bigint | undefined {
    let oldest: bigint | undefined;
    for (const { since } of this.due) if (oldest === undefined || since < oldest) oldest = since;
    return oldest;
  }

  onComplaint({ validator, view }: MessageOf<"complaint">): void {
    const { now, params, highestFinalHeight: height } = this.state;
    if (view < (this.complainers.get(validator)?.view ?? 0)) return;
    const expiresAt = now + COMPLAINT_INTERVALS * params.resendInterval;
    this.complainers.set(validator, { view, expiresAt, height });
  }

  /**
   * P-12: starts or stops this replica's complaint. Returns the reason to leave the view, once a quorum has
   * complained about the view or left it.
   */
  review(isTimedOut: boolean, hasLeft: (validator: ValidatorIndex) => boolean): string | undefined {
    const { committee, self } = this.state;
    let others = 0;
    for (const it of committee.indexes) if (it !== self && (hasLeft(it) || this.isComplaining(it))) others++;
    const reason = this.reasonToComplain(isTimedOut, others);
    if (reason === undefined) this.own = undefined;
    else if (self !== undefined) this.own ??= this.complain(self, reason);
    return others + (this.own === undefined ? 0 : 1) >= committee.quorum ? reason : undefined;
  }

  /**
   * Complaints expire, or unrelated stalls that are hours apart would add up to a view change. They do not
   * expire while the chain is stalled, so that a quorum forms however irregularly they arrive.
   */
  isComplaining(validator: ValidatorIndex): boolean {
    const { now, view, highestFinalHeight } = this.state;
    const complaint = this.complainers.get(validator);
    return (
      complaint?.view === view && (now <= complaint.expiresAt || complaint.height === highestFinalHeight)
    );
  }

  private reasonToComplain(isTimedOut: boolean, others: number): string | undefined {
    const { now, committee, isLeader, viewActive } = this.state;
    if (isTimedOut) return "P-5 TIMER";
    // A correct leader knows that it did not cause the delay.
    const isSlow = this.slowUntil !== undefined && now <= this.slowUntil && viewActive && !isLeader;
    if (isSlow) return "P-8 SLOW LEADER";
    // One of f + 1 validators is correct. Another may have left already, and needs a quorum to follow it.
    return others > committee.f ? "P-12 COMPLAINTS" : undefined;
  }

  private complain(validator: ValidatorIndex, reason: string): MessageOf<"complaint"> {
    const { chain, committee, out, signer, view } = this.state;
    const { epoch } = committee;
    const signature = signer.sign(complaintDigest(chain, epoch, view));
    const message = { kind: "complaint" as const, epoch, view, validator, signature };
    out.observe({ kind: "complained", view, reason });
    out.broadcast(message);
    return message;
  }

  reset(): void {
    this.enterView();
    this.complainers.clear();
  }
}
