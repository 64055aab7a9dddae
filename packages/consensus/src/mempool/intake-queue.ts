/**
 * N-410: the queue in which transactions wait, unverified and without a timestamp. Each level takes turns:
 *
 *     each validator's bundles
 *     bodies that the replica requested ─ each validator
 *     clients ─ each address or follower ─ each sender
 */
import { bytesToKey, MILLISECOND, SECOND } from "@touchmark/core";
import type { PeerKey } from "../state/io.ts";
import type { Arrival } from "./entry.ts";
import { FairQueue } from "./fair-queue.ts";
import type { MempoolPorts } from "./ports.ts";

const MIB = 1_024 * 1_024;
/** S-1: a peer's stream is paused at this size, and resumed at half of it. */
const PEER_BYTES_MAX = MIB;
const CLIENT_BYTES_MAX = 2 * MIB;
const ALL_CLIENTS_BYTES_MAX = 8 * MIB;
/** A light sender has at most this many transactions queued. Its small ones may use twice the limits on bytes. */
const LIGHT_SENDER_MAX = 4;
const SMALL_BYTES_MAX = 4_096;
/** A transaction is rejected at once if its sender's oldest queued transaction has waited this long. */
const SENDER_WAIT_MAX = 1_000n * MILLISECOND;
/** S-2 (c): keys cost nothing to create, so the unknown senders of a source share one slow queue. */
const UNKNOWN_INTERVAL = SECOND / 10n;
const UNKNOWN_QUEUED_MAX = 64;

/** These names cannot collide with a peer's name, which has 32 characters. */
const CLIENTS = "clients";
const REQUESTED = "requested";

interface UnknownSenders<Body> {
  readonly queue: FairQueue<Arrival<Body>>;
  nextAt: bigint;
}

export class IntakeQueue<Body> {
  private readonly ports: Pick<MempoolPorts<Body>, "pause" | "resume">;
  private readonly root = new FairQueue<Arrival<Body>>();
  private readonly unknown = new Map<string, UnknownSenders<Body>>();
  private readonly paused = new Map<string, PeerKey>();

  constructor(ports: Pick<MempoolPorts<Body>, "pause" | "resume">) {
    this.ports = ports;
  }

  /** The queue for a client's transaction, or undefined if it is full. `sender` is undefined if unknown. */
  forClient(
    client: string,
    sender: string | undefined,
    bytes: number,
    now: bigint,
  ): FairQueue<Arrival<Body>> | undefined {
    if (sender === undefined) return this.forUnknown(CLIENTS);

    const all = this.root.find(CLIENTS);
    const source = all?.find(client);
    const queued = source?.find(sender)?.items;
    const since = queued?.first?.submission?.since;
    if (since !== undefined && now - since > SENDER_WAIT_MAX) return undefined;

    const factor = (queued?.size ?? 0) < LIGHT_SENDER_MAX && bytes <= SMALL_BYTES_MAX ? 2 : 1;
    if ((source?.bytes ?? 0) + bytes > factor * CLIENT_BYTES_MAX) return undefined;
    if ((all?.bytes ?? 0) + bytes > factor * ALL_CLIENTS_BYTES_MAX) return undefined;
    return this.root.child(CLIENTS).child(client).child(sender);
  }

  /** The queue for a transaction in a bundle. Only the queue for unknown senders can be full. */
  forPeer(peer: string, isKnown: boolean): FairQueue<Arrival<Body>> | undefined {
    return isKnown ? this.root.child(peer) : this.forUnknown(peer);
  }

  /** The replica limits its requests (S-2 d), so this queue needs no limit of its own. */
  forRequested(peer: string): FairQueue<Arrival<Body>> {
    return this.root.child(REQUESTED).child(peer);
  }

  private forUnknown(source: string): FairQueue<Arrival<Body>> | undefined {
    const unknown = this.unknown.get(source) ?? { queue: new FairQueue<Arrival<Body>>(), nextAt: 0n };
    this.unknown.set(source, unknown);
    return unknown.queue.items.size < UNKNOWN_QUEUED_MAX ? unknown.queue : undefined;
  }

  /** S-1: pauses again after every bundle, because the transport forgets a pause when the peer reconnects. */
  pauseIfFull(peer: PeerKey): void {
    const name = bytesToKey(peer);
    if ((this.root.find(name)?.bytes ?? 0) < PEER_BYTES_MAX) return;
    this.paused.set(name, peer);
    this.ports.pause(peer);
  }

  resumeDrained(): void {
    for (const [name, peer] of this.paused) {
      if ((this.root.find(name)?.bytes ?? 0) > PEER_BYTES_MAX / 2) continue;
      this.paused.delete(name);
      this.ports.resume(peer);
    }
  }

  /** The next transaction from a known sender, or one that the replica requested. */
  take(admitsClients: boolean): Arrival<Body> | undefined {
    return this.root.take(admitsClients ? undefined : CLIENTS);
  }

  /** N-69: the next client transaction of a light sender. */
  takeLight(): Arrival<Body> | undefined {
    return this.root.find(CLIENTS)?.takeFromShort(LIGHT_SENDER_MAX);
  }

  /** The next transaction from an unknown sender that the rate limit allows. */
  takeUnknown(now: bigint): Arrival<Body> | undefined {
    for (const [source, unknown] of this.unknown) {
      if (now < unknown.nextAt) continue;
      const arrival = unknown.queue.take();
      this.unknown.delete(source);
      if (arrival === undefined) continue;
      unknown.nextAt = now + UNKNOWN_INTERVAL;
      this.unknown.set(source, unknown);
      return arrival;
    }
    return undefined;
  }

  /** When the rate limit next allows a queued transaction from an unknown sender. */
  get nextUnknownAt(): bigint | undefined {
    let next: bigint | undefined;
    for (const { queue, nextAt } of this.unknown.values()) {
      if (queue.items.size > 0 && (next === undefined || nextAt < next)) next = nextAt;
    }
    return next;
  }

  /** Returns the turn that a forged transaction took from the sender that it named. */
  refundTurn(client: string, sender: string): void {
    this.root.find(CLIENTS)?.find(client)?.refundTurn(sender);
  }
}
