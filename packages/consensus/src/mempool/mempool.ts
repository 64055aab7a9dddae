/**
 * N-61: the mempool. A transaction waits in the intake queue until its turn, gets its timestamp (S-1), is
 * verified, and is stored until the replica releases it. Like the replica, the mempool is deterministic and
 * does no IO, so the node and the simulator run the same code.
 */
import {
  assert,
  bytesToKey,
  equalBytes,
  type Height,
  MILLISECOND,
  must,
  type Nanos,
  type Txid,
} from "@touchmark/core";
import type { Params } from "../protocol/params.ts";
import { mayBeSighted } from "../protocol/rules.ts";
import type { CheckedBody, PeerKey } from "../state/io.ts";
import { Bundler } from "./bundler.ts";
import { Arrival, countArrivals, Entry, type Submission } from "./entry.ts";
import { InFlightLimit } from "./in-flight-limit.ts";
import { IntakeQueue } from "./intake-queue.ts";
import type { Denial, IncomingTransaction, MempoolPorts, SubmitResult, VerificationResult } from "./ports.ts";

/** The longest that a client's transaction waits in the queue before the client receives "busy". */
const QUEUE_TIMEOUT = 1_500n * MILLISECOND;
/** Once this many submissions wait for one transaction, no client may add a second copy. */
const WAITERS_MAX = 16;
/** S-1: about 20 ms of work for one verifier, which leaves a margin within `verifyTimeout`. */
const VERIFYING_PER_VERIFIER = 256;
const VERIFYING_BYTES_MAX = 8 * 1_024 * 1_024;
/** Half of a verifier's share, so that it has another group to work on while its results are processed. */
const GROUP_MAX = VERIFYING_PER_VERIFIER / 2;

const BUSY: SubmitResult = { status: "busy" };

/** Transactions that were timestamped together. The replica knows them by consecutive numbers. */
interface Group<Body> {
  readonly entries: readonly Entry<Body>[];
  readonly firstRef: number;
  /** The replica's timestamps are at this time or slightly later. */
  readonly at: Nanos;
}

export class Mempool<Body> {
  private readonly params: Params;
  private readonly ports: MempoolPorts<Body>;
  private readonly entries = new Map<string, Entry<Body>>();
  /** The entries that are in a block, and that the replica has not released yet. */
  private readonly orderedKeys = new Set<string>();
  private readonly queue: IntakeQueue<Body>;
  private readonly inFlight = new InFlightLimit<Entry<Body>>();
  private readonly bundler: Bundler<Body>;
  /** The submissions that may still have queued transactions, oldest first. */
  private readonly submissions = new Set<Submission<Body>>();
  private readonly groups = new Set<Group<Body>>();
  private readonly verifyingMax: number;
  private verifying = 0;
  private verifyingBytes = 0;
  private nextRef = 1;
  private isRunScheduled = false;
  private timerAt: bigint | undefined;

  /** `verifiers` is the number of groups that the host verifies in parallel. */
  constructor(params: Params, ports: MempoolPorts<Body>, verifiers = 1) {
    this.params = params;
    this.ports = ports;
    this.queue = new IntakeQueue(ports);
    this.bundler = new Bundler(ports);
    this.verifyingMax = verifiers * VERIFYING_PER_VERIFIER;
  }

  /** The number of transactions that are queued, being verified or stored, and are in no block yet. */
  get size(): number {
    return this.entries.size - this.orderedKeys.size;
  }

  /** Whether the transaction is queued, being verified or stored. */
  has(txid: Txid): boolean {
    return this.entries.has(bytesToKey(txid));
  }

  /** The body of a verified transaction. */
  bodyOf(txid: Txid): Body | undefined {
    const entry = this.entries.get(bytesToKey(txid));
    return entry?.isStored ? entry.body : undefined;
  }

  /** N-650: whether the sender's budget pays for a stored body. A requested body is charged only here. */
  isWithinBudget(txid: Txid): boolean {
    const entry = this.entries.get(bytesToKey(txid));
    return entry !== undefined && this.charge(entry, "peer") === undefined;
  }

  private charge(entry: Entry<Body>, source: "client" | "peer"): Denial | undefined {
    const result = entry.charge ?? this.ports.budgets.charge(entry.body, source);
    if (result.status !== "charged") return result;
    entry.charge = result;
    return undefined;
  }

  /** Adds a verified body that was recovered from the WAL. */
  restore(txid: Txid, body: Body, bytes: number): void {
    const key = bytesToKey(txid);
    const entry = this.entries.get(key) ?? new Entry(key, txid, body, bytes);
    entry.isStored = true;
    this.entries.set(key, entry);
  }

  /**
   * Submits a client's transactions, and calls `onResults` once, with one result for each. `client` names the
   * address or the follower that sent them. A string in place of a transaction is the host's rejection code.
   */
  submit(
    transactions: readonly (IncomingTransaction<Body> | string)[],
    client: string,
    onResults: (results: readonly SubmitResult[]) => void,
  ): void {
    const since = this.ports.elapsed();
    const submission: Submission<Body> = { client, since, arrivals: [], results: [], pending: 0, onResults };
    for (const transaction of transactions) {
      submission.results.push(
        typeof transaction === "string"
          ? { status: "rejected", code: transaction }
          : this.submitOne(transaction, submission),
      );
    }
    this.bundler.flush();
    submission.pending = submission.arrivals.length;
    if (submission.pending === 0) {
      this.respond(submission);
    } else {
      this.submissions.add(submission);
      this.scheduleRun();
    }
  }

  /** Returns the result so far. It changes later if the transaction joined `submission.arrivals`. */
  private submitOne(transaction: IncomingTransaction<Body>, submission: Submission<Body>): SubmitResult {
    const { txid, bytes } = transaction;
    const key = bytesToKey(txid);
    const known = this.entries.get(key);

    if (known !== undefined && isHeld(known)) {
      // N-61: a Byzantine validator may have sent the body to this node alone, to delay the others' timestamps.
      if (!this.orderedKeys.has(key)) this.gossip(known, this.ports.now());
      return { status: "received", txid };
    }
    if (known !== undefined && !admitsCopy(known, submission.client)) return BUSY;

    const denial = known === undefined ? this.ports.budgets.check(transaction.body) : undefined;
    if (denial !== undefined) return denial;

    const sender = this.ports.accepts(transaction.sender) ? bytesToKey(transaction.sender) : undefined;
    const isVerifying = known?.isVerifying === true;
    const queue = isVerifying
      ? undefined
      : this.queue.forClient(submission.client, sender, bytes, submission.since);
    if (queue === undefined && !isVerifying) return BUSY;

    const arrival = new Arrival(known ?? this.createEntry(key, transaction), undefined);
    arrival.submission = submission;
    arrival.index = submission.results.length;
    arrival.sender = sender;
    submission.arrivals.push(arrival);
    queue?.push(arrival);
    return BUSY;
  }

  /** S-2 (c): receives transactions that another validator gossiped. */
  receiveBundle(from: PeerKey, transactions: readonly IncomingTransaction<Body>[]): void {
    const name = bytesToKey(from);
    const isSamePeer = ({ peer }: Arrival<Body>): boolean => peer !== undefined && equalBytes(peer, from);
    for (const transaction of transactions) {
      const key = bytesToKey(transaction.txid);
      const known = this.entries.get(key);
      if (
        known !== undefined &&
        (isHeld(known) || known.isVerifying || countArrivals(known, isSamePeer) > 0)
      ) {
        continue;
      }
      const queue = this.queue.forPeer(name, this.ports.accepts(transaction.sender));
      if (queue !== undefined) queue.push(new Arrival(known ?? this.createEntry(key, transaction), from));
    }
    this.queue.pauseIfFull(from);
    this.scheduleRun();
  }

  /** S-2 (d): receives bodies that the `request` port asked for. Their senders may be unknown. */
  receiveRequested(from: PeerKey, transactions: readonly IncomingTransaction<Body>[]): void {
    const name = bytesToKey(from);
    for (const transaction of transactions) {
      const key = bytesToKey(transaction.txid);
      const known = this.entries.get(key);
      if (!isHeld(known)) this.prioritise(known ?? this.createEntry(key, transaction), name, from);
    }
  }

  /** V-1, S-2 (d): the replica needs these bodies. Only those that have not arrived are requested. */
  fetch(txids: readonly Txid[], [peer]: readonly PeerKey[]): void {
    const name = peer === undefined ? "" : bytesToKey(peer);
    const missing: Txid[] = [];
    for (const txid of txids) {
      const entry = this.entries.get(bytesToKey(txid));
      if (entry === undefined) missing.push(txid);
      // This includes a stored body, which the replica has forgotten and must receive again.
      else this.prioritise(entry, name, undefined);
    }
    if (missing.length > 0 && peer !== undefined) this.ports.request(peer, missing);
  }

  private prioritise(entry: Entry<Body>, queueName: string, from: PeerKey | undefined): void {
    if (entry.isVerifying || countArrivals(entry, isRequested) > 0) return;
    const arrival = new Arrival(entry, from);
    arrival.isRequested = true;
    this.queue.forRequested(queueName).push(arrival);
    this.scheduleRun();
  }

  /** Frees bodies once the replica's earlier effects, which wait for the WAL, have been performed. */
  release(txids: readonly Txid[]): void {
    const entries: Entry<Body>[] = [];
    for (const txid of txids) {
      const entry = this.entries.get(bytesToKey(txid));
      if (entry?.isStored !== true) continue;
      entry.release = entries;
      // N-650: a later copy must not be refunded this charge.
      entry.charge = undefined;
      entries.push(entry);
    }
    this.ports.whenDurable(() => {
      for (const entry of entries) {
        // The replica may have received the body again in the meantime.
        if (entry.release !== entries) continue;
        entry.isStored = false;
        entry.release = undefined;
        this.removeIfUnused(entry);
      }
    });
  }

  /** S-1: these verifications were too slow and lost their timestamps. Returns the transactions' ids. */
  dropped(refs: readonly number[]): readonly Txid[] {
    const txids: Txid[] = [];
    for (const { entries, firstRef } of this.groups) {
      for (const ref of refs) {
        const entry = ref < firstRef ? undefined : entries[ref - firstRef];
        if (entry === undefined) continue;
        entry.isOverdue = true;
        txids.push(entry.txid);
      }
    }
    return txids;
  }

  /** The replica declined to sight a transaction, so it will not be ordered soon. */
  declined(txid: Txid, reason: string): void {
    const entry = this.entries.get(bytesToKey(txid));
    if (entry === undefined) return;
    entry.declined = reason;
    this.inFlight.remove(entry);
  }

  ordered(height: Height, transactions: readonly { readonly txid: Txid }[]): void {
    let count = 0;
    for (const { txid } of transactions) {
      const entry = this.entries.get(bytesToKey(txid));
      if (entry === undefined) continue;
      this.orderedKeys.add(entry.key);
      if (this.inFlight.remove(entry)) count++;
    }
    this.inFlight.ordered(height, count);
  }

  executed(height: Height): void {
    this.inFlight.executed(height, this.ports.elapsed());
    if (this.submissions.size > 0) this.scheduleRun();
  }

  private createEntry(key: string, { txid, body, bytes }: IncomingTransaction<Body>): Entry<Body> {
    const entry = new Entry(key, txid, body, bytes);
    this.entries.set(key, entry);
    this.ports.trace(txid, "queued");
    return entry;
  }

  private removeIfUnused(entry: Entry<Body>): void {
    if (entry.isStored || entry.arrival !== undefined) return;
    this.entries.delete(entry.key);
    this.orderedKeys.delete(entry.key);
    this.inFlight.remove(entry);
    this.ports.trace(entry.txid, "removed");
  }

  /** Defers the work, so that transactions that arrive together share one replica step. */
  private scheduleRun(): void {
    if (this.isRunScheduled) return;
    this.isRunScheduled = true;
    this.ports.after(0n, () => {
      this.isRunScheduled = false;
      this.run();
    });
  }

  private run(): void {
    const now = this.ports.elapsed();
    const entries = this.takeTurns(now);
    for (let at = 0; at < entries.length; at += GROUP_MAX) this.verify(entries.slice(at, at + GROUP_MAX));
    this.queue.resumeDrained();
    this.wakeAt(this.expireSubmissions(now), now);
    if (this.canVerify) this.wakeAt(this.queue.nextUnknownAt, now);
    const { reserveAt } = this.inFlight;
    if (this.submissions.size > 0 && reserveAt > now) this.wakeAt(reserveAt, now);
  }

  private wakeAt(at: bigint | undefined, now: bigint): void {
    if (at === undefined || (this.timerAt !== undefined && this.timerAt <= at)) return;
    this.timerAt = at;
    this.ports.after(at > now ? at - now : 0n, () => {
      if (this.timerAt !== at) return;
      this.timerAt = undefined;
      this.inFlight.onTimer(this.ports.elapsed(), at);
      this.run();
    });
  }

  /** Responds "busy" for transactions that have waited too long. Returns the time of the next timeout. */
  private expireSubmissions(now: bigint): bigint | undefined {
    for (const submission of this.submissions) {
      if (now < submission.since + QUEUE_TIMEOUT) return submission.since + QUEUE_TIMEOUT;
      this.submissions.delete(submission);
      for (const arrival of submission.arrivals) {
        if (arrival.queue === undefined) continue;
        arrival.cancel();
        this.removeIfUnused(arrival.entry);
        this.setResult(arrival, BUSY);
      }
    }
    return undefined;
  }

  private get canVerify(): boolean {
    const bytesMax = VERIFYING_BYTES_MAX - this.params.transactionBytesMax;
    return this.verifying < this.verifyingMax && this.verifyingBytes <= bytesMax;
  }

  /** Takes as many transactions from the queue as the verifiers and the in-flight limit (N-68) allow. */
  private takeTurns(now: bigint): readonly Entry<Body>[] {
    const entries: Entry<Body>[] = [];
    let available = this.submissions.size === 0 ? 0 : this.inFlight.available(now);
    let hasUnknown = true;
    let hasLight = true;

    while (this.canVerify) {
      // Unknown senders go first, or a queue that is never empty would starve them.
      const unknown: Arrival<Body> | undefined = hasUnknown ? this.queue.takeUnknown(now) : undefined;
      hasUnknown = unknown !== undefined;

      const isReserveTurn: boolean = hasLight && !hasUnknown && available <= 0;
      const light: Arrival<Body> | undefined = isReserveTurn ? this.takeLight(now) : undefined;
      if (isReserveTurn) hasLight = light !== undefined;

      const arrival = unknown ?? light ?? this.queue.take(available > 0);
      if (arrival === undefined) break;

      const { entry } = arrival;
      for (let copy = entry.arrival; copy !== undefined; copy = copy.earlier) copy.queue?.remove(copy);
      if (arrival.sender !== undefined) {
        this.inFlight.add(entry, now);
        available--;
      }

      entry.isVerifying = true;
      this.verifying++;
      this.verifyingBytes += entry.bytes;
      entries.push(entry);
    }

    return entries;
  }

  /** N-69: takes a light sender's transaction although the in-flight limit is reached. */
  private takeLight(now: bigint): Arrival<Body> | undefined {
    const arrival = this.inFlight.hasReserve(now) ? this.queue.takeLight() : undefined;
    if (arrival !== undefined) this.inFlight.useReserve(now);
    return arrival;
  }

  private verify(entries: readonly Entry<Body>[]): void {
    const group = { entries, firstRef: this.nextRef, at: this.ports.now() };
    const refs = entries.map((_, index) => group.firstRef + index);
    this.nextRef += entries.length;
    this.groups.add(group);
    this.timestamp(entries, refs);
    this.ports.verify(
      entries.map((it) => it.body),
      (results) => this.verified(group, results),
    );
  }

  private timestamp(entries: readonly Entry<Body>[], refs: readonly number[]): void {
    for (const { txid } of entries) this.ports.trace(txid, "timestamped");
    this.ports.step({ kind: "arrived", refs });
  }

  private verified(group: Group<Body>, results: readonly VerificationResult[]): void {
    const { ports } = this;
    const { entries, firstRef } = group;
    const onTime: CheckedBody[] = [];
    const overdue: CheckedBody[] = [];
    this.groups.delete(group);

    const denials = entries.map((entry, index) => {
      const { metadata } = must(results[index], "a verification result for each transaction");
      const denial = metadata && this.chargeArrival(entry);
      const transaction = denial === undefined ? metadata : undefined;
      if (transaction !== undefined) this.hold(entry, transaction.txid);

      const bodies = entry.isOverdue ? overdue : onTime;
      bodies.push({ ref: firstRef + index, transaction });
      return denial;
    });

    if (onTime.length > 0) ports.step({ kind: "checked", bodies: onTime });

    const lateAt = ports.now();
    if (overdue.length > 0) {
      // S-1: transactions that lost their timestamp get a new one now that they are verified.
      const refs = overdue.map(({ ref }) => ref);
      const overdueEntries = entries.filter((it) => it.isOverdue);
      this.timestamp(overdueEntries, refs);
      ports.step({ kind: "checked", bodies: overdue });
    }

    entries.forEach((entry, index) => {
      const result = must(results[index], "a verification result for each transaction");
      const denial = denials[index];
      if (result.metadata === undefined) {
        this.reject(entry, result.code);
      } else if (denial !== undefined) {
        this.setResults(entry, denial);
      } else {
        this.store(entry);
        this.accept(entry, result.metadata.validUntil, entry.isOverdue ? lateAt : group.at);
      }
      this.finish(entry);
    });

    this.bundler.flush();
    this.run();
  }

  /** N-650: a body that the replica needs is stored even if its sender's budget is used up. */
  private chargeArrival(entry: Entry<Body>): Denial | undefined {
    if (countArrivals(entry, isRequested) > 0) return undefined;
    return this.charge(entry, countArrivals(entry, isFromPeer) > 0 ? "peer" : "client");
  }

  private hold(entry: Entry<Body>, txid: Txid): void {
    assert(equalBytes(txid, entry.txid), "the verification result must belong to this transaction");
    // The replica keeps this copy of the id, so the other copy can be garbage collected.
    entry.txid = txid;
    entry.isStored = true;
    entry.release = undefined;
    entry.declined = undefined;
    this.ports.trace(txid, "verified");
  }

  /** The replica has appended its record for the body in the same iteration, so both become durable together. */
  private store(entry: Entry<Body>): void {
    if (entry.declined === "ORDERED") {
      // N-650: anyone can submit an ordered transaction again. That must cost no disk space and no budget.
      entry.charge?.refund();
      entry.charge = undefined;
    } else {
      this.ports.storeBody(entry.body);
    }
  }

  private accept(entry: Entry<Body>, validUntil: Nanos, timestamp: Nanos): void {
    entry.gossipUntil = entry.declined === "ORDERED" ? undefined : validUntil;
    if (countArrivals(entry, isFromClient) === 0) return;
    this.gossip(entry, timestamp);
    this.setResults(entry, resultOf(entry));
  }

  /** S-2 (c): peers need every body in this lane, so gossip it unless its validity period rules that out. */
  private gossip(entry: Entry<Body>, at: Nanos): void {
    const { gossipUntil } = entry;
    entry.gossipUntil = undefined;
    if (gossipUntil !== undefined && mayBeSighted(gossipUntil, at, this.params)) {
      this.bundler.add(entry.body, entry.bytes);
    }
  }

  private setResults(entry: Entry<Body>, result: SubmitResult): void {
    for (let it = entry.arrival; it !== undefined; it = it.earlier) this.setResult(it, result);
  }

  private reject(entry: Entry<Body>, code: string): void {
    for (let it = entry.arrival; it !== undefined; it = it.earlier) {
      const { peer, submission, sender } = it;
      if (peer !== undefined) this.ports.invalid(peer, code);
      if (submission !== undefined && sender !== undefined) this.queue.refundTurn(submission.client, sender);
      this.setResult(it, { status: "rejected", code });
    }
  }

  private finish(entry: Entry<Body>): void {
    this.verifying--;
    this.verifyingBytes -= entry.bytes;
    entry.isVerifying = false;
    entry.isOverdue = false;
    entry.arrival = undefined;
    this.removeIfUnused(entry);
  }

  private setResult({ submission, index }: Arrival<Body>, result: SubmitResult): void {
    if (submission === undefined) return;
    submission.results[index] = result;
    submission.pending--;
    if (submission.pending > 0) return;
    this.submissions.delete(submission);
    this.respond(submission);
  }

  /** N-412: "received" promises that the transaction is durable. */
  private respond({ results, onResults }: Submission<Body>): void {
    if (results.some((it) => it.status === "received")) this.ports.whenDurable(() => onResults(results));
    else onResults(results);
  }
}

/** Whether the replica has the body, so that another copy is of no use. */
function isHeld<Body>(entry: Entry<Body> | undefined): boolean {
  return entry?.isStored === true && entry.release === undefined && entry.arrival === undefined;
}

/** N-410: copies in one client's slow queue must not keep the transaction out of another client's queue. */
function admitsCopy<Body>(entry: Entry<Body>, client: string): boolean {
  if (countArrivals(entry, isFromClient) < WAITERS_MAX) return true;
  return countArrivals(entry, (it) => it.submission?.client === client) === 0;
}

function isFromClient<Body>({ submission }: Arrival<Body>): boolean {
  return submission !== undefined;
}

function isFromPeer<Body>({ peer }: Arrival<Body>): boolean {
  return peer !== undefined;
}

function isRequested<Body>(arrival: Arrival<Body>): boolean {
  return arrival.isRequested;
}

/** S-2, S-6: the client's result. A transaction that is still waiting to enter the lane counts as received. */
function resultOf<Body>({ declined, txid }: Entry<Body>): SubmitResult {
  if (declined === "WINDOW") return { status: "rejected", code: "OUTSIDE_WINDOW" };
  return declined === "BUSY" ? BUSY : { status: "received", txid };
}
