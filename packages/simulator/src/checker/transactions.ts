import { bytesToKey, type Txid } from "@touchmark/core";
import { latest } from "./helpers.ts";
import type { RunEventOf } from "./property.ts";

/** The arrival of a complete transaction body at a correct host. */
export interface Arrival {
  readonly at: bigint;
  readonly order: number;
  readonly incarnation: number;
  readonly clock: bigint;
  /**
   * S-1: the timestamp that this arrival should get: the host's clock reading, but at least 1 ns more than
   * the timestamp of the previous arrival.
   */
  readonly expected: bigint;
}

export interface SeenTransaction {
  readonly key: string;
  readonly txid: Txid;
  /** Undefined until a client submits it. */
  submitted:
    | {
        readonly sender: Uint8Array;
        readonly validUntil: bigint;
        readonly bytes: number;
        readonly order: number;
      }
    | undefined;
  /** Keyed by host. */
  readonly arrivals: Map<number, Arrival[]>;
  firstArrival: number | undefined;
  /** The hosts that declined to sight it, with the indexes of those events (S-2 b, S-6). */
  readonly declined: Map<number, number[]>;
  /**
   * The hosts that declined it for a reason other than its validity period. They are not required to sight
   * it.
   */
  readonly rejectedBy: Set<number>;
}

/** Arrivals recorded per transaction and host. Beyond this, `arrivalTimestamps` accepts any timestamp. */
export const ARRIVALS_MAX = 16;

/** S-2 (a): the decline reason for a validity that is too short or too long. */
const OUTSIDE_VALIDITY_WINDOW = "WINDOW";

interface ArrivalClock {
  last: bigint;
  seen: bigint;
  /** The highest reading before the clock jumped, and in which incarnation (start) of the host it did. */
  frozenAt: { readonly clock: bigint; readonly incarnation: number } | undefined;
  /** The indexes of the events in which the clock jumped. */
  readonly setAt: number[];
}

/** Submitted transactions and their arrivals at each host. */
export class Transactions {
  private readonly byKey = new Map<string, SeenTransaction>();
  private readonly clocks = new Map<number, ArrivalClock>();
  private readonly clockStops = new Map<number, number[]>();
  private readonly adoptions = new Map<number, readonly number[]>();

  private seen(txid: Txid): SeenTransaction {
    const key = bytesToKey(txid);
    let known = this.byKey.get(key);
    if (known === undefined) {
      known = {
        key,
        txid,
        submitted: undefined,
        arrivals: new Map(),
        firstArrival: undefined,
        declined: new Map(),
        rejectedBy: new Set(),
      };
      this.byKey.set(key, known);
    }
    return known;
  }

  private clockOf(host: number): ArrivalClock {
    let clock = this.clocks.get(host);
    if (clock === undefined) {
      clock = { last: 0n, seen: 0n, frozenAt: undefined, setAt: [] };
      this.clocks.set(host, clock);
    }
    return clock;
  }

  submitted(event: RunEventOf<"submitted">, order: number): void {
    const { txid, sender, validUntil, bytes } = event;
    this.seen(txid).submitted ??= { sender, validUntil, bytes, order };
  }

  arrived(event: RunEventOf<"arrived">, incarnation: number, order: number): void {
    const { host, at, clock } = event;
    const hostClock = this.clockOf(host);
    // When the clock is set back, the replica's time stands still until the clock catches up or the host
    // restarts.
    const frozenAt = hostClock.frozenAt?.incarnation === incarnation ? hostClock.frozenAt.clock : 0n;
    const expected = latest(clock, frozenAt, hostClock.last + 1n);
    hostClock.last = expected;
    if (clock > hostClock.seen) hostClock.seen = clock;
    const transaction = this.seen(event.txid);
    transaction.firstArrival ??= order;
    const arrivals = transaction.arrivals.get(host) ?? [];
    if (arrivals.length === 0) transaction.arrivals.set(host, arrivals);
    if (arrivals.length <= ARRIVALS_MAX) arrivals.push({ at, order, incarnation, clock, expected });
  }

  clockSet({ host, clock }: RunEventOf<"clockSet">, incarnation: number, order: number): void {
    const hostClock = this.clockOf(host);
    hostClock.setAt.push(order);
    const frozenAt = hostClock.frozenAt?.incarnation === incarnation ? hostClock.frozenAt.clock : 0n;
    hostClock.frozenAt = { clock: latest(clock, frozenAt), incarnation };
  }

  /** Whether the host's clock jumped between two events. A timestamp may then be earlier than the arrival. */
  clockSetBetween(host: number, from: number, to: number): boolean {
    return this.clockOf(host).setAt.some((order) => order > from && order < to);
  }

  clockSeen(host: number): bigint {
    return this.clockOf(host).seen;
  }

  declined(host: number, txid: Txid, reason: string, order: number): void {
    const { declined, rejectedBy } = this.seen(txid);
    if (reason !== OUTSIDE_VALIDITY_WINDOW) rejectedBy.add(host);
    const orders = declined.get(host) ?? [];
    orders.push(order);
    declined.set(host, orders);
  }

  /** S-7: the host paused its lane because its clock was no longer confirmed. */
  clockStopped(host: number, order: number): void {
    const orders = this.clockStops.get(host) ?? [];
    orders.push(order);
    this.clockStops.set(host, orders);
  }

  clockStopsOf(host: number): readonly number[] {
    return this.clockStops.get(host) ?? [];
  }

  /** S-1: the host adopted a snapshot, which discards the timestamps that are not yet in a batch. */
  adopted(host: number, order: number): void {
    this.adoptions.set(host, [...this.adoptionsOf(host), order]);
  }

  adoptionsOf(host: number): readonly number[] {
    return this.adoptions.get(host) ?? [];
  }

  get(key: string): SeenTransaction | undefined {
    return this.byKey.get(key);
  }

  /** In order of first appearance. */
  get all(): Iterable<SeenTransaction> {
    return this.byKey.values();
  }
}
