import type { Connection } from "@libp2p/interface";
import type { PeerKey } from "@touchmark/consensus";
import type { FrameStream } from "./frame-stream.ts";
import type { Hello } from "./handshake-messages.ts";
import { FrameChunker, SendQueue } from "./send-queue.ts";
import type { Channel, PeerStatus } from "./transport.ts";

/** The result of a completed handshake. */
export interface Session {
  readonly connection: Connection;
  readonly hello: Hello;
  readonly streams: Readonly<Record<Channel, FrameStream>>;
}

/** The established connection to a peer. */
export class Link {
  readonly session: Session;
  readonly chunkers: Readonly<Record<Channel, FrameChunker>>;
  /** N-54: pending requests from the peer and to the peer. */
  requestsIn = 0;
  requestsOut = 0;
  private readonly since = Date.now();

  constructor(session: Session, queue: SendQueue) {
    this.session = session;
    this.chunkers = {
      consensus: new FrameChunker(queue, "consensus"),
      content: new FrameChunker(queue, "content"),
    };
  }

  get ageMs(): number {
    return Date.now() - this.since;
  }

  status(key: PeerKey, queue: SendQueue): PeerStatus {
    const { connection, streams } = this.session;
    const { chunkers } = this;
    return {
      key,
      address: connection.remoteAddr.toString(),
      direction: connection.direction,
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
  /** N-65: neither a member nor configured. It is never dialled, and is forgotten when it disconnects. */
  isFollower = false;
  readonly queue: SendQueue;
  readonly paused = new Set<Channel>();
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
