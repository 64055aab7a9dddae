/**
 * N-102: The protocol between a node and its signer. Messages are frames (N-50) whose first byte is the kind.
 * The signer first sends its range of versions and its public key, or the reason for rejecting the connection.
 * It then responds to signing requests in order.
 */

import type { Socket } from "node:net";
import { laneBatchBody } from "@touchmark/consensus";
import { concatBytes, isRejection, packList, u32ToBytes } from "@touchmark/core";
import { FrameReader } from "../p2p/frames.ts";
import { highestCommonVersion, type VersionRange, versionMismatch } from "../runtime/version-range.ts";
import { waitForChange } from "../runtime/wait-for-change.ts";
import type { SignerEndpoint } from "./signer-endpoint.ts";

export const REQUEST = { sign: 1, persist: 2, ping: 3, version: 4 } as const;
export const RESPONSE = { key: 0, signed: 1, refused: 2, persisted: 3, pong: 4, rejected: 5 } as const;

/** N-1042: A connection uses the signer's lowest version until the node selects one. */
export const SIGNER_VERSIONS: VersionRange = { min: 1, max: 1 };
const RANGE_BYTES = 2;
const KEY_BYTES = 32;

export function keyFrame(publicKey: Uint8Array): Uint8Array {
  const { min, max } = SIGNER_VERSIONS;
  return frameOf(RESPONSE.key, concatBytes(Uint8Array.of(min, max), publicKey));
}

/** Returns the reason if there is no common version. Ignores what a later release adds after the key. */
export function readKeyFrame(
  body: Uint8Array,
): { readonly version: number; readonly key: Uint8Array } | string {
  const [min = 0, max = 0] = body;
  if (body.length < RANGE_BYTES + KEY_BYTES) return "MALFORMED";
  const version = highestCommonVersion(SIGNER_VERSIONS, { min, max });
  if (version === undefined) return versionMismatch(SIGNER_VERSIONS, { min, max }, "signer");
  return { version, key: body.slice(RANGE_BYTES, RANGE_BYTES + KEY_BYTES) };
}

/** N-576: Each side closes a connection that has been silent for `IDLE_TIMEOUT_MS`. */
export const PING_INTERVAL_MS = 1_000;
export const IDLE_TIMEOUT_MS = 6_000;

/** The largest payload is a lane batch, plus its header of type, chain id and epoch. */
const FRAME_BYTES_MAX = laneBatchBody.maxBytes + 1_024;

export function frameOf(kind: number, body: Uint8Array = new Uint8Array()): Uint8Array {
  return packList([concatBytes(Uint8Array.of(kind), body)]);
}

export function rejectConnection(socket: Socket, reason: "UNKNOWN_KEY" | "BUSY" | "KEY_UNAVAILABLE"): void {
  // Unread bytes would make the kernel reset the connection before the peer has read the reason.
  socket.resume().end(frameOf(RESPONSE.rejected, Buffer.from(reason)), () => socket.destroy());
}

export function numberFrame(kind: number, number: number): Uint8Array {
  return frameOf(kind, u32ToBytes(number));
}

/** One kind byte and a 32-bit request number. */
export const PERSIST_FRAME_BYTES = 5;

export function numberOf(body: Uint8Array): number {
  return new DataView(body.buffer, body.byteOffset).getUint32(0);
}

const RESPONSE_BYTES_MAX = 256;
const WORDS = 2;

/** The result of a signing request. */
export const OUTCOME = { none: 0, signed: 1, refused: 2, disconnected: 3 } as const;

/** N-102: Shared memory in which the worker thread passes a response to the blocked consensus thread. */
export class ResponseBuffer {
  readonly buffer: SharedArrayBuffer;
  private readonly words: Int32Array;
  private readonly bytes: Uint8Array;

  constructor(buffer: SharedArrayBuffer = new SharedArrayBuffer(4 * WORDS + RESPONSE_BYTES_MAX)) {
    this.buffer = buffer;
    this.words = new Int32Array(buffer, 0, WORDS);
    this.bytes = new Uint8Array(buffer, 4 * WORDS);
  }

  clear(): void {
    Atomics.store(this.words, 0, OUTCOME.none);
  }

  respond(outcome: number, response: Uint8Array): void {
    // Keep the first response. A disconnect can follow it while the other thread is still reading.
    if (Atomics.load(this.words, 0) !== OUTCOME.none) return;
    const truncated = response.subarray(0, RESPONSE_BYTES_MAX);
    this.bytes.set(truncated);
    Atomics.store(this.words, 1, truncated.length);
    Atomics.store(this.words, 0, outcome);
    Atomics.notify(this.words, 0);
  }

  /** Blocks this thread until there is a response or the timeout expires. */
  wait(ms: number): { readonly outcome: number; readonly response: Uint8Array } {
    waitForChange(this.words, OUTCOME.none, ms);
    const response = new Uint8Array(Atomics.load(this.words, 1));
    response.set(this.bytes.subarray(0, response.length));
    return { outcome: Atomics.load(this.words, 0), response };
  }
}

export interface SignerWorkerData {
  readonly endpoint: SignerEndpoint;
  readonly responses: SharedArrayBuffer;
}

/** Notifications to the worker thread. The result of `sign` arrives in the `ResponseBuffer`. */
export interface SignerWorkerMethods {
  sign(payload: Uint8Array): void;
  persist(number: number): void;
}

export interface SignerHostMethods {
  started(): void;
  connected(publicKey: Uint8Array): void;
  persisted(number: number): void;
  disconnected(reason: string): void;
}

/** Calls `onFrame` for each frame, and destroys the socket if the framing is invalid or no frame arrives. */
export function readFrames(socket: Socket, onFrame: (frame: Uint8Array) => void): void {
  const reader = new FrameReader();
  const idle = setTimeout(() => socket.destroy(), IDLE_TIMEOUT_MS);
  socket.once("close", () => clearTimeout(idle));
  socket.on("data", (bytes: Uint8Array) => {
    reader.push(bytes);
    while (!socket.destroyed) {
      const frame = reader.take(FRAME_BYTES_MAX);
      if (frame === undefined) return;
      if (isRejection(frame)) {
        socket.destroy();
        return;
      }
      onFrame(frame);
      idle.refresh();
    }
  });
}
