import { message } from "@touchmark/consensus";
import { assert } from "@touchmark/core";
import type { Channel } from "./transport.ts";

const KIB = 1_024;
const MIB = 1_024 * KIB;

/** N-53: all that bounds what a peer, or anybody who connects, can make a node keep or do. */
export interface TransportLimits {
  /** The longest frame of each channel. */
  readonly frameBytesMax: Readonly<Record<Channel, number>>;
  /** What may wait to be sent to one peer, of both channels together. */
  readonly queueBytesMax: number;
  /** What may be on its way to, or be held by, a receiver that reads nothing; of each channel. */
  readonly windowBytesMax: number;
  readonly requestBytesMax: number;
  readonly answerBytesMax: number;
  /** Requests of one peer, and requests to one peer, at a time. */
  readonly requestsMax: number;
  /** N-51: how long a connection may take to say who it is. */
  readonly helloMs: number;
  /** How long a frame may take from its first byte to its last. */
  readonly frameMs: number;
  readonly connectionsMax: number;
  /** Connections that haven't said yet who they are. */
  readonly strangersMax: number;
  readonly connectionsPerHostAndSecond: number;
  readonly dialMs: number;
  /** Between dials of a peer that can't be reached: at first, and at most. */
  readonly redialMs: number;
  readonly redialMsMax: number;
}

export const DEFAULT_LIMITS: TransportLimits = {
  // What the formats of consensus allow: nearly all of it is a block with 512 whole batches.
  frameBytesMax: { consensus: message.maxBytes, content: 4 * MIB },
  queueBytesMax: 32 * MIB,
  windowBytesMax: MIB,
  requestBytesMax: 256 * KIB,
  answerBytesMax: 8 * MIB,
  requestsMax: 16,
  helloMs: 5_000,
  // The longest one at 4 Mbit/s.
  frameMs: 60_000,
  connectionsMax: 128,
  strangersMax: 32,
  connectionsPerHostAndSecond: 50,
  dialMs: 5_000,
  redialMs: 250,
  redialMsMax: 10_000,
};

export function checkLimits(limits: TransportLimits): void {
  const { frameBytesMax, queueBytesMax, windowBytesMax } = limits;
  assert(frameBytesMax.consensus <= queueBytesMax, "N-52: an empty queue takes the longest frame");
  assert(frameBytesMax.content <= queueBytesMax, "N-52: an empty queue takes the longest frame");
  assert(windowBytesMax >= 256 * KIB, "N-53: no window is below where every stream begins");
  assert(limits.connectionsMax > limits.strangersMax, "N-53: strangers leave room for validators");
}
