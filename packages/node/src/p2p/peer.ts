/** The state of each peer, and redialling. A peer is "admitted" if it is a member or is configured. */
import type { Connection } from "@libp2p/interface";
import type { PeerKey } from "@touchmark/consensus";
import { bytesToKey, compareBytes } from "@touchmark/core";
import type { FrameStream } from "./frame-stream.ts";
import type { Hello } from "./hello.ts";
import { FrameChunker, SendQueue } from "./send-queue.ts";
import type { PeerStatus, StreamName, TransportLimits } from "./transport.ts";
import { changesSince, type WireChange, type WireProtocol } from "./wire-versions.ts";

/** The result of a completed handshake. */
export interface Session {
  readonly connection: Connection;
  readonly hello: Hello;
  readonly wireVersion: number;
  readonly streams: Readonly<Record<StreamName, FrameStream>>;
}

/** The established connection to a peer. */
export class Link {
  readonly session: Session;
  /** N-1041: converts frames to and from the wire version of the session. */
  readonly wire: WireChange;
  readonly chunkers: Readonly<Record<StreamName, FrameChunker>>;
  /** N-54: pending requests from the peer and to the peer. */
  requestsIn = 0;
  requestsOut = 0;
  private readonly since = Date.now();

  constructor(session: Session, queue: SendQueue, protocol: WireProtocol) {
    this.session = session;
    this.wire = changesSince(protocol, session.wireVersion);
    this.chunkers = {
      consensus: new FrameChunker(queue, "consensus"),
      content: new FrameChunker(queue, "content"),
    };
  }

  get ageMs(): number {
    return Date.now() - this.since;
  }

  status(key: PeerKey, queue: SendQueue): PeerStatus {
    const { connection, streams, wireVersion } = this.session;
    const { chunkers } = this;
    return {
      key,
      address: connection.remoteAddr.toString(),
      direction: connection.direction,
      wireVersion,
      since: this.since,
      bytesIn: streams.consensus.bytesIn + streams.content.bytesIn,
      bytesOut: chunkers.consensus.bytesOut + chunkers.content.bytesOut,
      framesIn: streams.consensus.framesIn + streams.content.framesIn,
      framesOut: chunkers.consensus.framesOut + chunkers.content.framesOut,
      queuedBytes: queue.weight,
      framesDropped: queue.dropped,
    };
  }
}

/** An admitted peer, connected or not, or a connected follower. */
export class Peer {
  readonly key: PeerKey;
  /** N-65: neither a member nor a configured peer. Never dialled, and forgotten when it disconnects. */
  isFollower = false;
  /** N-148: the peer must get no ledger data. */
  isSource = false;
  readonly queue: SendQueue;
  readonly paused = new Set<StreamName>();
  /** Whether a failed dial was reported since the last connection. */
  isReportedUnreachable = false;
  /** Why the latest dial failed: a rejection code and any detail, or a network error. */
  failure: string | undefined;
  addresses: readonly string[];
  link: Link | undefined;
  /** The connection on which this node has started a handshake that is still in progress. */
  outboundHandshake: Connection | undefined;
  /** The connection on which the peer has started a handshake that is still in progress. */
  inboundHandshake: Connection | undefined;

  constructor(key: PeerKey, addresses: readonly string[], queueBytesMax: number) {
    this.key = key;
    this.addresses = addresses;
    this.queue = new SendQueue(queueBytesMax);
  }
}

/** The node with the larger key waits this many extra redial intervals, so that both rarely dial at once. */
const LARGER_KEY_DELAY = 4;
/** A connection that lasted this long resets the backoff. */
const STABLE_MS = 10_000;
/** N-620: the backoff for an unreachable peer doubles only this often, because it prolongs an outage. */
const UNREACHABLE_DOUBLINGS_MAX = 3;

interface Attempt {
  failures: number;
  timer: NodeJS.Timeout | undefined;
}

/** N-55: dials every admitted peer that is not connected, with exponential backoff. */
export class Dialler {
  private readonly ownKey: PeerKey;
  private readonly limits: TransportLimits;
  private readonly connect: (peer: Peer) => Promise<boolean>;
  private readonly attempts = new Map<string, Attempt>();
  private isClosed = false;

  /** `connect` settles when the attempt is over. It resolves to whether any address accepted a connection. */
  constructor(ownKey: PeerKey, limits: TransportLimits, connect: (peer: Peer) => Promise<boolean>) {
    this.ownKey = ownKey;
    this.limits = limits;
    this.connect = connect;
  }

  /** Keeps dialling the peer until `forget`. */
  add(peer: Peer): void {
    this.attempts.set(bytesToKey(peer.key), { failures: 0, timer: undefined });
    this.schedule(peer, 0);
  }

  forget(peer: Peer): void {
    clearTimeout(this.attempts.get(bytesToKey(peer.key))?.timer);
    this.attempts.delete(bytesToKey(peer.key));
  }

  /** Call when a connection ends. `ageMs` is how long it lasted. */
  disconnected(peer: Peer, ageMs: number): void {
    const attempt = this.attempts.get(bytesToKey(peer.key));
    if (attempt === undefined) return;
    if (ageMs >= STABLE_MS) attempt.failures = 0;
    this.backOff(peer, attempt);
  }

  close(): void {
    this.isClosed = true;
    for (const { timer } of this.attempts.values()) clearTimeout(timer);
    this.attempts.clear();
  }

  private backOff(peer: Peer, attempt: Attempt): void {
    const { redialMs, redialMsMax } = this.limits;
    this.schedule(peer, Math.min(redialMsMax, redialMs * 2 ** Math.min(attempt.failures, 16)));
    attempt.failures += 1;
  }

  private schedule(peer: Peer, ms: number): void {
    const attempt = this.attempts.get(bytesToKey(peer.key));
    if (attempt === undefined || this.isClosed) return;
    clearTimeout(attempt.timer);
    const extraMs = compareBytes(this.ownKey, peer.key) < 0 ? 0 : LARGER_KEY_DELAY * this.limits.redialMs;
    attempt.timer = setTimeout(() => this.dial(peer, attempt), ms + extraMs);
  }

  private dial(peer: Peer, attempt: Attempt): void {
    if (peer.link !== undefined) return;
    const retry = (wasReached: boolean) => {
      // In the meantime, the peer may have been removed or may have dialled this node.
      if (peer.link !== undefined || this.attempts.get(bytesToKey(peer.key)) !== attempt) return;
      if (!wasReached) attempt.failures = Math.min(attempt.failures, UNREACHABLE_DOUBLINGS_MAX);
      this.backOff(peer, attempt);
    };
    this.connect(peer).then(retry, () => retry(true));
  }
}
