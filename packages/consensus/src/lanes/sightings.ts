import { compareBytes, type Epoch, Nanos } from "@touchmark/core";
import type { ValidatorKey } from "../committee.ts";
import type { Admission, CheckedContent, TransactionFacts } from "../input.ts";
import type { LaneBatch } from "../messages.ts";
import type { Shared } from "../replica-state.ts";
import type { TransactionRecord } from "../transactions.ts";
import { Carriers, NO_TIMESTAMP } from "./carriers.ts";
import type { HeldBatch } from "./held-batch.ts";
import type { Lane } from "./lane.ts";
import { OwnLane } from "./own-lane.ts";
import { mayBeSighted } from "./validity.ts";

/** What became of content whose verification came out good. */
interface Waiting {
  readonly record: TransactionRecord;
  /** Why it isn't sighted: its sender, no room for what nobody shares, or too little time for so few carriers. */
  readonly why: "sender" | "room" | "validity";
}

/** S-4: what heartbeats go out for: whatever waits, transactions only, or nothing. */
export type Pulse = "always" | "forTransactions" | "never";

const WAITING_CODES = { sender: "SENDER", room: "ROOM", validity: "WINDOW" } as const;

function compareTxids(a: TransactionRecord, b: TransactionRecord): number {
  return compareBytes(a.txid, b.txid);
}

/**
 * The own lane's part: what is sighted (S-2), when a batch goes out (S-4), and how much may be live (S-6).
 */
export class Sightings {
  private readonly shared: Shared;
  private readonly own: OwnLane;
  /** S-2 (b): unknown until the start tells it. */
  private admission: Admission = { accepts: () => false };
  /** In the own lane already, or about to be: a transaction enters it once. */
  private readonly sighted = new Set<TransactionRecord>();
  /** S-6: the own sightings beyond what the delivered cuts cover, with their stamps; */
  private readonly uncovered = new Map<TransactionRecord, bigint>();
  /** and how many live ones these cover, as the order counts them: also what has expired, until it is ignored. */
  coveredLive = 0;
  private readonly waiting = new Map<TransactionRecord, Waiting>();
  private readonly carriers: Carriers;
  private heartbeats = 0;
  private gap: Nanos;
  /** When nothing was to go out for the last time. */
  private restedAt = 0n;
  private stoppedAhead = false;
  /** Nothing could be promised at the last try: no wake before this for another one. */
  private retryAt = 0n;

  constructor(shared: Shared) {
    const { state } = shared;
    this.shared = shared;
    const { chain, params, signer, config } = state;
    this.carriers = new Carriers(shared);
    this.own = new OwnLane(chain, params, signer, config.genesis.time);
    this.gap = params.batchInterval;
  }

  resume(newest: LaneBatch): void {
    this.own.resume(newest);
  }

  setAdmission(admission: Admission): void {
    this.admission = admission;
  }

  arrived(refs: readonly number[]): void {
    for (const ref of refs) this.own.arrived(ref, this.shared.state.now);
  }

  /** Where verification came out good, the content is held from now on, and sighted if S-2 says so. */
  checked({ ref, transaction: facts }: CheckedContent): void {
    const { state } = this.shared;
    const timestamp = this.own.judged(ref);
    // S-1: without a stamp it took too long, and counts as never held.
    if (facts === undefined || timestamp === undefined) return;
    const record = state.table.use(facts.txid);
    if (record.facts === undefined && record.orderedAt === undefined) {
      state.table.hold(record, facts, timestamp);
      state.out.persist({ kind: "content", transaction: facts, arrived: timestamp });
      this.consider(record, timestamp);
    }
    state.table.release(record);
  }

  /** Content that a restart found in the log: it was held, and its first stamp may never have been told. */
  again(record: TransactionRecord): void {
    if (!this.sighted.has(record)) this.consider(record, this.own.timestamp(this.shared.state.now));
  }

  /** S-2 (a), (b), S-6. */
  private consider(record: TransactionRecord, timestamp: Nanos): void {
    const { facts } = record;
    if (facts === undefined || this.sighted.has(record) || record.orderedAt !== undefined) return;
    if (!this.shared.state.runsLane) return;
    // O-2: what no cut can take any more may have stood in this lane before, in what a checkpoint left out.
    if (this.isOver(record) || !this.isTimely(facts, timestamp, this.shared.state.committee.n)) {
      this.decline(record, "WINDOW");
      return;
    }
    const carriers = this.carriers.countOf(record);
    if (!this.isTimely(facts, timestamp, carriers)) {
      // S-2 (a): the batch that carries it is usually on its way, as its content was.
      this.wait(record, "validity");
      return;
    }
    const shared = carriers > this.shared.state.committee.f;
    if (!shared && !this.admission.accepts(facts.sender)) this.wait(record, "sender");
    else if (this.roomFor(record)) this.sight(record, timestamp);
    else this.wait(record, "room");
  }

  private isTimely({ validUntil }: TransactionFacts, timestamp: bigint, carriers: number): boolean {
    const { rules, params, committee } = this.shared.state;
    return mayBeSighted(validUntil, timestamp, rules.lanes.validity(params), { carriers, f: committee.f });
  }

  /** Those whose lanes name the transaction hold its content. */
  ownersOf(record: TransactionRecord): readonly ValidatorKey[] {
    return this.carriers.ownersOf(record);
  }

  /** S-6: beyond half of its room the lane takes only what another lane carries too. */
  private roomFor(record: TransactionRecord): boolean {
    const { liveMax } = this.shared.state.params;
    const live = this.coveredLive + this.uncovered.size;
    if (live < this.shared.state.rules.lanes.roomForUnshared(liveMax)) return true;
    return live < liveMax && this.carriers.countOf(record) > 0;
  }

  private wait(record: TransactionRecord, why: Waiting["why"]): void {
    const { state } = this.shared;
    if (this.waiting.has(record)) return;
    // What a lane carries is bounded by that lane's own room, and who turns it away never hears of it again.
    const lanes = this.carriers.countOf(record) > 0 ? state.committee.n : 1;
    if (this.waiting.size >= lanes * state.params.liveMax) {
      this.decline(record, "BUSY");
      return;
    }
    this.waiting.set(record, { record, why });
    record.uses++;
    this.decline(record, WAITING_CODES[why]);
  }

  private decline(record: TransactionRecord, why: string): void {
    this.shared.state.out.observe({ kind: "declined", txid: record.txid, why });
  }

  private sight(record: TransactionRecord, timestamp: Nanos): void {
    this.sighted.add(record);
    record.uses++;
    this.noteUncovered(record, timestamp);
    this.own.sight(record, timestamp);
    this.quicken();
    this.shared.state.out.observe({ kind: "sighted", txid: record.txid, timestamp });
  }

  /** A batch of any lane is held: who carries what. Gives what f+1 lanes carry since now. */
  held(lane: Lane, held: Pick<HeldBatch, "records" | "timestamps">): readonly TransactionRecord[] {
    const { f } = this.shared.state.committee;
    const shared: TransactionRecord[] = [];
    const isOwn = this.shared.state.isSelf(lane.key);
    held.records.forEach((record, i) => {
      const timestamp = held.timestamps[i] ?? NO_TIMESTAMP;
      if (isOwn) this.noteUncovered(record, timestamp);
      if (this.isOver(record)) return;
      if (isOwn) this.markSighted(record);
      const isShared = this.carriers.note(lane, record, timestamp);
      if (isShared === undefined) return;
      if (isShared) shared.push(record);
      const waits = this.waiting.get(record);
      // S-2 (b): what f+1 lanes carry is taken up whatever the own state says; S-6: what another carries has room.
      const isLet = waits !== undefined && (waits.why !== "sender" || this.carriers.countOf(record) > f);
      if (isLet && this.roomFor(record)) this.takeUp(record);
    });
    if (shared.length > 0) this.quicken();
    return shared;
  }

  /** E-1: another set, so other lanes count, and f may be another. */
  epochStarted(): void {
    this.carriers.recount();
    this.retake();
  }

  /** S-4: something new waits, so heartbeats are quick again. */
  private quicken(): void {
    this.heartbeats = 0;
    this.gap = this.shared.state.params.batchInterval;
  }

  /** Ordered, or past its window by the delivered horizon: no cut can take it any more (O-2). */
  private isOver(record: TransactionRecord): boolean {
    const { horizon } = this.shared.state.delivered;
    return (
      record.orderedAt !== undefined || (record.facts !== undefined && horizon >= record.facts.validUntil)
    );
  }

  /** After a restart the own batches come back from the log: what they name is not sighted again. */
  private markSighted(record: TransactionRecord): void {
    if (this.sighted.has(record)) return;
    this.sighted.add(record);
    record.uses++;
  }

  private noteUncovered(record: TransactionRecord, timestamp: bigint): void {
    if (this.uncovered.has(record) || record.orderedAt !== undefined || timestamp <= this.settledUntil())
      return;
    this.uncovered.set(record, timestamp);
    record.uses++;
  }

  /** C-3: own stamps up to here are counted among the covered, or ignored by every later cut (O-2). */
  private settledUntil(): bigint {
    const { state, lanes } = this.shared;
    const covered = lanes.get(this.own.key)?.settled.head ?? 0n;
    const ignored = state.delivered.horizon - state.params.ttl;
    return covered > ignored ? covered : ignored;
  }

  private takeUp(record: TransactionRecord): void {
    this.waiting.delete(record);
    this.consider(record, this.own.timestamp(this.shared.state.now));
    this.shared.state.table.release(record);
  }

  /** Heights were delivered: what they hold, or came too late for, is over, and makes room. */
  settled(): void {
    const { table } = this.shared.state;
    const until = this.settledUntil();
    for (const [record, timestamp] of this.uncovered) {
      if (record.orderedAt === undefined && timestamp > until) continue;
      this.uncovered.delete(record);
      table.release(record);
    }
    for (const record of this.sighted) {
      if (!this.isOver(record)) continue;
      this.sighted.delete(record);
      table.release(record);
    }
    this.carriers.forget((record) => this.isOver(record));
    this.retake();
  }

  /** S-6: what waits and may be sighted now, the lowest known stamp first, as far as there is room. */
  retake(): void {
    const { state } = this.shared;
    const { table } = state;
    const ready: { readonly record: TransactionRecord; readonly timestamp: bigint }[] = [];
    for (const { record, why } of this.waiting.values()) {
      const { facts } = record;
      if (facts === undefined || this.isOver(record) || state.now >= facts.validUntil) {
        this.waiting.delete(record);
        table.release(record);
      } else if (this.roomFor(record) && this.isReady(record, facts, why)) {
        ready.push({ record, timestamp: this.lowestTimestamp(record) });
      }
    }
    ready.sort((a, b) =>
      a.timestamp < b.timestamp ? -1 : a.timestamp > b.timestamp ? 1 : compareTxids(a.record, b.record),
    );
    for (const { record } of ready) if (this.roomFor(record)) this.takeUp(record);
  }

  private isReady(record: TransactionRecord, facts: TransactionFacts, why: Waiting["why"]): boolean {
    if (why === "sender") return this.isAccepted(record, facts);
    return why === "room" || this.isTimely(facts, this.shared.state.now, this.carriers.countOf(record));
  }

  private isAccepted(record: TransactionRecord, facts: TransactionFacts): boolean {
    return (
      this.carriers.countOf(record) > this.shared.state.committee.f || this.admission.accepts(facts.sender)
    );
  }

  /** The lowest stamp that some lane gave it; of what no lane carries, when it came here. */
  private lowestTimestamp(record: TransactionRecord): bigint {
    const arrived = record.arrived ?? NO_TIMESTAMP;
    const lowest = this.carriers.lowestOf(record);
    return lowest < arrived ? lowest : arrived;
  }

  /** S-4: something sighted here, or by f+1 lanes, is not yet ordered. */
  get somethingOpen(): boolean {
    return this.sighted.size > 0 || this.carriers.ofMany.size > 0;
  }

  /** S-4: the batch that goes out now, if one does. */
  batchDue(epoch: Epoch, pulse: Pulse): LaneBatch | undefined {
    const { state, clocks } = this.shared;
    this.dropOverdue();
    if (pulse === "never") this.restedAt = state.now;
    if (!this.isTime(pulse)) return undefined;
    this.retryAt = state.now + state.params.batchInterval;
    const measured = clocks.ahead(state.committee.f, state.now);
    const ahead = state.rules.lanes.clockAhead(measured, state.now - this.foreignHead());
    if (ahead !== undefined) {
      // S-7: a lane that promised the future would hold everybody's transactions back.
      if (!this.stoppedAhead) state.out.observe({ kind: "clockAhead", by: ahead });
      this.stoppedAhead = true;
      return undefined;
    }
    this.stoppedAhead = false;
    const sealed = this.own.seal(epoch, state.now, this.foreignHead());
    if (sealed === undefined) return undefined;
    this.retryAt = 0n;
    if (sealed.sighted.length > 0) this.heartbeats = 0;
    else this.slowDown();
    return sealed.batch;
  }

  /** Y-1: this life of the replica ends; what wasn't judged by now counts as never held. */
  abandon(): void {
    const refs = this.own.abandon();
    if (refs.length > 0) this.shared.state.out.push({ kind: "dropped", refs });
  }

  private dropOverdue(): void {
    const { now, out } = this.shared.state;
    const refs = this.own.dropOverdue(now);
    if (refs.length > 0) out.push({ kind: "dropped", refs });
  }

  private slowDown(): void {
    const { params } = this.shared.state;
    this.heartbeats++;
    if (this.heartbeats < params.heartbeatsBeforeSlower) return;
    const doubled = this.gap * 2n;
    this.gap = Nanos.of(doubled < params.heartbeatGapMax ? doubled : params.heartbeatGapMax);
  }

  private isTime(pulse: Pulse): boolean {
    const { now } = this.shared.state;
    const last = this.own.lastSentAt;
    if (last === undefined) return this.own.hasSightings || this.wantsHeartbeat(pulse);
    if (this.own.isFull) return true;
    if (this.own.hasSightings) return now >= last + this.interval;
    return this.wantsHeartbeat(pulse) && now >= this.heartbeatAt(last);
  }

  /** S-4: δ, and more where the machine is busy. */
  private get interval(): bigint {
    const { lateness, now, params } = this.shared.state;
    return params.batchInterval + lateness.pause(params.batchInterval, now);
  }

  private heartbeatAt(last: bigint): bigint {
    const { interval } = this;
    const [paced, rested] = [last + (this.gap > interval ? this.gap : interval), this.restedAt + interval];
    return paced > rested ? paced : rested;
  }

  /** S-4: a lane that no cut has taken for long says nothing empty: what is past C-3 would be fetched for nothing. */
  private wantsHeartbeat(pulse: Pulse): boolean {
    if (pulse === "never" || (pulse === "forTransactions" && !this.somethingOpen)) return false;
    const { state, lanes } = this.shared;
    const own = lanes.get(this.own.key);
    return own === undefined || own.newest.seq - own.settled.seq < state.params.laneAheadBatches / 2;
  }

  /** When the next batch could go out. */
  nextBatch(pulse: Pulse): Nanos | undefined {
    const last = this.own.lastSentAt ?? this.shared.state.now;
    const times: bigint[] = [];
    const overdue = this.own.nextOverdue;
    if (overdue !== undefined) times.push(overdue);
    const later = (at: bigint) => (at > this.retryAt ? at : this.retryAt);
    if (this.own.hasSightings) times.push(later(last + this.interval));
    else if (this.wantsHeartbeat(pulse)) times.push(later(this.heartbeatAt(last)));
    if (times.length === 0) return undefined;
    return Nanos.of(times.reduce((a, b) => (a < b ? a : b)));
  }

  /** S-7: a new head is at least the (f+1)-th highest foreign head held: a slow clock follows the others. */
  private foreignHead(): Nanos {
    const { state, lanes } = this.shared;
    const heads: Nanos[] = [];
    for (const key of state.committee.keys) {
      const lane = lanes.get(key);
      if (lane !== undefined && !state.isSelf(key)) heads.push(lane.newest.head);
    }
    heads.sort((a, b) => (a < b ? 1 : a > b ? -1 : 0));
    return heads[state.committee.f] ?? Nanos.of(0n);
  }

  /** How many transactions f+1 lanes carry that no block has. */
  get sharedCount(): number {
    return this.carriers.ofMany.size;
  }

  /** What f+1 lanes carry, which makes it due as soon as the horizon passes. */
  get dueSoon(): Iterable<TransactionRecord> {
    return this.carriers.ofMany;
  }
}
