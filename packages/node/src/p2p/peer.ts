import type { Connection } from "@libp2p/interface";
import type { PeerKey } from "@touchmark/consensus";
import type { FrameStream } from "./frame-stream.ts";
import type { Hello } from "./hello.ts";
import { OutQueue } from "./out-queue.ts";
import { Pieces } from "./pieces.ts";
import type { Channel, PeerStatus } from "./transport.ts";

/** A connection whose other side has said who it is, on both channels. */
export interface LinkParts {
  readonly connection: Connection;
  readonly hello: Hello;
  readonly streams: Readonly<Record<Channel, FrameStream>>;
}

/** The one connection that serves between this node and a peer. */
export class Link {
  readonly parts: LinkParts;
  readonly pieces: Readonly<Record<Channel, Pieces>>;
  /** N-54: requests of the peer, and to it, that aren't answered yet. */
  requestsIn = 0;
  requestsOut = 0;
  private readonly since = Date.now();

  constructor(parts: LinkParts, queue: OutQueue) {
    this.parts = parts;
    this.pieces = { consensus: new Pieces(queue, "consensus"), content: new Pieces(queue, "content") };
  }

  get ageMs(): number {
    return Date.now() - this.since;
  }

  status(key: PeerKey, queue: OutQueue): PeerStatus {
    const { connection, streams } = this.parts;
    const { pieces } = this;
    return {
      key,
      address: connection.remoteAddr.toString(),
      direction: connection.direction,
      since: this.since,
      bytesIn: streams.consensus.bytesIn + streams.content.bytesIn,
      bytesOut: pieces.consensus.bytesOut + pieces.content.bytesOut,
      framesIn: streams.consensus.framesIn + streams.content.framesIn,
      framesOut: pieces.consensus.framesOut + pieces.content.framesOut,
      queuedBytes: queue.weight,
      framesDropped: queue.dropped,
    };
  }
}

/** Somebody whose key is admitted, there or not; or a follower, as long as it is there. */
export class Peer {
  readonly key: PeerKey;
  /** N-65: it is no member and isn't named here: nobody dials it, and nothing of it stays. */
  isFollower = false;
  readonly queue: OutQueue;
  readonly paused = new Set<Channel>();
  addresses: readonly string[];
  link: Link | undefined;
  /** The connection on which this node has greeted it, until it serves or fails. */
  greeted: Connection | undefined;
  /** A connection on which it has greeted this node and was answered, until it serves or fails. */
  answered: Connection | undefined;

  constructor(key: PeerKey, addresses: readonly string[], queueBytesMax: number) {
    this.key = key;
    this.addresses = addresses;
    this.queue = new OutQueue(queueBytesMax);
  }
}
