import type { PeerKey } from "@touchmark/consensus";

/**
 * The network as the loop sees it: peers by their validator keys, frames in order, requests with answers.
 * What it promises, whoever performs it:
 *
 * - N-50: between a peer's `peerUp` and its `peerDown`, each channel's frames come whole, once, in the order in
 *   which they were sent. What was on its way at a `peerDown` may be lost; the protocol says it again.
 * - N-51: only keys that are admitted are heard, and each of them has proven that it speaks from that connection.
 * - N-53: nothing in here grows without a bound, whatever a peer sends or doesn't read.
 * - A handler is never called within a call of the transport's, and a frame's bytes are the receiver's alone:
 *   their buffer holds nothing else, so it may be kept, or transferred to a thread.
 */
export interface Transport {
  start(handlers: TransportHandlers): Promise<void>;
  /**
   * N-52: queued, and on its way at the end of this turn of the loop. False where the peer isn't there, or its
   * queue has no room: then nothing of it will be sent.
   */
  send(to: PeerKey, channel: Channel, bytes: Uint8Array): boolean;
  /** N-54: asks a peer that is there, and gives its answer; or fails with a `NodeError` that says why. */
  request(to: PeerKey, name: string, body: Uint8Array, timeoutMs: number): Promise<Uint8Array>;
  /** Who is heard and dialled from now on; whoever is missing is let go. The own key may be among them. */
  admit(peers: readonly PeerAddress[]): void;
  /** S-1: nothing more is read of this peer's channel until it is resumed, over reconnections too. */
  pause(peer: PeerKey, channel: Channel): void;
  resume(peer: PeerKey, channel: Channel): void;
  /** Those that are there, by their keys. */
  readonly peers: readonly PeerStatus[];
  /** Ends every connection; no handler is called afterwards. */
  close(): Promise<void>;
}

/** A stream each, so that bundles never delay votes. */
export type Channel = "consensus" | "content";
export const CHANNELS: readonly Channel[] = ["consensus", "content"];

export interface PeerAddress {
  readonly key: PeerKey;
  /** Multiaddrs; those that name a `/p2p/` id are believed only with that node key. None: it must dial us. */
  readonly addresses: readonly string[];
}

export interface TransportHandlers {
  frame(from: PeerKey, channel: Channel, bytes: Uint8Array): void;
  /** What it gives is the answer. Where it throws, the asker hears that the request failed, and no more. */
  request(from: PeerKey, name: string, body: Uint8Array): Promise<Uint8Array>;
  peerUp(key: PeerKey): void;
  peerDown(key: PeerKey): void;
}

export interface PeerStatus {
  readonly key: PeerKey;
  readonly address: string;
  readonly direction: "inbound" | "outbound";
  /** Milliseconds of the Unix epoch. */
  readonly since: number;
  /** Since then. */
  readonly bytesIn: number;
  readonly bytesOut: number;
  readonly framesIn: number;
  readonly framesOut: number;
  /** Waiting to be sent now. */
  readonly queuedBytes: number;
  /** N-52: content that made room for newer frames. */
  readonly framesDropped: number;
}

/** Why a connection came to nothing. */
export type RefusalCode =
  | "WRONG_CHAIN"
  | "WRONG_VERSION"
  | "UNKNOWN_KEY"
  | "BAD_SIGNATURE"
  /** Somebody else's node has the validator key of this one. */
  | "OWN_KEY"
  | "HELLO_MALFORMED"
  | "HELLO_LATE"
  /** Another connection to the same peer serves. */
  | "DUPLICATE"
  | "FRAME_TOO_LONG"
  | "FRAME_EMPTY"
  | "FRAME_LATE"
  | "TOO_MANY_STRANGERS";

/** For the log: what an operator can mend. The same is said once in ten minutes. */
export interface RefusalNotice {
  readonly code: RefusalCode;
  /** Whether this node refused, or the other one did. */
  readonly by: "us" | "them";
  readonly address: string;
  readonly key?: PeerKey;
}
