/**
 * S-1, S-2: holds transactions from arrival until they are verified, and decides which to "read" next, that
 * is, to timestamp and verify. The sources of transactions (peers, clients) take turns. A client's
 * transaction first waits in an admission queue. It is "admitted" when it moves into this buffer, and then
 * counts as "in flight" until it is executed. The number of transactions in flight is limited.
 */
import { FairReader, type Params, type PeerKey, type QueuedBody, readerLimits } from "@touchmark/consensus";
import { bytesToKey, type Height, type Nanos, type Txid } from "@touchmark/core";
import type { DeliveredBlock } from "../telemetry/stages.ts";
import { AdmissionQueues, InFlightLimit } from "./admission.ts";
import type { Incoming, MempoolPeers, StageTracker, SubmitResult } from "./ports.ts";

export function createIncoming(
  it: Pick<Incoming, "bytes" | "txid" | "origin" | "senderKey" | "from">,
  onResult?: (it: SubmitResult) => void,
): Incoming {
  return { ...it, waiters: onResult === undefined ? [] : [onResult], isRequested: false, isRead: false };
}

interface Backlog {
  readonly peer: PeerKey;
  readonly waiting: QueuedBody<Incoming>[];
}

/** Besides peers, two sources take turns: local clients, and transactions that the replica requested. */
const CLIENTS = "clients";
const REQUESTED = "requested";
/** N-67: all followers share one source, because the admission queues have already made them take turns. */
const FORWARDED = "forwarded";
const CLIENT_SOURCES = [CLIENTS, FORWARDED] as const;

function queueNameOf(from: PeerKey | undefined): string {
  return from === undefined ? CLIENTS : bytesToKey(from);
}

export interface IntakeBufferOptions {
  readonly params: Params;
  readonly peers: Pick<MempoolPeers, "pause" | "resume">;
  readonly stages: Pick<StageTracker, "forget">;
}

export class IntakeBuffer {
  private readonly options: IntakeBufferOptions;
  private readonly reader: FairReader<Incoming>;
  private readonly inFlight = new InFlightLimit();
  private readonly queues = new AdmissionQueues();
  /** Admitted transactions that are not verified yet. */
  private readonly admitted = new Map<string, Incoming>();
  /** S-1: transactions that exceed a peer's share of the buffer. Its stream is paused until they fit. */
  private readonly backlogs = new Map<string, Backlog>();

  constructor(options: IntakeBufferOptions) {
    this.options = options;
    this.reader = new FairReader(readerLimits(options.params), [CLIENTS, FORWARDED, REQUESTED]);
  }

  find(txid: Txid): Incoming | undefined {
    return this.admitted.get(bytesToKey(txid));
  }

  /** Looks for a duplicate only in the submitter's own admission queue, as another queue may be slower. */
  findQueued(txid: Txid, from: PeerKey | undefined): Incoming | undefined {
    return this.queues.findIn(queueNameOf(from), bytesToKey(txid))?.item;
  }

  /** Returns false if the transaction was rejected as "busy", dropped or put into a backlog. */
  put(item: Incoming, isKnown: boolean, now: Nanos): boolean {
    const { from } = item;
    if (item.origin === "client") return this.enqueue(item, isKnown, now);
    const isRequested = item.origin === "fetched";
    const peer = from === undefined ? REQUESTED : bytesToKey(from);
    const unread = this.toUnread(item, peer, isRequested ? REQUESTED : peer, isRequested || isKnown);
    if (!(from !== undefined && this.backlogs.has(peer)) && this.admit(unread)) return true;
    if (from === undefined) this.rejectAsBusy(item);
    else this.addToBacklog(unread, from);
    return false;
  }

  private enqueue(item: Incoming, isKnown: boolean, since: Nanos): boolean {
    const isQueued = this.queues.put(queueNameOf(item.from), bytesToKey(item.txid), { item, isKnown, since });
    if (!isQueued) this.rejectAsBusy(item);
    return isQueued;
  }

  private rejectAsBusy({ txid, waiters }: Incoming): void {
    this.options.stages.forget(txid);
    for (const onResult of waiters) onResult({ status: "busy" });
  }

  /** N-68: admits client transactions up to the in-flight limit. */
  private admitClients(now: Nanos, isOverloaded: boolean): void {
    // Admit only while the reader's buffers for clients have capacity too.
    const hasCapacity = () =>
      this.inFlight.hasCapacity(now, isOverloaded) &&
      CLIENT_SOURCES.every((name) => this.reader.mayRead(name));
    for (const { item, isKnown, isAdmitted } of this.queues.drain(now, hasCapacity)) {
      const name = item.from === undefined ? CLIENTS : FORWARDED;
      // S-2: unknown senders are read slowly, and must not fill the buffer reserved for known senders.
      const buffer = isKnown ? name : `unknown ${name}`;
      if (!isAdmitted || !this.admit(this.toUnread(item, buffer, name, isKnown))) this.rejectAsBusy(item);
      // S-2: unknown senders have their own rate limit and may wait long, so they do not count as in flight.
      else if (isKnown) this.inFlight.add(bytesToKey(item.txid), now);
    }
  }

  private toUnread(item: Incoming, peer: string, introducer: string, isKnown: boolean): QueuedBody<Incoming> {
    return { item, bytes: item.bytes.length, peer, introducer, isKnown };
  }

  private admit(unread: QueuedBody<Incoming>): boolean {
    if (!this.reader.put(unread)) return false;
    const { item } = unread;
    const key = bytesToKey(item.txid);
    this.admitted.set(key, item);
    // Submitters of the same transaction in other queues get the result too.
    for (let other = this.queues.take(key); other !== undefined; other = this.queues.take(key))
      if (other.item !== item) item.waiters.push(...other.item.waiters);
    return true;
  }

  /** V-1: lets a transaction that a cut needs skip its queue. False means: fetch it from a peer. */
  prioritise(txid: Txid): boolean {
    const item = this.find(txid) ?? this.queues.find(bytesToKey(txid))?.item;
    if (item === undefined) return false;
    if (item.isRead || item.isRequested) return true;
    item.isRequested = this.admit(this.toUnread(item, REQUESTED, REQUESTED, true));
    return item.isRequested;
  }

  /** Yields the transactions to read now. */
  *take(now: Nanos, mayRead: () => boolean, isOverloaded: boolean): Iterable<QueuedBody<Incoming>> {
    this.drainBacklogs();
    this.admitClients(now, isOverloaded);
    while (mayRead()) {
      const unread = this.reader.take(now);
      if (unread === undefined) return;
      if (unread.item.isRead) this.reader.checked(unread);
      else {
        unread.item.isRead = true;
        yield unread;
      }
    }
  }

  /** When a rate limit or a queue timeout next expires. */
  get nextAt(): bigint | undefined {
    const times = [this.reader.nextAt, this.queues.nextAt].filter((at) => at !== undefined);
    return times.length === 0 ? undefined : times.reduce((a, b) => (a < b ? a : b));
  }

  /** Call when a transaction has been verified, whatever the result. */
  verified(unread: QueuedBody<Incoming>): void {
    this.admitted.delete(bytesToKey(unread.item.txid));
    this.reader.checked(unread);
  }

  ordered({ height, transactions }: DeliveredBlock): void {
    const keys = transactions.map(({ txid }) => bytesToKey(txid));
    this.inFlight.ordered(height, keys);
  }

  executed(height: Height, now: Nanos): void {
    this.inFlight.executed(height, now);
  }

  /** Call when a transaction turns out to be invalid. */
  invalid({ txid, origin, from, senderKey }: Incoming): void {
    this.abandon(txid);
    if (origin === "client") this.queues.refundTurn(queueNameOf(from), senderKey);
  }

  /** Stops counting a transaction against the in-flight limit. */
  abandon(txid: Txid): void {
    this.inFlight.remove(bytesToKey(txid));
  }

  /** S-1: pauses the peer's stream, and buffers what was already in transit. */
  private addToBacklog(unread: QueuedBody<Incoming>, from: PeerKey): void {
    const backlog = this.backlogs.get(unread.peer);
    if (backlog !== undefined) {
      backlog.waiting.push(unread);
      // Pause again, because the transport forgets the pause if the peer was removed and admitted again.
      this.options.peers.pause(from);
      return;
    }
    // The peer's share is not full, so it was the limit on unknown senders: drop the transaction (S-2).
    if (this.reader.mayRead(unread.peer)) return;
    this.backlogs.set(unread.peer, { peer: from, waiting: [unread] });
    this.options.peers.pause(from);
  }

  private drainBacklogs(): void {
    for (const [name, { peer, waiting }] of this.backlogs) {
      let next = waiting[0];
      while (next !== undefined && this.reader.mayRead(name)) {
        waiting.shift();
        this.admit(next);
        next = waiting[0];
      }
      if (next !== undefined) continue;
      this.backlogs.delete(name);
      this.options.peers.resume(peer);
    }
  }
}
