import {
  bytesToKey,
  type Digest,
  equalBytes,
  Height,
  MINUTE,
  Nanos,
  SECOND,
  Seq,
  type Txid,
} from "@touchmark/core";
import type { Lane } from "../lanes/lane.ts";
import type { LaneSet } from "../lanes/lane-set.ts";
import type { TransactionRecord } from "../order/transaction-table.ts";
import type { ValidatorKey } from "../protocol/committee.ts";
import { BATCH_IDS_MAX, type BatchId } from "../protocol/messages.ts";
import { maxTime } from "../protocol/time.ts";
import type { ReplicaState } from "../state/replica-state.ts";

/** The time to wait for a response before trying the next peer. It doubles after each unsuccessful round. */
const RETRY_TIMEOUT = 200_000_000n;
const RETRY_DOUBLINGS_MAX = 4;
/** Attempts per validator that offered a batch. The limit is low because the batch may not exist. */
const OFFERED_ATTEMPTS_MAX = 2;
/** The first timeout for data that a vote is waiting for. After it, f + 1 peers are tried at once. */
const URGENT_TIMEOUT = 50_000_000n;
/** A response contains a batch's missing ancestors too. Up to this many batches, it counts as small. */
const SHORT_RUN_MAX = 32;
/** A list of missing bodies is processed again after this time per body, if that exceeds the batch interval. */
const RESCAN_TIME_PER_BODY = 20_000n;
/** The limit on pending requests caused by one validator's offers, or by one lane's sightings. */
const PENDING_PER_VALIDATOR_MAX = 1_024;
/** Attempts for a speculative request for a block that may not exist yet. */
const NEXT_BLOCK_ATTEMPTS_MAX = 2;
/** Send times are rounded up to this granularity, so that requests can share a message. */
const SEND_GRANULARITY = 10_000_000n;
/** Attempts before giving up on a body, whose txid a Byzantine lane may have invented. */
const BODY_ATTEMPTS_MAX = 64;
/** The limit on pending requests of one kind. Further requests are dropped until they are made again. */
const PENDING_MAX = 4_096;
/** S-2 (d): the rate and the burst at which one lane can make this replica store bodies that it does not sight. */
const DECLINED_BYTES_PER_SECOND = 8_192n;
const DECLINED_BURST = 15n * MINUTE;

type RequestTarget =
  | { readonly kind: "batch"; readonly id: BatchId }
  | { readonly kind: "offered"; readonly id: BatchId; readonly by: ValidatorKey }
  | { readonly kind: "gap"; readonly lane: Lane; requestedAbove: Seq | undefined }
  | { readonly kind: "cut"; readonly height: Height; readonly digest: Digest }
  | { readonly kind: "block"; readonly height: Height }
  /** `lane` is the lane whose sighting prompted the request, or undefined if a cut needs the body. */
  | { readonly kind: "body"; readonly record: TransactionRecord; readonly lane: ValidatorKey | undefined };

/** A body request is identified by its record, which saves building a string per transaction. */
type RequestKey = string | TransactionRecord;

interface PendingRequest {
  readonly target: RequestTarget;
  /** Likely sources, best first. */
  peers: readonly ValidatorKey[];
  /** Y-1: the data belongs to a final block, so every validator should have it. */
  isFinalData: boolean;
  /** The peers tried in the current round. */
  tried: readonly ValidatorKey[];
  attempts: number;
  /** The number of completed rounds over all peers. */
  rounds: number;
  sendAt: bigint;
  sentAt: bigint | undefined;
}

function roundUpSendTime(at: bigint): bigint {
  return (at / SEND_GRANULARITY + 1n) * SEND_GRANULARITY;
}

function attemptsMax({ target, peers, isFinalData }: PendingRequest): number {
  if (target.kind === "body") return BODY_ATTEMPTS_MAX;
  if (target.kind === "block" && !isFinalData) return NEXT_BLOCK_ATTEMPTS_MAX;
  return target.kind === "offered" ? OFFERED_ATTEMPTS_MAX * peers.length : Number.POSITIVE_INFINITY;
}

/** Requests are limited per kind, and per validator for data that it may have invented to cause a flood. */
function budgetOf(target: RequestTarget): { readonly name: string; readonly max: number } {
  const source = target.kind === "offered" ? target.by : target.kind === "body" ? target.lane : undefined;
  if (source === undefined) return { name: target.kind, max: PENDING_MAX };
  return { name: `${target.kind} ${bytesToKey(source)}`, max: PENDING_PER_VALIDATOR_MAX };
}

/** Uses the full id, so that a digest reported with a wrong lane or number cannot mask the real batch. */
function keyOf(kind: string, { lane, seq, digest }: BatchId): string {
  return `${kind}${bytesToKey(lane)}/${seq}/${bytesToKey(digest)}`;
}

function batchOf(target: RequestTarget): BatchId | undefined {
  if (target.kind === "gap") return target.lane.lowestGap();
  return target.kind === "batch" || target.kind === "offered" ? target.id : undefined;
}

/** V-1, V-2: whether the data is small and a vote or a proposal is waiting for it. */
function isUrgent({ kind }: RequestTarget): boolean {
  return kind === "batch" || kind === "offered" || kind === "cut";
}

function timeoutOf({ target, rounds }: PendingRequest): bigint {
  if (isUrgent(target) && rounds === 0) return URGENT_TIMEOUT;
  const doublings = isUrgent(target) ? rounds - 1 : rounds;
  return RETRY_TIMEOUT << BigInt(Math.min(doublings, RETRY_DOUBLINGS_MAX));
}

/** The delay before a missing batch is requested, to allow for network reordering. */
const GAP_DELAY = 50_000_000n;
/** The next block is reported as unavailable after this many rounds over all peers (about 20 seconds). */
const ROUNDS_BEFORE_UNAVAILABLE = 5;
const TXIDS_PER_FETCH_MAX = 512;

type Groups<T> = Map<string, { readonly to: ValidatorKey; readonly items: T[] }>;

function addToGroup<T>(groups: Groups<T>, to: ValidatorKey, item: T): void {
  const group = groups.get(bytesToKey(to));
  if (group === undefined) groups.set(bytesToKey(to), { to, items: [item] });
  else group.items.push(item);
}

/** Splits a list across messages. Truncating it instead would drop the same items on every retry. */
function splitInto<T>(items: readonly T[], maxSize: number): readonly (readonly T[])[] {
  const parts = Math.ceil(items.length / maxSize);
  return Array.from({ length: parts }, (_, i) => items.slice(i * maxSize, (i + 1) * maxSize));
}

interface RequestsContext {
  readonly state: ReplicaState;
  readonly lanes: LaneSet;
}

/**
 * Requests missing batches, cuts, blocks and transaction bodies from one peer after another until they
 * arrive. A "round" tries every peer once. A "gap" is a run of missing batches in a lane. A validator
 * "offers" a batch by sending its id to the leader, which must then fetch the batch and include it in a cut.
 */
export class Requests {
  private readonly context: RequestsContext;
  private readonly pending = new Map<RequestKey, PendingRequest>();
  /** The number of pending requests per budget. */
  private readonly counts = new Map<string, number>();
  private readonly syncPeers: SyncPeers;
  /** No request is due before this time. */
  private earliest: bigint | undefined;
  /** When each list of missing bodies may be processed again. */
  private readonly nextScanAt = new WeakMap<readonly TransactionRecord[], bigint>();
  /** For each lane, the time by which it has paid for the declined bodies that its sightings made this replica fetch. */
  private readonly declinedUntil = new Map<string, bigint>();

  constructor(context: RequestsContext) {
    this.context = context;
    this.syncPeers = new SyncPeers(context.state);
  }

  batches(ids: readonly BatchId[], from: readonly ValidatorKey[], delay = 0n): void {
    for (const id of ids) {
      const target = { kind: "batch" as const, id };
      if (!this.isDone(target)) this.add(keyOf("b", id), target, [...from, id.lane], delay);
    }
  }

  /** V-2: requests batches that a validator has offered. */
  offered(ids: readonly BatchId[], by: ValidatorKey): void {
    for (const id of ids) {
      const target = { kind: "offered" as const, id, by };
      if (this.isDone(target)) continue;
      const key = keyOf("o", id);
      const known = this.pending.get(key);
      if (known === undefined) this.add(key, target, [by], 0n);
      else this.addOfferer(known, by);
    }
  }

  /** V-2: adds another source, since the first may withhold the batch to make the leader look unfair. */
  private addOfferer(known: PendingRequest, by: ValidatorKey): void {
    if (includesKey(known.peers, by)) return;
    known.attempts = Math.min(known.attempts, known.peers.length);
    known.rounds = 0;
    known.peers = [...known.peers, by];
    const sendAt = roundUpSendTime(this.context.state.now + URGENT_TIMEOUT);
    if (sendAt < known.sendAt) this.schedule(known, sendAt);
  }

  /** S-3: requests a lane's lowest gap. Returns false if such a request is already pending. */
  gap(lane: Lane, from: readonly ValidatorKey[]): boolean {
    const target = { kind: "gap" as const, lane, requestedAbove: undefined };
    const { size } = this.pending;
    this.add(`g${bytesToKey(lane.key)}`, target, [...from, lane.key], GAP_DELAY);
    return this.pending.size > size;
  }

  cut(height: Height, digest: Digest, from: readonly ValidatorKey[]): void {
    this.add(`c${bytesToKey(digest)}`, { kind: "cut", height, digest }, from, 0n);
  }

  block(height: Height, isFinal: boolean): void {
    const key = `h${height}`;
    const known = this.pending.get(key);
    // The block is now known to be final, so start afresh. Earlier attempts may have come too soon.
    if (isFinal && known?.isFinalData === false) this.close(key);
    else if (known !== undefined && !isFinal) known.attempts = 0;
    this.add(key, { kind: "block", height }, [], 0n, isFinal);
  }

  /** Returns false if the block was not requested. */
  onBlock(height: Height, from: ValidatorKey): boolean {
    const wasOpen = this.pending.has(`h${height}`);
    this.close(`h${height}`);
    if (wasOpen) this.syncPeers.onServed(height, from);
    return wasOpen;
  }

  /** Requests the batches that are missing for a decided height. */
  batchesOfBlock(height: Height, ids: readonly BatchId[]): void {
    this.syncPeers.onIncomplete(height);
    this.batches(ids, []);
  }

  /** S-2 (d): requests a sighted transaction's body after a delay, since it is usually in transit. */
  sightedBody(record: TransactionRecord, lane: ValidatorKey): void {
    if (record.metadata !== undefined || record.orderedAt !== undefined) return;
    const target = { kind: "body" as const, record, lane };
    const { params, batching } = this.context.state;
    this.add(record, target, [lane], params.fetchAfter + batching.extension);
  }

  /** Y-1: frees the request's share of the limits at once, or they would throttle catch-up. */
  onBody(record: TransactionRecord | undefined): void {
    if (record === undefined || this.pending.size === 0) return;
    const request = this.pending.get(record);
    if (request !== undefined) this.chargeLanes(request);
    this.close(record);
  }

  /** S-2 (d): charges for a request that has ended. A missing body counts in full, because it can still arrive. */
  private chargeLanes({ target, attempts }: PendingRequest): void {
    if (target.kind !== "body" || attempts === 0 || target.record.isSighted) return;
    const { now, params } = this.context.state;
    const bytes = target.record.metadata?.bytes ?? params.transactionBytesMax;
    const cost = (BigInt(bytes) * SECOND) / DECLINED_BYTES_PER_SECOND;
    for (const lane of this.lanesPayingFor(target)) {
      this.declinedUntil.set(lane, maxTime(this.declinedUntil.get(lane) ?? 0n, now) + cost);
    }
  }

  /** The lanes that carry a requested body. Empty if a cut needs that body, or if f + 1 lanes carry it. */
  private lanesPayingFor(target: RequestTarget): readonly string[] {
    if (target.kind !== "body" || target.lane === undefined) return [];
    const { carrierCount, carriers = [{ key: target.lane }] } = target.record;
    return carrierCount > this.context.state.committee.f ? [] : carriers.map(({ key }) => bytesToKey(key));
  }

  /** S-2 (d): no sender's budget pays for a declined body, so a Byzantine lane could otherwise fill the WAL. */
  private exceedsDeclinedLimit({ target, attempts }: PendingRequest): boolean {
    if (attempts > 0) return false;
    const limit = this.context.state.now + DECLINED_BURST;
    const lanes = this.lanesPayingFor(target);
    return lanes.length > 0 && lanes.every((it) => (this.declinedUntil.get(it) ?? 0n) > limit);
  }

  /** Y-1: requests these bodies immediately. Bodies of final blocks are no longer gossiped. */
  expedite(records: readonly TransactionRecord[]): void {
    for (const record of records) {
      const known = this.pending.get(record);
      if (known?.attempts === 0) this.schedule(known, this.context.state.now);
    }
  }

  /** V-1: requests a body that a cut needs, replacing any earlier request that has backed off. */
  body(record: TransactionRecord, from: readonly ValidatorKey[], delay: bigint, isFinalData = false): void {
    if (record.metadata !== undefined) return;
    const known = this.pending.get(record)?.target;
    if (known?.kind === "body" && known.lane !== undefined) this.close(record);
    this.add(record, { kind: "body", record, lane: undefined }, from, delay, isFinalData);
  }

  /**
   * V-1: requests all bodies that a cut needs. Callers pass the same list, possibly of thousands, after every
   * input, so each list is processed at most once per batch interval, and a long one less often.
   */
  bodies(
    records: readonly TransactionRecord[],
    sourcesOf: (record: TransactionRecord) => readonly ValidatorKey[],
    delay: bigint,
    isFinalData = false,
  ): void {
    const { now, params } = this.context.state;
    const scanAt = this.nextScanAt.get(records);
    if (scanAt !== undefined && now < scanAt) return;
    this.nextScanAt.set(
      records,
      now + maxTime(params.batchInterval, BigInt(records.length) * RESCAN_TIME_PER_BODY),
    );
    for (const record of records) {
      if (record.metadata === undefined) this.body(record, sourcesOf(record), delay, isFinalData);
    }
  }

  private add(
    key: RequestKey,
    target: RequestTarget,
    from: readonly ValidatorKey[],
    delay: bigint,
    isFinalData = false,
  ): void {
    const { now } = this.context.state;
    const known = this.pending.get(key);
    const peers = this.othersIn(from);
    const sendAt = delay === 0n ? now : roundUpSendTime(now + delay);
    if (known !== undefined) {
      if (peers.length > 0) known.peers = peers;
      known.isFinalData ||= isFinalData;
      if (sendAt < known.sendAt && known.attempts === 0) this.schedule(known, sendAt);
      return;
    }
    const budget = budgetOf(target);
    const count = this.counts.get(budget.name) ?? 0;
    if (count >= budget.max) return;
    this.counts.set(budget.name, count + 1);
    const unsent = { tried: [], attempts: 0, rounds: 0, sentAt: undefined };
    const request = { target, peers, isFinalData, sendAt, ...unsent };
    this.pending.set(key, request);
    this.schedule(request, sendAt);
  }

  /** Removes duplicates and this replica's own key. */
  private othersIn(peers: readonly ValidatorKey[]): readonly ValidatorKey[] {
    const others: ValidatorKey[] = [];
    for (const peer of peers) {
      if (!this.context.state.isSelf(peer) && !includesKey(others, peer)) others.push(peer);
    }
    return others;
  }

  private schedule(request: PendingRequest, sendAt: bigint): void {
    request.sendAt = sendAt;
    if (this.earliest === undefined || sendAt < this.earliest) this.earliest = sendAt;
  }

  private isDone(target: RequestTarget): boolean {
    const { state, lanes } = this.context;
    switch (target.kind) {
      case "gap":
        return target.lane.dead || target.lane.lowestGap() === undefined;
      case "batch":
      case "offered": {
        const lane = lanes.get(target.id.lane);
        if (lane === undefined || lane.settled.seq >= target.id.seq) return true;
        return lane.find(bytesToKey(target.id.digest)) !== undefined;
      }
      case "cut":
      case "block":
        return state.delivered.height >= target.height;
      case "body":
        return target.record.metadata !== undefined || target.record.refCount === 0;
    }
  }

  private close(key: RequestKey): void {
    const target = this.pending.get(key)?.target;
    if (target === undefined) return;
    this.pending.delete(key);
    const { name } = budgetOf(target);
    const remaining = (this.counts.get(name) ?? 1) - 1;
    if (remaining > 0) this.counts.set(name, remaining);
    else this.counts.delete(name);
  }

  onCut(digest: Digest): void {
    this.close(`c${bytesToKey(digest)}`);
  }

  /** Sends the requests that are due and closes those that are finished. */
  tick(): void {
    const { now } = this.context.state;
    if (this.earliest === undefined || now < this.earliest) return;
    const batches: Groups<BatchId> = new Map();
    const bodies: Groups<Txid> = new Map();
    this.syncPeers.tick();
    for (const [key, it] of this.pending) {
      if (it.sendAt > now) continue;
      // A body that no peer serves is probably junk. It is requested again if a cut needs it.
      if (this.isDone(it.target) || it.attempts >= attemptsMax(it) || this.exceedsDeclinedLimit(it)) {
        this.chargeLanes(it);
        this.close(key);
        continue;
      }
      if (it.target.kind === "gap" && !this.mayFill(it.target.lane)) {
        it.sendAt = roundUpSendTime(now + RETRY_TIMEOUT);
        continue;
      }
      if (this.postponeForLag(it)) continue;
      const peers = this.nextPeers(it);
      if (peers.length === 0) {
        this.close(key);
        continue;
      }
      it.sendAt = roundUpSendTime(now + timeoutOf(it));
      it.sentAt = now;
      for (const to of peers) this.send(it.target, to, batches, bodies);
    }
    this.earliest = undefined;
    for (const request of this.pending.values()) this.schedule(request, request.sendAt);
    const { out } = this.context.state;
    for (const { to, items: ids } of batches.values()) {
      const wanted = ids.map((id) => ({ above: this.heldUpTo(id), id }));
      for (const part of splitInto(wanted, BATCH_IDS_MAX)) {
        out.send(to, { kind: "getBatches", batches: part });
      }
    }
    for (const { to, items: txids } of bodies.values()) {
      for (const part of splitInto(txids, TXIDS_PER_FETCH_MAX)) out.fetch(part, [to]);
    }
  }

  /**
   * P-9: postpones a retry while the host lags. The response is probably in a local queue, and a second copy would
   * add to the lag. Small responses that a vote or a proposal is waiting for are requested again at once.
   */
  private postponeForLag(it: PendingRequest): boolean {
    const { lag, now } = this.context.state;
    if (it.sentAt === undefined || (isUrgent(it.target) && !this.isLongRun(it.target))) return false;
    const retryAt = it.sentAt + lag.grace(now);
    if (retryAt > now) it.sendAt = roundUpSendTime(retryAt);
    return retryAt > now;
  }

  private isLongRun(target: RequestTarget): boolean {
    const id = batchOf(target);
    return id !== undefined && id.seq - this.heldUpTo(id) > SHORT_RUN_MAX;
  }

  /** S-3, Y-1: whether to request a lane's missing batches. A replica far behind gets them with blocks. */
  private mayFill(lane: Lane): boolean {
    return lane.isHalfFree && !this.context.state.isFarBehind;
  }

  /** Batch and body requests are grouped, so that one message per peer carries them all. */
  private send(
    target: RequestTarget,
    to: ValidatorKey,
    batches: Groups<BatchId>,
    bodies: Groups<Txid>,
  ): void {
    const { out } = this.context.state;
    const batch = batchOf(target);
    if (batch !== undefined) {
      addToGroup(batches, to, batch);
    } else if (target.kind === "body") {
      addToGroup(bodies, to, target.record.txid);
    } else if (target.kind === "cut") {
      out.send(to, { kind: "getCut", height: target.height, digest: target.digest });
    } else if (target.kind === "block") {
      out.send(to, { kind: "getBlock", height: target.height });
    }
  }

  /** The sequence number above which to request batches. If the lane has forked, the last delivered one. */
  private heldUpTo({ lane: key, seq }: Pick<BatchId, "lane" | "seq">): Seq {
    const lane = this.context.lanes.get(key);
    if (lane === undefined) return Seq.of(0);
    return lane.forked || seq <= lane.newest.seq ? lane.settled.seq : lane.newest.seq;
  }

  /** Picks the next peers: likely sources first, then all others, each once per round. */
  private nextPeers(it: PendingRequest): readonly ValidatorKey[] {
    const { committee } = this.context.state;
    if (it.target.kind === "gap") this.trackGapProgress(it, it.target);
    const last = it.tried[it.tried.length - 1];
    if (last !== undefined && it.isFinalData) this.syncPeers.onFailed(last);
    const all = this.peersFor(it);
    const untried = all.filter((peer) => !includesKey(it.tried, peer));
    const candidates = untried.length > 0 ? untried : all;
    // Any f + 1 peers include a correct one, so a leader that withholds a batch gains only one short timeout.
    const selected = candidates.slice(0, isUrgent(it.target) && it.attempts > 0 ? committee.f + 1 : 1);
    it.tried = untried.length > 0 ? [...it.tried, ...selected] : selected;
    it.attempts += selected.length;
    if (selected.length === candidates.length) this.finishRound(it);
    return selected;
  }

  private finishRound(it: PendingRequest): void {
    it.rounds++;
    const { state } = this.context;
    const isNext =
      it.target.kind === "block" && it.isFinalData && it.target.height === state.delivered.height + 1;
    if (isNext && it.rounds === ROUNDS_BEFORE_UNAVAILABLE) {
      state.out.observe({ kind: "blockUnavailable", height: Height.of(state.delivered.height + 1) });
    }
  }

  private peersFor({ target, peers }: PendingRequest): readonly ValidatorKey[] {
    // V-2: an offered batch is requested only from the validators that offered it.
    if (target.kind === "offered") return peers;
    const { state } = this.context;
    // V-1: bodies for current heights are requested first from the leader and the lanes that carry them.
    if (target.kind === "block" || (target.kind === "body" && state.isFarBehind)) {
      return this.syncPeers.ranked;
    }
    const isOther = (key: ValidatorKey) => !state.isSelf(key) && !includesKey(peers, key);
    return [...peers, ...state.roster.filter(isOther)];
  }

  /** Resets the backoff while a gap is shrinking. */
  private trackGapProgress(it: PendingRequest, gap: Extract<RequestTarget, { readonly kind: "gap" }>): void {
    const above = gap.lane.newest.seq;
    if (gap.requestedAbove !== undefined && above > gap.requestedAbove) it.rounds = 0;
    gap.requestedAbove = above;
  }

  /** When the next request is due. */
  get next(): Nanos | undefined {
    return this.earliest === undefined ? undefined : Nanos.of(this.earliest);
  }
}

function includesKey(peers: readonly ValidatorKey[], key: ValidatorKey): boolean {
  return peers.some((it) => equalBytes(it, key));
}

/** Y-1: ranks peers by their last failure, so that an offline peer does not cost a timeout per block. */
class SyncPeers {
  private readonly state: ReplicaState;
  /** When each peer last failed to serve a request. */
  private readonly failedAt = new Map<string, number>();
  /** The peer that served each undelivered block. */
  private readonly byHeight = new Map<number, ValidatorKey>();
  private order: readonly ValidatorKey[] | undefined;

  constructor(state: ReplicaState) {
    this.state = state;
  }

  /** Drops stale data, since heights may have been delivered and the roster may have changed. */
  tick(): void {
    this.order = undefined;
    for (const height of this.byHeight.keys()) {
      if (height <= this.state.delivered.height) this.byHeight.delete(height);
    }
  }

  onServed(height: Height, peer: ValidatorKey): void {
    if (includesKey(this.ranked, peer)) this.byHeight.set(height, peer);
  }

  /** Penalises the peer that served this block, because it may have omitted batches. */
  onIncomplete(height: Height): void {
    const peer = this.byHeight.get(height);
    this.byHeight.delete(height);
    if (peer !== undefined) this.onFailed(peer);
  }

  onFailed(peer: ValidatorKey): void {
    this.failedAt.set(bytesToKey(peer), Number(this.state.now));
    this.order = undefined;
  }

  get ranked(): readonly ValidatorKey[] {
    this.order ??= this.state.roster
      .filter((key) => !this.state.isSelf(key))
      .map((key) => ({ key, at: this.failedAt.get(bytesToKey(key)) ?? 0 }))
      .sort((a, b) => a.at - b.at)
      .map(({ key }) => key);
    return this.order;
  }
}
