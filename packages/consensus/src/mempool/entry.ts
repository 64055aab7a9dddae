import type { Nanos, Txid } from "@touchmark/core";
import type { PeerKey } from "../state/io.ts";
import type { FairQueue } from "./fair-queue.ts";
import type { Charge, SubmitResult } from "./ports.ts";

/** The mempool's only record of a transaction, from its arrival until the replica releases it. */
export class Entry<Body> {
  readonly key: string;
  txid: Txid;
  readonly body: Body;
  readonly bytes: number;
  /** The latest arrival that has no result yet. It links to the earlier ones. */
  arrival: Arrival<Body> | undefined;
  isVerifying = false;
  /** S-1: verification took too long, so the replica has discarded the timestamp. */
  isOverdue = false;
  /** The body is verified and has been written to the WAL. */
  isStored = false;
  /** N-650: set once the sender's storage budget has paid for the transaction. */
  charge: Charge | undefined;
  /** The expiry time of a verified body that this node has yet to gossip if a client submits it. */
  gossipUntil: Nanos | undefined;
  /** Identifies the release that is waiting for the WAL, if any. */
  release: object | undefined;
  /** The reason for which the replica declined to sight the transaction. */
  declined: string | undefined;

  constructor(key: string, txid: Txid, body: Body, bytes: number) {
    this.key = key;
    this.txid = txid;
    this.body = body;
    this.bytes = bytes;
  }
}

/** A client's request, which gets all its results at once. */
export interface Submission<Body> {
  /** The client's address, or the follower that forwarded the request. */
  readonly client: string;
  readonly since: bigint;
  readonly arrivals: Arrival<Body>[];
  readonly results: SubmitResult[];
  /** The number of arrivals without a result. */
  pending: number;
  readonly onResults: (results: readonly SubmitResult[]) => void;
}

/**
 * One source's copy of a transaction. Each copy waits in its own queue, and the first to get a turn starts the
 * verification. A slow source therefore cannot delay a transaction by sending it first.
 */
export class Arrival<Body> {
  readonly entry: Entry<Body>;
  readonly bytes: number;
  /** The validator that sent the copy, if any. */
  readonly peer: PeerKey | undefined;
  submission: Submission<Body> | undefined;
  /** The position in the submission. */
  index = 0;
  /** The name of the sender's queue. Set only for a client's transaction from a known sender. */
  sender: string | undefined;
  /** Set if the replica is waiting for the transaction. */
  isRequested = false;
  earlier: Arrival<Body> | undefined;
  queue: FairQueue<Arrival<Body>> | undefined;
  previous: Arrival<Body> | undefined;
  next: Arrival<Body> | undefined;

  /** Adds an arrival to the entry. */
  constructor(entry: Entry<Body>, peer: PeerKey | undefined) {
    this.entry = entry;
    this.bytes = entry.bytes;
    this.peer = peer;
    this.earlier = entry.arrival;
    entry.arrival = this;
  }

  /** Removes the arrival from its queue and from its entry. */
  cancel(): void {
    const { entry, earlier } = this;
    this.queue?.remove(this);
    if (entry.arrival === this) entry.arrival = earlier;
    for (let it = entry.arrival; it !== undefined; it = it.earlier) {
      if (it.earlier === this) it.earlier = earlier;
    }
  }
}

export function countArrivals<Body>(entry: Entry<Body>, matches: (it: Arrival<Body>) => boolean): number {
  let count = 0;
  for (let it = entry.arrival; it !== undefined; it = it.earlier) if (matches(it)) count++;
  return count;
}
