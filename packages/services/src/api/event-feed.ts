/**
 * The server-sent event feed: the events of final blocks, in the ledger's order, from a position that the client
 * chooses.
 *
 * A cursor `height.index` is the position after the first `index` events of that height. The id of each message is the
 * cursor after it, so a client that reconnects with its last id gets no event twice and misses none. For a block 7 with
 * four events, of which the viewer may not read the second and the third, the stream is:
 *
 *   id: 7.1   the first event
 *   id: 7.3   one "withheld" message, without data
 *   id: 7.4   the fourth event
 *
 * A subscriber is a cursor and a connection, with no queue. It reads one page of stored events in each turn that the
 * scheduler gives its client, and pauses while the connection's buffer is full. Old and new events therefore take the
 * same path, and a slow client builds up no backlog in memory.
 *
 * What must stay true:
 * - A stream has no gaps. If the next height is pruned or cannot be read, the stream ends instead of skipping it.
 * - Ending a stream loses nothing, because the client has the cursor. That is the response to a stalled connection, to
 *   a turn that does not come, and to credentials that are no longer valid.
 * - All subscribers share the cached pages, so a page must not depend on a viewer. Access is decided for each event
 *   when it is sent.
 */

import type { Writable } from "node:stream";
import { CURSOR_PATTERN, feedEvent, Problem, RETRY_AFTER, WITHHELD_EVENTS } from "@touchmark/api";
import type { Payer, Scheduler } from "@touchmark/client/native/scheduler";
import { Height, toJson, type ValueOf } from "@touchmark/core";
import type { IndexedEvent } from "@touchmark/node/execution/block-history";
import type { ChainReader } from "@touchmark/node/execution/chain-reader";
import { ReadBudget } from "@touchmark/node/execution/read-budget";
import { isBlocksPruned } from "@touchmark/node/runtime/errors";
import { isDamage, reportDamage } from "@touchmark/node/storage/damage-reports";
import type { Named } from "@touchmark/state";
import type { Viewer } from "../access/viewer.ts";
import { customKindsField } from "./custom-kinds.ts";
import type { FinalityTracker } from "./finality-tracker.ts";
import type { ApiLimits } from "./limits.ts";

const INDEX_MAX = 0xffff_ffff;

/** N-73: A position in the feed: after the first `index` events of `height`. */
export interface Cursor {
  readonly height: Height;
  readonly index: number;
}

export function cursorFromText(text: string): Cursor {
  const match = CURSOR_PATTERN.exec(text);
  const height = Number(match?.[1]);
  const index = Number(match?.[2]);
  if (Height.is(height) && index <= INDEX_MAX) return { height, index };
  throw new Problem("PARAMETER_INVALID", "Use a cursor of the form height.index from an earlier response.");
}

function cursorToText({ height, index }: Cursor): string {
  return `${height}.${index}`;
}

const PAGE_EVENTS = 64;
/** The cache is emptied once its messages have this many characters. */
const CACHED_CHARACTERS_MAX = 4_000_000;

type EventStore = Pick<ChainReader, "outcome" | "events">;

export function toFeedEvent({ height, index, event, receipt }: IndexedEvent): ValueOf<typeof feedEvent> {
  const isTransaction = receipt.kind === "transaction";
  return {
    cursor: cursorToText({ height, index: index + 1 }),
    height,
    time: isTransaction ? receipt.time : receipt.due,
    txid: isTransaction ? receipt.txid : undefined,
    timer: isTransaction ? undefined : receipt.id,
    event,
    ...customKindsField([event]),
  };
}

interface Message {
  readonly event: Named;
  readonly cursor: string;
  readonly text: string;
}

/**
 * N-177: Replaces each run of events that the viewer may not read with one message that has the run's last
 * cursor. The client can then tell withheld events from lost ones. The empty data field is necessary, because
 * a standard parser discards the type of a message without one.
 */
function textFor(messages: readonly Message[], isShown: readonly boolean[]): string {
  const texts = messages.slice(0, isShown.length).map(({ text, cursor }, at) => {
    if (isShown[at] === true) return text;
    return isShown[at + 1] === false ? "" : `event: ${WITHHELD_EVENTS}\nid: ${cursor}\ndata:\n\n`;
  });
  return texts.join("");
}

function toMessage(stored: IndexedEvent): Message {
  const event = toFeedEvent(stored);
  const text = `id: ${event.cursor}\ndata: ${JSON.stringify(toJson(feedEvent, event))}\n\n`;
  return { event: stored.event, cursor: event.cursor, text };
}

/** N-73: Caches pages of serialised events, so recent events are encoded once for all subscribers. */
export class EventPageCache {
  private readonly chain: EventStore;
  private readonly pages = new Map<string, readonly Message[]>();
  private characters = 0;

  constructor(chain: EventStore) {
    this.chain = chain;
  }

  /** The number of events at a height, or undefined if the height is not stored. */
  countOf(height: Height): number | undefined {
    return height === 0 ? 0 : this.chain.outcome(height)?.events;
  }

  /** The events from `index` to the end of its page. */
  from(height: Height, index: number): readonly Message[] {
    const first = index - (index % PAGE_EVENTS);
    return this.page(height, first).slice(index - first);
  }

  private page(height: Height, first: number): readonly Message[] {
    const name = `${height}.${first}`;
    const cached = this.pages.get(name);
    if (cached !== undefined) return cached;
    const page = Array.from(this.chain.events(height, first, first + PAGE_EVENTS), toMessage);
    if (this.characters >= CACHED_CHARACTERS_MAX) {
      this.pages.clear();
      this.characters = 0;
    }
    for (const { text } of page) this.characters += text.length;
    this.pages.set(name, page);
    return page;
  }
}

export type FeedSink = Pick<Writable, "write" | "once" | "end" | "destroy">;

/** Maximum number of empty heights to skip before yielding to the event loop. */
const EMPTY_HEIGHTS_MAX = 64;
const RECONNECT_MS = 1_000;

interface EventFeedOptions {
  readonly chain: EventStore;
  readonly finality: FinalityTracker;
  readonly scheduler: Scheduler;
  readonly limits: ApiLimits;
  /** Called when stored events cannot be read. */
  readonly onFailure: (error: unknown) => void;
}

/** N-73: Streams the events of final heights in order, each exactly once. */
export class EventFeed {
  private readonly pages: EventPageCache;
  private readonly options: EventFeedOptions;
  private readonly subscribers = new Set<Subscriber>();
  private readonly heartbeat: NodeJS.Timeout;

  constructor(options: EventFeedOptions) {
    const { chain, finality, limits } = options;
    this.options = options;
    this.pages = new EventPageCache(chain);
    finality.onFinal(() => {
      for (const subscriber of this.subscribers) subscriber.pumpInTurn();
    });
    this.heartbeat = setInterval(() => {
      for (const subscriber of this.subscribers) subscriber.heartbeat();
    }, limits.heartbeatMs).unref();
  }

  get size(): number {
    return this.subscribers.size;
  }

  /** The cursor after the last final event. */
  get latest(): Cursor {
    const { finalHeight } = this.options.finality;
    return { height: finalHeight, index: this.pages.countOf(finalHeight) ?? 0 };
  }

  /** Throws a `Problem` if the subscription cannot be opened. Call this before sending response headers. */
  check({ height, index }: Cursor, { address, payer }: Pick<FeedClient, "address" | "payer">): void {
    const { finality, limits } = this.options;
    const { pages } = this;
    if (height > finality.finalHeight) throw new Problem("CURSOR_AHEAD");

    const count = pages.countOf(height);
    const next = Height.of(height + 1);
    const isNextPruned = next <= finality.finalHeight && pages.countOf(next) === undefined;
    if (count === undefined || isNextPruned) throw new Problem("CURSOR_PRUNED");
    if (index > count) throw new Problem("CURSOR_AHEAD");

    const clients = [...this.subscribers].map((it) => it.options);
    const fromAddress = clients.filter((it) => it.address === address).length;
    if (fromAddress >= limits.subscribersPerClient) {
      throw new Problem("TOO_MANY_REQUESTS", "This address has too many event subscriptions.", RETRY_AFTER);
    }
    if (clients.filter((it) => it.payer.group === payer.group).length >= limits.subscribers) {
      throw new Problem("TOO_MANY_SUBSCRIBERS", "", RETRY_AFTER);
    }
  }

  open(response: FeedSink, cursor: Cursor, client: FeedClient): void {
    const { options, pages, subscribers } = this;
    const subscriber = new Subscriber({ ...options, ...client, response, pages }, cursor);
    subscribers.add(subscriber);
    response.once("close", () => {
      subscribers.delete(subscriber);
      subscriber.stop();
    });
    subscriber.start();
  }

  close(): void {
    clearInterval(this.heartbeat);
    for (const subscriber of this.subscribers) subscriber.end();
  }
}

type FeedViewer = Pick<Viewer, "canSeeEvent">;

interface FeedClient {
  readonly address: string;
  readonly payer: Payer;
  readonly viewer: FeedViewer;
  /** N-168: Checked before every write. The stream ends once it returns false. */
  readonly isAllowed: () => boolean;
}

interface SubscriberOptions extends EventFeedOptions, FeedClient {
  readonly response: FeedSink;
  readonly pages: EventPageCache;
}

class Subscriber {
  readonly options: SubscriberOptions;
  private height: Height;
  private index: number;
  private isFull = false;
  private isScheduled = false;
  private hasEnded = false;
  private stallTimer: NodeJS.Timeout | undefined;

  constructor(options: SubscriberOptions, { height, index }: Cursor) {
    this.options = options;
    this.height = height;
    this.index = index;
  }

  start(): void {
    this.write(`retry: ${RECONNECT_MS}\n${this.idLine()}`);
    this.pumpInTurn();
  }

  /** Writes events until the connection's buffer is full, one page in each turn. */
  private pump(): void {
    this.isScheduled = false;
    if (this.isFull || this.hasEnded) return;
    const text = this.read();
    if (text === undefined) return;
    if (text !== "") this.write(text);
    this.pumpInTurn();
  }

  pumpInTurn(): void {
    if (this.isScheduled) return;
    this.isScheduled = true;
    // If the turn does not come, the client reconnects and continues from its cursor.
    this.options.scheduler.run(this.options.payer, () => this.pump()).catch(() => this.end());
  }

  /** A message with an id and no data advances the client's cursor past heights without events. */
  heartbeat(): void {
    if (this.isFull || this.hasEnded) return;
    if (this.options.isAllowed()) this.write(`: heartbeat\n${this.idLine()}`);
    else this.end();
  }

  end(): void {
    this.stop();
    this.options.response.end();
  }

  stop(): void {
    this.hasEnded = true;
    clearTimeout(this.stallTimer);
  }

  private idLine(): string {
    return `id: ${cursorToText({ height: this.height, index: this.index })}\n\n`;
  }

  /** A read error closes this subscription only. */
  private read(): string | undefined {
    try {
      if (this.options.isAllowed()) return this.next();
      this.end();
    } catch (error) {
      if (isBlocksPruned(error)) this.end();
      else {
        if (isDamage(error)) reportDamage(error);
        else this.options.onFailure(error);
        this.options.response.destroy();
      }
    }
    return undefined;
  }

  /**
   * Returns the next page of events, "" if it only skipped empty heights, or undefined if there is nothing to
   * send. Ends the stream at a pruned height, because the feed must not have gaps.
   */
  private next(): string | undefined {
    const { pages, finality, viewer } = this.options;
    for (let skipped = 0; skipped < EMPTY_HEIGHTS_MAX; skipped++) {
      const count = pages.countOf(this.height);
      if (count === undefined) {
        this.end();
        return undefined;
      }
      if (this.index < count) {
        const messages = pages.from(this.height, this.index);
        const isShown = Array.from(new ReadBudget().take(messages), (it) => viewer.canSeeEvent(it.event));
        this.index += isShown.length;
        return textFor(messages, isShown);
      }
      if (this.height >= finality.finalHeight) return undefined;
      this.height = Height.of(this.height + 1);
      this.index = 0;
    }
    return "";
  }

  private write(text: string): void {
    const { response, limits } = this.options;
    if (response.write(text)) return;
    this.isFull = true;
    this.stallTimer = setTimeout(() => response.destroy(), limits.slowSubscriberMs);
    response.once("drain", () => {
      clearTimeout(this.stallTimer);
      this.isFull = false;
      this.pumpInTurn();
    });
  }
}
