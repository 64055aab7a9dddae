import type { Writable } from "node:stream";
import { Height } from "@touchmark/core";
import { isBlocksGone } from "../runtime/errors.ts";
import { type Cursor, cursorToText } from "./cursor.ts";
import { EventPages } from "./event-pages.ts";
import type { ApiLimits } from "./limits.ts";
import type { ChainReads } from "./ports.ts";
import { Problem, RETRY_AFTER } from "./problems.ts";
import type { Progress } from "./progress.ts";

/** Where a reader's text goes: the body of its answer. */
export type FeedSink = Pick<Writable, "write" | "once" | "end" | "destroy">;

/** Heights without events that are passed over in one go. */
const EMPTY_HEIGHTS_MAX = 1_024;
const RECONNECT_MS = 1_000;

interface EventFeedParts {
  readonly chain: ChainReads;
  readonly progress: Progress;
  readonly limits: ApiLimits;
  /** What is there couldn't be read. */
  readonly onFailure: (error: unknown) => void;
}

/**
 * N-73: the feed of events: of final heights, in their order, each once. A reader is only a cursor and a connection:
 * what it gets is read from the chain when it has room for it, so a slow one costs nothing and loses nothing.
 */
export class EventFeed {
  private readonly pages: EventPages;
  private readonly progress: Progress;
  private readonly limits: ApiLimits;
  private readonly readers = new Set<FeedReader>();
  private readonly heartbeat: NodeJS.Timeout;
  private readonly onFailure: (error: unknown) => void;

  constructor({ chain, progress, limits, onFailure }: EventFeedParts) {
    this.pages = new EventPages(chain);
    this.progress = progress;
    this.limits = limits;
    this.onFailure = onFailure;
    progress.onFinal(() => {
      for (const reader of this.readers) reader.pump();
    });
    this.heartbeat = setInterval(() => {
      for (const reader of this.readers) reader.beat();
    }, limits.heartbeatMs);
    this.heartbeat.unref();
  }

  get size(): number {
    return this.readers.size;
  }

  /** Behind all that is final now. */
  get newest(): Cursor {
    const { finalHeight } = this.progress;
    return { height: finalHeight, index: this.pages.countOf(finalHeight) ?? 0 };
  }

  /** Before the answer begins: whether somebody may read from there. */
  check({ height, index }: Cursor, address: string): void {
    const { progress, limits, pages } = this;
    if (height > progress.finalHeight) throw new Problem("CURSOR_AHEAD");
    const count = pages.countOf(height);
    const next = Height.of(height + 1);
    const isCut = next <= progress.finalHeight && pages.countOf(next) === undefined;
    if (count === undefined || isCut) throw new Problem("CURSOR_GONE");
    if (index > count) throw new Problem("CURSOR_AHEAD");
    const own = [...this.readers].filter((it) => it.address === address).length;
    if (own >= limits.readersPerClient)
      throw new Problem("TOO_MANY_REQUESTS", "readers of events", RETRY_AFTER);
    if (this.readers.size >= limits.readers) throw new Problem("READERS_FULL", "", RETRY_AFTER);
  }

  open(response: FeedSink, cursor: Cursor, address: string): void {
    const { pages, progress, limits, readers, onFailure } = this;
    const reader = new FeedReader({ response, address, pages, progress, limits, onFailure }, cursor);
    readers.add(reader);
    response.once("close", () => {
      readers.delete(reader);
      reader.stop();
    });
    reader.start();
  }

  close(): void {
    clearInterval(this.heartbeat);
    for (const reader of this.readers) reader.end();
  }
}

interface ReaderParts {
  readonly response: FeedSink;
  readonly address: string;
  readonly pages: EventPages;
  readonly progress: Progress;
  readonly limits: ApiLimits;
  readonly onFailure: (error: unknown) => void;
}

class FeedReader {
  readonly address: string;
  private readonly parts: ReaderParts;
  private height: Height;
  private index: number;
  private isFull = false;
  private isPlanned = false;
  private hasEnded = false;
  private cutOff: NodeJS.Timeout | undefined;

  constructor(parts: ReaderParts, { height, index }: Cursor) {
    this.parts = parts;
    this.address = parts.address;
    this.height = height;
    this.index = index;
  }

  start(): void {
    this.write(`retry: ${RECONNECT_MS}\n${this.place()}`);
    this.pump();
  }

  /** Gives what is there, as long as the reader takes it; other work comes in between. */
  pump(): void {
    if (this.isPlanned || this.isFull || this.hasEnded) return;
    const text = this.read();
    if (text === undefined) return;
    if (text !== "") this.write(text);
    this.isPlanned = true;
    setImmediate(() => {
      this.isPlanned = false;
      this.pump();
    });
  }

  /** An id without data moves a reader's cursor on, past all heights in which nothing happened. */
  beat(): void {
    if (!this.isFull && !this.hasEnded) this.write(`: heartbeat\n${this.place()}`);
  }

  end(): void {
    this.stop();
    this.parts.response.end();
  }

  stop(): void {
    this.hasEnded = true;
    clearTimeout(this.cutOff);
  }

  private place(): string {
    return `id: ${cursorToText({ height: this.height, index: this.index })}\n\n`;
  }

  /** A damaged disk ends whoever reads there, and nobody else. */
  private read(): string | undefined {
    try {
      return this.next();
    } catch (error) {
      if (isBlocksGone(error)) {
        this.end();
        return undefined;
      }
      this.parts.onFailure(error);
      this.parts.response.destroy();
      return undefined;
    }
  }

  /** The next texts; empty where only empty heights were passed, none where all is given. Before heights that aren't here it ends: a feed has no gaps. */
  private next(): string | undefined {
    const { pages, progress } = this.parts;
    for (let passed = 0; passed < EMPTY_HEIGHTS_MAX; passed++) {
      const count = pages.countOf(this.height);
      if (count === undefined) {
        this.end();
        return undefined;
      }
      if (this.index < count) {
        const texts = pages.from(this.height, this.index);
        this.index += texts.length;
        return texts.join("");
      }
      if (this.height >= progress.finalHeight) return undefined;
      this.height = Height.of(this.height + 1);
      this.index = 0;
    }
    return "";
  }

  private write(text: string): void {
    const { response, limits } = this.parts;
    if (response.write(text)) return;
    this.isFull = true;
    this.cutOff = setTimeout(() => response.destroy(), limits.slowReaderMs);
    response.once("drain", () => {
      clearTimeout(this.cutOff);
      this.isFull = false;
      this.pump();
    });
  }
}
