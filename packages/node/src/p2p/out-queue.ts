import { assert } from "@touchmark/core";
import type { Channel } from "./transport.ts";

/** First in, first out. Taken items leave room at the front, which is given back in one go. */
class Fifo<T> {
  private items: (T | undefined)[] = [];
  private head = 0;

  get first(): T | undefined {
    return this.items[this.head];
  }

  push(item: T): void {
    this.items.push(item);
  }

  take(): T | undefined {
    const item = this.items[this.head];
    if (item === undefined) return undefined;
    this.items[this.head] = undefined;
    this.head += 1;
    if (this.head === this.items.length) this.clear();
    else if (this.head >= 1_024 && this.head * 2 >= this.items.length) {
      this.items = this.items.slice(this.head);
      this.head = 0;
    }
    return item;
  }

  clear(): void {
    this.items = [];
    this.head = 0;
  }
}

/** What a frame costs beside its bytes, so that many small ones are bounded too. */
const FRAME_OVERHEAD_BYTES = 64;

/**
 * N-52: what waits to be sent to one peer. Content makes room, the oldest first, for whatever is newer: what was
 * dropped is fetched by those who miss it (S-2 (d)). Consensus is never dropped, since it may be refused at once.
 */
export class OutQueue {
  private readonly bytesMax: number;
  private readonly frames: Readonly<Record<Channel, Fifo<Uint8Array>>> = {
    consensus: new Fifo(),
    content: new Fifo(),
  };
  private readonly weights: Record<Channel, number> = { consensus: 0, content: 0 };
  private droppedFrames = 0;

  constructor(bytesMax: number) {
    this.bytesMax = bytesMax + FRAME_OVERHEAD_BYTES;
  }

  get weight(): number {
    return this.weights.consensus + this.weights.content;
  }

  /** Frames of content that made room. */
  get dropped(): number {
    return this.droppedFrames;
  }

  push(channel: Channel, bytes: Uint8Array): boolean {
    assert(bytes.length > 0, "N-50: a frame has bytes");
    const weight = bytes.length + FRAME_OVERHEAD_BYTES;
    if (this.weights.consensus + weight > this.bytesMax) return false;
    while (this.weight + weight > this.bytesMax) {
      this.take("content");
      this.droppedFrames += 1;
    }
    this.frames[channel].push(bytes);
    this.weights[channel] += weight;
    return true;
  }

  first(channel: Channel): Uint8Array | undefined {
    return this.frames[channel].first;
  }

  take(channel: Channel): Uint8Array | undefined {
    const bytes = this.frames[channel].take();
    if (bytes !== undefined) this.weights[channel] -= bytes.length + FRAME_OVERHEAD_BYTES;
    return bytes;
  }

  clear(): void {
    this.droppedFrames = 0;
    for (const channel of ["consensus", "content"] as const) {
      this.frames[channel].clear();
      this.weights[channel] = 0;
    }
  }
}
