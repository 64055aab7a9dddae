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

/** A complaint counts for as long as a slow height does. */
interface Complaint {
  readonly view: View;
  readonly expiresAt: bigint;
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
 * slow heights, and f + 1 complaints start a view change.
 */
export class Complaints {
  private readonly context: ReplicaContext;
  /** The pending transactions that f + 1 lanes carry. */
  private due: DueGroup[] = [];
  private readonly complainers = new Map<ValidatorIndex, Complaint>();
  /** Delivery times of the most recent slow heights, oldest first. */
  private slowAt: readonly Nanos[] = [];
  private own: { readonly message: MessageOf<"complaint">; readonly expiresAt: bigint } | undefined;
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
   * had arrived, so withholding batches counts the same as proposing late. A cut that works off a backlog
   * of batches is passed as full.
   */
  onDelivered(isFull: boolean, completedAt: Nanos | undefined, baseDelay: Duration): void {
    const { state } = this.context;
    const inclusionDelay = baseDelay + state.lag.grace(state.now);
    const { countsAgainstLeader, resetsAfterFastHeight } = state.rules.agreement;
    const oldest = this.oldest();
    const isLate = oldest !== undefined && state.now - oldest > 2n * inclusionDelay;
    // One stall delays several heights in quick succession, and counts once.
    const last = this.slowAt.at(-1);
    const isNewStall = isLate && (last === undefined || state.now - last > 2n * inclusionDelay);
    if (isNewStall && countsAgainstLeader(isFull, this.isLateProposal(completedAt, inclusionDelay)))
      this.onSlowHeight(SLOW_WINDOW * baseDelay);
    else if (!isLate && resetsAfterFastHeight) this.slowAt = [];
    this.forgetResolved();
    this.lastDelivery = state.now;
  }

  /** Slow heights are forgotten only with age. Otherwise a leader could alternate slow and fast heights. */
  private onSlowHeight(period: bigint): void {
    const { now } = this.context.state;
    this.slowAt = [...this.slowAt.filter((at) => at >= now - period), now];
    if (this.slowAt.length >= SLOW_HEIGHTS) this.complain(now + period);
  }

  /** Whether the transaction is ordered, expired or unreferenced, and so not delayed by the leader. */
  private isResolved(record: TransactionRecord): boolean {
    return record.refCount === 0 || this.context.state.isFinished(record);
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

  /** A correct leader knows that it did not cause the delay, so it never complains about its own view. */
  private complain(expiresAt: bigint): void {
    const { state } = this.context;
    const { view } = state;
    if (state.self === undefined || state.isLeader || !state.viewActive) return;
    const sent = this.ownComplaint;
    if (sent !== undefined) {
      this.own = { message: sent, expiresAt };
      return;
    }
    const { epoch } = state.committee;
    const signature = state.signer.sign(complaintDigest(state.chain, epoch, view));
    state.out.observe({ kind: "complained", view });
    this.own = { message: { kind: "complaint", epoch, view, validator: state.self, signature }, expiresAt };
    state.out.broadcast(this.own.message);
  }

  /**
   * Returns true once f + 1 validators have recently complained about the current view. Complaints expire, or
   * unrelated stalls that are hours apart would add up to a view change.
   */
  onComplaint(message: MessageOf<"complaint">, inclusionDelay: Duration): boolean {
    const { now, view, committee } = this.context.state;
    const known = this.complainers.get(message.validator);
    const expiresAt = now + SLOW_WINDOW * inclusionDelay;
    if (known === undefined || message.view >= known.view)
      this.complainers.set(message.validator, { view: message.view, expiresAt });
    let count = 0;
    for (const it of this.complainers.values()) if (it.view === view && now <= it.expiresAt) count++;
    return count > committee.f;
  }

  /** P-6: this replica's unexpired complaint about the current view, for retransmission. */
  get ownComplaint(): MessageOf<"complaint"> | undefined {
    const { now, view } = this.context.state;
    return this.own?.message.view === view && now <= this.own.expiresAt ? this.own.message : undefined;
  }

  reset(): void {
    this.enterView();
    this.complainers.clear();
    this.own = undefined;
  }
}
