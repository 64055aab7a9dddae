import { FRAME_HEADER_BYTES, frameHeader, joinFrames } from "./frames.ts";
import type { OutQueue } from "./out-queue.ts";
import type { Channel } from "./transport.ts";

/** As much as one write takes: what is written can't be dropped any more, and a stream begins with this window. */
const PIECE_BYTES = 256 * 1_024;

/**
 * N-52: what waits for one channel, in pieces to be written: many small frames at once, and a long one in slices.
 * A piece is made when the stream has room for it, not before.
 */
export class Pieces {
  framesOut = 0;
  bytesOut = 0;
  private readonly queue: OutQueue;
  private readonly channel: Channel;
  /** What is left of a long frame whose beginning was written. */
  private rest: Uint8Array | undefined;

  constructor(queue: OutQueue, channel: Channel) {
    this.queue = queue;
    this.channel = channel;
  }

  next(): Uint8Array | undefined {
    const piece = this.rest === undefined ? this.join() : this.slice(this.rest);
    this.bytesOut += piece?.length ?? 0;
    return piece;
  }

  private join(): Uint8Array | undefined {
    const frames: Uint8Array[] = [];
    let bytes = 0;
    for (;;) {
      const frame = this.queue.first(this.channel);
      if (frame === undefined) break;
      bytes += FRAME_HEADER_BYTES + frame.length;
      if (bytes > PIECE_BYTES && frames.length > 0) break;
      this.queue.take(this.channel);
      this.framesOut += 1;
      if (bytes > PIECE_BYTES) {
        this.rest = frame;
        return frameHeader(frame.length);
      }
      frames.push(frame);
    }
    return frames.length === 0 ? undefined : joinFrames(frames);
  }

  private slice(rest: Uint8Array): Uint8Array {
    this.rest = rest.length > PIECE_BYTES ? rest.subarray(PIECE_BYTES) : undefined;
    return rest.subarray(0, PIECE_BYTES);
  }
}
