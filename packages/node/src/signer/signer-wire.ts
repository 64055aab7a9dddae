import { laneBatchBody } from "@touchmark/consensus";
import { concatBytes, u32ToBytes } from "@touchmark/core";
import { joinFrames } from "../p2p/frames.ts";

/**
 * N-102: node and signer speak in frames (N-50), each with its kind in the first byte. The signer begins with its
 * public key. Requests to sign have a text and one answer each, in their order.
 */
export const ASK = { sign: 1, bind: 2 } as const;
export const ANSWER = { key: 0, signed: 1, refused: 2, bound: 3 } as const;

/** The longest text is a batch of sightings; its type, chain and epoch stand in front. */
export const FRAME_BYTES_MAX: number = laneBatchBody.maxBytes + 1_024;

export function frameOf(kind: number, body: Uint8Array): Uint8Array {
  return joinFrames([concatBytes(Uint8Array.of(kind), body)]);
}

export function numberFrame(kind: number, number: number): Uint8Array {
  return frameOf(kind, u32ToBytes(number));
}

/** A kind and a number. */
export const BIND_BYTES = 5;

export function numberOf(body: Uint8Array): number {
  return new DataView(body.buffer, body.byteOffset).getUint32(0);
}
