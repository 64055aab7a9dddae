import type { Params } from "@touchmark/consensus";
import { bytesToKey, Duration, MILLISECOND, SECOND } from "@touchmark/core";
import type { RunEvent, RunEventKind } from "../world/events.ts";
import { earliest, latest, nameOfTransaction } from "./helpers.ts";
import { findMissedSightings } from "./missed-sightings.ts";
import type { ProgressBound, Property, PropertyName, RunEnd, RunEventOf, RunSetup } from "./property.ts";
import type { HostIncarnation, RunLog } from "./run-log.ts";
import type { SeenTransaction } from "./transactions.ts";

/**
 * Checks liveness after the time at which all faults are repaired (`healedAt`). The limits `views`, `within`
 * and `lag` come from a `ProgressBound`. A *stable* host is correct, is in the newest validator set, and has
 * been up for at least the duration `within` when the run ends.
 * - At most `views` views fail before the first new height.
 * - Every stable host delivers each of the `GuaranteedTransactions` in time, unless it may have expired.
 * - All correct lanes sight what one of them has sighted (`findMissedSightings`).
 * - The chain does not stall while a transaction is in n − f lanes (`findStalls`).
 * - At the end, each stable host trails the others by at most the duration `lag`, or by `window` heights.
 */
export class Progress implements Property {
  readonly name: PropertyName = "progress";
  readonly kinds: readonly RunEventKind[] = ["sent", "delivered"];
  private readonly log: RunLog;
  private readonly bound: ProgressBound;
  /** How many view changes each correct host started between healing and the first new height. */
  private readonly viewChangeCounts = new Map<number, number>();
  private readonly requestedViews = new Map<number, Set<string>>();
  /** The highest view of each epoch that a correct host requested before healing. */
  private readonly viewsAtHealing = new Map<number, number>();
  private readonly heights = new Map<string, number>();
  private heightAtHealing = 0;
  private hasResumed = false;
  private readonly violations: string[] = [];

  constructor(log: RunLog) {
    this.log = log;
    this.bound = log.setup.progress ?? defaultProgress(log.setup);
  }

  observe(event: RunEvent): void {
    const { healedAt } = this.log.setup;
    if (healedAt === undefined || this.hasResumed) return;
    if (event.kind === "sent" && event.message.kind === "viewChange") {
      this.viewChange(event, event.at >= healedAt);
    }
    if (event.kind !== "delivered" || this.log.hosts.correct(event.host) === undefined) return;
    const { height } = event.block;
    if (event.at < healedAt) this.heightAtHealing = Math.max(this.heightAtHealing, height);
    else if (height > this.heightAtHealing) this.hasResumed = true;
  }

  private viewChange({ host, message }: RunEventOf<"sent">, isHealed: boolean): void {
    if (message.kind !== "viewChange" || this.log.hosts.correct(host) === undefined) return;
    const { epoch, view } = message;
    // Following others into a view that they requested before healing is no failure.
    if (view <= (this.viewsAtHealing.get(epoch) ?? 0)) return;
    if (!isHealed) this.viewsAtHealing.set(epoch, view);
    const requestedViews = this.requestedViews.get(host) ?? new Set<string>();
    this.requestedViews.set(host, requestedViews);
    // Count each view once, although its VIEW-CHANGE is resent every second (P-6).
    if (requestedViews.has(`${epoch} ${view}`)) return;
    requestedViews.add(`${epoch} ${view}`);
    if (isHealed) this.viewChangeCounts.set(host, (this.viewChangeCounts.get(host) ?? 0) + 1);
  }

  /** Limits failed views. Uses the (f + 1)-th highest count, because f hosts alone cannot change the view. */
  private checkViews(): void {
    const epoch = this.log.deliveries.at(this.heightAtHealing)?.block.epoch ?? 0;
    const { f } = this.log.sets.of(epoch) ?? this.log.sets.newest;
    const counts = [...this.viewChangeCounts.values()].sort((a, b) => b - a);
    const views = counts[f] ?? 0;
    if (views > this.bound.views) {
      this.violations.push(`${views} views failed after healing, more than ${this.bound.views}`);
    }
  }

  finish(end: RunEnd): readonly string[] {
    const { healedAt } = this.log.setup;
    if (healedAt === undefined) return [];
    this.checkViews();

    const cutoff = end.at - this.bound.within;
    const { newest } = this.log.sets;
    const { running } = this.log.hosts;
    const stable = running.filter((it) => it.startedAt <= cutoff && newest.keys.includes(it.key));

    for (const { block } of this.log.deliveries.chain) {
      for (const { txid } of block.transactions) this.heights.set(bytesToKey(txid), block.height);
    }
    this.violations.push(...findMissedSightings(this.log, this.heights, healedAt + this.bound.lag, end.at));
    if (healedAt > cutoff) return this.violations;

    const guaranteed = new GuaranteedTransactions(this.log, stable);
    for (const transaction of this.log.transactions.all) {
      const at = guaranteed.guaranteedAt(transaction);
      if (at !== undefined) this.checkDelivery(transaction, stable, latest(at, healedAt), cutoff);
    }

    const within = this.bound.within + this.epochDelays(healedAt, Number.POSITIVE_INFINITY);
    this.violations.push(...findStalls(this.log, guaranteed, this.heights, { at: end.at, within, healedAt }));
    for (const host of stable) this.checkHeight(host, end.at - this.bound.lag);
    return this.violations;
  }

  private checkDelivery(
    transaction: SeenTransaction,
    stable: readonly HostIncarnation[],
    guaranteedAt: bigint,
    cutoff: bigint,
  ): void {
    const height = this.heights.get(transaction.key) ?? Number.POSITIVE_INFINITY;
    const from = guaranteedAt + this.epochDelays(guaranteedAt, height);
    if (from > cutoff) return;
    const { clockErrorMax } = this.log.setup;
    const until = from + this.bound.within;
    if ((transaction.submitted?.validUntil ?? 0n) <= until + clockErrorMax) return;
    for (const { number } of stable) {
      const at = this.log.deliveries.timeAt(number, height);
      const isPassed = this.reached(number) > height || this.log.deliveries.adoptedBy(number) >= height;
      if (at === undefined ? isPassed : at <= until) continue;
      const when = at === undefined ? "never" : `delivered only at ${at}`;
      this.violations.push(
        `${nameOfTransaction(transaction.key)}, guaranteed at ${guaranteedAt}, was due at host ${number} by ${until}: ${when}`,
      );
    }
  }

  /** E-1: each epoch starts at view 0. A backlog that spans several epochs waits for faulty leaders in each. */
  private epochDelays(since: bigint, height: number): bigint {
    const { deliveries, sets, setup } = this.log;
    const busyEpochs = new Set<number>();
    for (const { at, block } of deliveries.chain) {
      if (at >= since && block.height <= height && block.transactions.length > 0) busyEpochs.add(block.epoch);
    }
    return (
      BigInt(Math.max(0, busyEpochs.size - 1) * (sets.newest.f + (setup.extraViews ?? 0))) *
      setup.params.viewTimeoutMax
    );
  }

  /** The host's highest height, counting heights that it skipped by adopting a snapshot. */
  private reached(host: number): number {
    const { deliveries } = this.log;
    const adopted = deliveries.adoptedBy(host);
    for (let height = deliveries.highest; height > adopted; height--) {
      if (deliveries.timeAt(host, height) !== undefined) return height;
    }
    return adopted;
  }

  private checkHeight({ number }: HostIncarnation, before: bigint): void {
    const { deliveries, setup } = this.log;
    const { chain, highest } = deliveries;
    const reached = this.reached(number);
    const expected = chain.findLast(({ at }) => at <= before)?.block.height ?? 0;
    if (reached >= expected || reached >= highest - setup.params.window) return;
    this.violations.push(
      `host ${number} ended at height ${reached}, but others had reached ${expected} by ${before}`,
    );
  }
}

/** Time for resends, fetches and catch-up after healing, assuming a correct leader. */
const SETTLING = 10_000n * MILLISECOND;
/** Consecutive resends that a host may miss at the end of a run. */
const RESENDS = 5n;

/**
 * The default liveness bound after faults that lasted `outage` in total.
 * - `views` is f + 2: the view in progress, one per faulty leader, and the one that succeeds. An election
 *   that repeats leaders adds its `extraViews`.
 * - `within` is the sum of 10 s to recover, the timeouts of those views (P-5), twice the clock error, and the
 *   time for which a Byzantine leader can hold back a transaction (1.25 times the inclusion delay of V-2).
 * - `lag` is five resend intervals (P-6), and at least 5 s.
 */
export function defaultProgress(setup: RunSetup, outage?: Duration): ProgressBound {
  const { params, genesis, clockErrorMax } = setup;
  const views = Math.floor((genesis.validators.length - 1) / 3) + 2 + (setup.extraViews ?? 0);
  const outageLength = outage ?? params.viewTimeoutMax;
  const delay = inclusionDelayAfter(params, views, outageLength);
  const within = SETTLING + sumOfTimers(params, views, outageLength) + (5n * delay) / 4n + 2n * clockErrorMax;
  return {
    views,
    within: Duration.of(within),
    lag: Duration.of(RESENDS * latest(params.resendInterval, SECOND)),
  };
}

/**
 * The total of the timeouts of `views` consecutive views. Each is twice the one before, up to the maximum.
 */
function sumOfTimers({ viewTimeout, viewTimeoutMax }: Params, views: number, outage: bigint): bigint {
  let sum = 0n;
  for (let view = 0; view < views; view++) {
    sum += earliest(viewTimeoutMax, (viewTimeout + outage) << BigInt(view));
  }
  return sum;
}

/**
 * V-2: an upper bound on the inclusion delay, which is how long a leader may leave a batch out of its cuts.
 * The delay doubles with each view that fails during or after the outage.
 */
function inclusionDelayAfter(params: Params, views: number, outage: bigint): bigint {
  const { inclusionDelay, inclusionDelayMax, viewTimeout } = params;
  return earliest(inclusionDelayMax, (inclusionDelay * (outage / viewTimeout + 1n)) << BigInt(views));
}

/** When the first and the last lane sent a sighting of a transaction, and how many lanes did. */
interface SightingTimes {
  first: bigint;
  last: bigint;
  lanes: number;
}

/**
 * Determines from when the cluster must deliver a transaction. That is the case once either:
 * - a host that runs until the end has sent a sighting of it, and therefore stores its body (S-3); or
 * - it has reached all running hosts, and at least one neither declined (S-2 b, S-6) nor dropped it (S-1).
 */
class GuaranteedTransactions {
  private readonly stable: readonly HostIncarnation[];
  /** The stable hosts that still have their WAL and can therefore sign. */
  private readonly signers: readonly HostIncarnation[];
  private readonly sent = new Map<string, SightingTimes>();

  constructor(log: RunLog, stable: readonly HostIncarnation[]) {
    this.stable = stable;
    this.signers = stable.filter(({ key }) => log.hosts.wipedAt(key) === undefined);
    for (const { key, startedAt } of this.signers) {
      const recorded = new Set<string>();
      for (const { transactions, own } of log.batches.ownOf(key)) {
        const at = latest(own.at, startedAt);
        for (const transaction of transactions) {
          if (!recorded.has(transaction)) this.record(transaction, at);
          recorded.add(transaction);
        }
      }
    }
  }

  private record(transaction: string, at: bigint): void {
    const known = this.sent.get(transaction);
    if (known === undefined) {
      this.sent.set(transaction, { first: at, last: at, lanes: 1 });
      return;
    }
    known.first = earliest(known.first, at);
    known.last = latest(known.last, at);
    known.lanes++;
  }

  get signerCount(): number {
    return this.signers.length;
  }

  guaranteedAt(transaction: SeenTransaction): bigint | undefined {
    const sent = this.sent.get(transaction.key)?.first;
    const reached = this.reachedAllAt(transaction);
    if (sent === undefined || reached === undefined) return sent ?? reached;
    return earliest(sent, reached);
  }

  /** When the transaction was in the lanes of all signing hosts. */
  sharedAt({ key }: SeenTransaction): bigint | undefined {
    const sent = this.sent.get(key);
    return sent !== undefined && sent.lanes === this.signers.length ? sent.last : undefined;
  }

  /**
   * When the body had reached all stable hosts. Undefined if a stable host never received it, or if all
   * `signers` declined to sight it.
   */
  private reachedAllAt({ arrivals, declined }: SeenTransaction): bigint | undefined {
    if (this.signers.every(({ number }) => declined.has(number))) return undefined;
    let last: bigint | undefined;
    for (const { number, incarnation } of this.stable) {
      const arrival = arrivals.get(number)?.find((it) => it.incarnation === incarnation);
      if (arrival === undefined) return undefined;
      if (last === undefined || arrival.at > last) last = arrival.at;
    }
    return last;
  }
}

/** An interval in which no new height was delivered. */
interface DeliveryGap {
  /** The horizon of the preceding height, or the genesis time. */
  readonly horizon: bigint;
  readonly height: number;
  readonly from: bigint;
  readonly until: bigint;
}

/**
 * Finds stalls after healing: n − f correct lanes carry an unordered transaction, yet no new height is
 * delivered.
 *
 * `checkDelivery` skips transactions that may have expired, so it would miss a stall if all are short-lived.
 * Here they still count: expiry is measured against the horizon (O-2), which does not move during a stall.
 */
function findStalls(
  log: RunLog,
  guaranteed: GuaranteedTransactions,
  heights: ReadonlyMap<string, number>,
  end: { readonly at: bigint; readonly within: bigint; readonly healedAt: bigint },
): readonly string[] {
  const { n, f } = log.sets.newest;
  if (guaranteed.signerCount < n - f) return [];
  const violations: string[] = [];
  for (const gap of deliveryGaps(log, end.at)) {
    const from = latest(gap.from, end.healedAt);
    if (gap.until - from <= end.within) continue;
    for (const transaction of log.transactions.all) {
      const shared = sharedBefore(guaranteed, heights, gap, transaction);
      if (shared === undefined || gap.until - latest(shared, from) <= end.within) continue;
      violations.push(
        `no height above ${gap.height} was delivered from ${latest(shared, from)} to ${gap.until}, ` +
          `although ${nameOfTransaction(transaction.key)} was in all lanes`,
      );
      break;
    }
  }
  return violations;
}

function deliveryGaps(log: RunLog, end: bigint): readonly DeliveryGap[] {
  const { genesis } = log.setup;
  const gaps: DeliveryGap[] = [];
  let last: Omit<DeliveryGap, "until"> = { horizon: genesis.time, height: 0, from: genesis.time };
  for (const { block, at } of log.deliveries.chain) {
    gaps.push({ ...last, until: latest(at, last.from) });
    last = { horizon: block.horizon, height: block.height, from: latest(at, last.from) };
  }
  return [...gaps, { ...last, until: end }];
}

/** When all lanes had sighted the transaction. Undefined if it was ordered or expired before the gap. */
function sharedBefore(
  guaranteed: GuaranteedTransactions,
  heights: ReadonlyMap<string, number>,
  { horizon, height }: DeliveryGap,
  transaction: SeenTransaction,
): bigint | undefined {
  const { key, submitted } = transaction;
  if (submitted === undefined || submitted.validUntil <= horizon) return undefined;
  if ((heights.get(key) ?? Number.POSITIVE_INFINITY) <= height) return undefined;
  return guaranteed.sharedAt(transaction);
}
