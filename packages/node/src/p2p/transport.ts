import { message, type PeerKey } from "@touchmark/consensus";
import { assert } from "@touchmark/core";

/**
 * The network interface of a node: peers identified by validator key, ordered frames, and requests.
 * Guarantees:
 *
 * - N-50: between `peerUp` and `peerDown`, each stream delivers frames complete, once and in order. Frames
 *   in transit at `peerDown` may be lost, and the protocol resends them.
 * - N-51: every peer has proved that it holds its key.
 * - N-53: memory use is bounded, whatever a peer sends or fails to read.
 * - Handlers are never called synchronously from a method. Each received frame has its own buffer, which the
 *   receiver may keep or transfer.
 */
export interface Transport {
  start(handlers: TransportHandlers): Promise<void>;
  /**
   * N-52: queues a frame, to be written at the end of this event loop iteration. Returns false, and sends
   * nothing, if the peer is not connected, its queue is full, or its wire version lacks the frame (N-1041).
   */
  send(to: PeerKey, streamName: StreamName, bytes: Uint8Array): boolean;
  /** N-54: sends a request to a connected peer. Rejects with a `NodeError` on failure. */
  request(to: PeerKey, name: string, body: Uint8Array, timeoutMs: number): Promise<Uint8Array>;
  /** Sets the peers to accept and dial, and disconnects the others. This node's own key is ignored. */
  admit(peers: readonly PeerAddress[]): void;
  /** S-1: stops reading a peer's stream until `resume`, even across reconnections. */
  pause(peer: PeerKey, streamName: StreamName): void;
  resume(peer: PeerKey, streamName: StreamName): void;
  /** The connected peers. */
  readonly peers: readonly PeerStatus[];
  /** Closes all connections. No handler is called afterwards. */
  close(): Promise<void>;
}

/** The streams are independent, so transaction bundles (on `content`) never delay votes. */
export type StreamName = "consensus" | "content";
export const STREAM_NAMES: readonly StreamName[] = ["consensus", "content"];

export interface PeerAddress {
  readonly key: PeerKey;
  /** Multiaddrs to dial, if any. With a `/p2p/` suffix, the remote node must have that node key. */
  readonly addresses: readonly string[];
  /** N-148: this node may fetch the ledger from the peer, but must send it none. */
  readonly isSource?: boolean;
}

export interface TransportHandlers {
  frame(from: PeerKey, streamName: StreamName, bytes: Uint8Array): void;
  /** Resolves to the response. If it rejects, the requester learns only that the request failed. */
  request(from: PeerKey, name: string, body: Uint8Array): Promise<Uint8Array>;
  peerUp(key: PeerKey): void;
  peerDown(key: PeerKey): void;
}

export interface PeerStatus {
  readonly key: PeerKey;
  readonly address: string;
  readonly direction: "inbound" | "outbound";
  /** N-1040: the highest version that both sides speak. */
  readonly wireVersion: number;
  /** When the connection was established, in milliseconds since the Unix epoch. */
  readonly since: number;
  /** This counter and the next three start at zero with each connection. */
  readonly bytesIn: number;
  readonly bytesOut: number;
  readonly framesIn: number;
  readonly framesOut: number;
  /** Bytes currently in the send queue. */
  readonly queuedBytes: number;
  /** N-52: content frames dropped from a full queue. */
  readonly framesDropped: number;
}

/** The reason for rejecting or closing a connection. */
export type RejectionCode =
  | "WRONG_CHAIN"
  | "WRONG_VERSION"
  | "WRONG_CONSENSUS"
  | "UNKNOWN_KEY"
  /** This node dialled a peer's address, and a node with another key responded. */
  | "WRONG_KEY"
  | "BAD_SIGNATURE"
  /** The remote node uses this node's validator key. */
  | "OWN_KEY"
  | "HELLO_MALFORMED"
  | "HELLO_LATE"
  /** Another connection to the same peer takes precedence, or the peer connects too often. */
  | "DUPLICATE"
  /** The remote node sent a code of a later release. */
  | "UNKNOWN_REASON"
  | "FRAME_TOO_LONG"
  | "FRAME_EMPTY"
  | "FRAME_LATE"
  /** Too many yamux pings and stream resets. */
  | "FRAME_FLOOD"
  | "TOO_MANY_UNAUTHENTICATED";

/** Log fields for the rejections that a configuration mistake causes. */
export const REJECTION_FIXES: Readonly<Partial<Record<RejectionCode, { readonly fix: string }>>> = {
  UNKNOWN_KEY: {
    fix: "To admit a follower, the validators vote with `touchmark governance proposal create add-follower`.",
  },
  WRONG_KEY: {
    fix: "The node at this address has another key. This is normal while a validator replaces its key. Otherwise, correct the key or the address in its [[peer]] table.",
  },
  WRONG_VERSION: { fix: "Upgrade the older node. See docs/guide/upgrading.md." },
  WRONG_CONSENSUS: {
    fix: "The nodes run different consensus protocols. Give both the same file in consensus.protocol, and restart them.",
  },
  WRONG_CHAIN: { fix: "The nodes have different genesis files. Compare the chain ids in their logs." },
};

/** A rejected connection, for the log and for peer scoring. */
export interface ConnectionRejection {
  readonly code: RejectionCode;
  /** The side that rejected it. */
  readonly by: "us" | "them";
  readonly address: string;
  readonly key?: PeerKey;
  readonly detail?: string;
}

const KIB = 1_024;
const MIB = 1_024 * KIB;

/** N-53: the limits on the memory and work that a remote party can cause. */
export interface TransportLimits {
  /** Maximum frame size per stream. */
  readonly frameBytesMax: Readonly<Record<StreamName, number>>;
  /** Maximum queued bytes per peer, for both streams together. */
  readonly queueBytesMax: number;
  /** Maximum bytes per stream that can be in transit to, or buffered by, a paused receiver. */
  readonly windowBytesMax: number;
  readonly requestBytesMax: number;
  readonly responseBytesMax: number;
  /** Maximum concurrent requests per peer, in each direction. */
  readonly requestsMax: number;
  /** N-51: the handshake timeout. */
  readonly handshakeMs: number;
  /** Maximum time from a frame's first byte to its last. */
  readonly frameMs: number;
  readonly connectionsMax: number;
  /** Maximum connections that have not completed the handshake. */
  readonly unauthenticatedMax: number;
  readonly connectionsPerHostAndSecond: number;
  /**
   * N-55: how often a peer may connect in 10 s. Each connection costs two signatures and several requests, and
   * resets the limits that apply per connection.
   */
  readonly connectionsPerPeerAndPeriod: number;
  readonly dialMs: number;
  /** Initial and maximum redial backoff. */
  readonly redialMs: number;
  readonly redialMsMax: number;
}

export const DEFAULT_LIMITS: TransportLimits = {
  // The largest consensus message, which is a block with 512 full batches.
  frameBytesMax: { consensus: message.maxBytes, content: 4 * MIB },
  queueBytesMax: 32 * MIB,
  windowBytesMax: MIB,
  requestBytesMax: 256 * KIB,
  responseBytesMax: 8 * MIB,
  requestsMax: 16,
  handshakeMs: 5_000,
  // Enough for the largest frame at 4 Mbit/s.
  frameMs: 60_000,
  connectionsMax: 128,
  unauthenticatedMax: 32,
  connectionsPerHostAndSecond: 50,
  connectionsPerPeerAndPeriod: 10,
  dialMs: 5_000,
  redialMs: 250,
  redialMsMax: 10_000,
};

export function checkLimits(limits: TransportLimits): void {
  const { frameBytesMax, queueBytesMax, windowBytesMax } = limits;
  const largestFrame = Math.max(frameBytesMax.consensus, frameBytesMax.content);
  assert(largestFrame <= queueBytesMax, "N-52: the send queue must be able to hold the largest frame");
  assert(windowBytesMax >= 256 * KIB, "N-53: the window must be at least yamux's initial 256 KiB");
  assert(
    limits.connectionsMax > limits.unauthenticatedMax,
    "N-53: unauthenticated connections must leave capacity for validators",
  );
}
