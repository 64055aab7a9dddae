/** The state of each peer, and redialling. A peer is "admitted" if it is a member or is configured. */
import type { Connection } from "@libp2p/interface";
import type { PeerKey } from "@touchmark/consensus";
import { bytesToKey, compareBytes } from "@touchmark/core";
import type { FrameStream } from "./frame-stream.ts";
import type { Hello } from "./hello.ts";
import { FrameChunker, SendQueue } from "./send-queue.ts";
import { type SilenceDetector, silenceDetectorOf } from "./silence.ts";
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
  readonly silence: SilenceDetector;
  /** N-54: pending requests from the peer and to the peer. */
  requestsIn = 0;
  requestsOut = 0;
  private readonly since = Date.now();

  constructor(session: Session, queue: SendQueue, protocol: WireProtocol) {
    this.session = session;
    this.wire = changesSince(protocol, session.wireVersion);
    this.silence = silenceDetectorOf(session.connection);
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

  /** N-620: a silent connection stays in use until another one replaces it. */
  get needsConnection(): boolean {
    return this.link === undefined || this.link.silence.isSilent;
  }

  connected(link: Link): void {
    this.link = link;
    this.isReportedUnreachable = false;
    this.failure = undefined;
  }
}

/** The node with the larger key waits this many extra redial intervals, so that both rarely redial at once. */
const LARGER_KEY_DELAY = 4;
/** A connection that lasted this long resets the backoff. */
const STABLE_MS = 10_000;
/** N-620: the backoff for an unreachable peer doubles only this often, because it prolongs an outage. */
const UNREACHABLE_DOUBLINGS_MAX = 3;

interface Attempt {
  failures: number;
  timer: NodeJS.Timeout | undefined;
  isDialling: boolean;
  /** Whether the running backoff follows a failed handshake or a short connection, which a peer can cause at will. */
  isBackoffRequired: boolean;
}

/** N-55: dials every admitted peer that needs a connection, with exponential backoff. */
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

  /** Dials the peer at once, and keeps dialling it until `forget`. */
  add(peer: Peer): void {
    const attempt = { failures: 0, timer: undefined, isDialling: false, isBackoffRequired: false };
    this.attempts.set(bytesToKey(peer.key), attempt);
    this.schedule(peer, attempt, 0);
  }

  /** N-620: dials a peer that needs a connection now, unless its backoff is required. */
  dialEarly(peer: Peer): void {
    const attempt = this.attempts.get(bytesToKey(peer.key));
    if (attempt !== undefined && !attempt.isBackoffRequired) this.dial(peer, attempt);
  }

  forget(peer: Peer): void {
    clearTimeout(this.attempts.get(bytesToKey(peer.key))?.timer);
    this.attempts.delete(bytesToKey(peer.key));
  }

  /** Call when a connection ends. `ageMs` is how long it lasted. */
  disconnected(peer: Peer, ageMs: number): void {
    const attempt = this.attempts.get(bytesToKey(peer.key));
    if (attempt === undefined) return;

    const wasStable = ageMs >= STABLE_MS;
    if (wasStable) attempt.failures = 0;
    attempt.isBackoffRequired = !wasStable;
    this.backOff(peer, attempt);
  }

  close(): void {
    this.isClosed = true;
    for (const { timer } of this.attempts.values()) clearTimeout(timer);
    this.attempts.clear();
  }

  private backOff(peer: Peer, attempt: Attempt): void {
    const { redialMs, redialMsMax } = this.limits;
    const backoffMs = Math.min(redialMsMax, redialMs * 2 ** Math.min(attempt.failures, 16));
    const extraMs = compareBytes(this.ownKey, peer.key) < 0 ? 0 : LARGER_KEY_DELAY * redialMs;

    this.schedule(peer, attempt, backoffMs + extraMs);
    attempt.failures += 1;
  }

  private schedule(peer: Peer, attempt: Attempt, ms: number): void {
    if (this.isClosed) return;
    clearTimeout(attempt.timer);
    attempt.timer = setTimeout(() => {
      attempt.isBackoffRequired = false;
      this.dial(peer, attempt);
    }, ms);
  }

  private dial(peer: Peer, attempt: Attempt): void {
    if (!peer.needsConnection || attempt.isDialling) return;

    const retry = (wasReached: boolean) => {
      attempt.isDialling = false;
      // In the meantime, the peer may have been removed or may have dialled this node.
      if (!peer.needsConnection || this.attempts.get(bytesToKey(peer.key)) !== attempt) return;

      if (!wasReached) attempt.failures = Math.min(attempt.failures, UNREACHABLE_DOUBLINGS_MAX);
      attempt.isBackoffRequired = wasReached;
      this.backOff(peer, attempt);
    };

    attempt.isDialling = true;
    this.connect(peer).then(retry, () => retry(true));
  }
}
