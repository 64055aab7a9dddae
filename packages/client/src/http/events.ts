/**
 * N-84: reads the ledger's events in order, without gaps or duplicates, across reconnections. A cursor has
 * the form `height.index` and points just after its event, so a reader can store it and resume later.
 */

import { type FeedEvent, feedEvent, skippedFeedEvent, WITHHELD_EVENTS } from "@touchmark/api";
import { isRejection } from "@touchmark/core";
import { ApiError, ClientError } from "../errors.ts";
import type { Api } from "./api.ts";
import { backoffMs, type RetryTimer, systemTimer } from "./backoff.ts";
import { withoutUnknownEvent } from "./custom-kinds.ts";
import { fromResponseJson } from "./response-json.ts";
import { SseError, type SseEvent, SseParser } from "./sse.ts";
import { chunksOf } from "./stream-chunks.ts";

export interface FeedOptions {
  /** The nodes in order of preference. After a failure the feed resumes on the next one. */
  readonly apis: readonly Api[];
  /** The cursor of the last event seen. Use `0.0` for all events, or omit it for new events only. */
  readonly from?: string;
  readonly signal?: AbortSignal;
  readonly retryTimer?: RetryTimer;
  /** Reconnect after this long without data. An idle node still sends keep-alive messages. */
  readonly idleTimeoutMs?: number;
  /** Called whenever a connection ends. The feed then reconnects. */
  readonly onDisconnect?: (cause: unknown) => void;
}

const IDLE_TIMEOUT_MS = 45_000;
/** Give up if this many consecutive connections skip an event before delivering any new one. */
const GAPS_MAX = 5;

interface CursorPosition {
  readonly height: number;
  readonly index: number;
}

const CURSOR = /^(0|[1-9]\d{0,15})\.(0|[1-9]\d{0,15})$/;

export function parseCursor(cursor: string): CursorPosition | undefined {
  const [, height, index] = CURSOR.exec(cursor) ?? [];
  const position = { height: Number(height), index: Number(index) };
  return Number.isSafeInteger(position.height) && Number.isSafeInteger(position.index) ? position : undefined;
}

function isAfter(a: CursorPosition, b: CursorPosition): boolean {
  return a.height > b.height || (a.height === b.height && a.index > b.index);
}

/** The error code from a node that has not reached the cursor yet. */
const AHEAD = "CURSOR_AHEAD";

class GapError extends Error {
  override readonly name = "GapError";

  toClientError({ url }: Api): ClientError {
    return new ClientError("FEED_GAP", url, this.message, { cause: this });
  }
}

/** Tracks a reader's position and detects gaps and duplicates. */
class FeedTracker {
  cursor: string | undefined;
  hasMoved = false;
  private position: CursorPosition | undefined;

  constructor(from: string | undefined) {
    this.cursor = from;
    this.position = from === undefined ? undefined : parseCursor(from);
  }

  /** Returns the event if it is new. Throws if an earlier event of the same block is missing. */
  accept({ id, type, data }: SseEvent): FeedEvent | undefined {
    if (data === undefined || type === WITHHELD_EVENTS) {
      this.skipTo(id ?? "", type === WITHHELD_EVENTS);
      return undefined;
    }

    const json = parse(data);
    const skipped = withoutUnknownEvent(json);
    const event =
      skipped === undefined ? fromResponseJson(feedEvent, json) : fromResponseJson(skippedFeedEvent, skipped);
    if (isRejection(event)) throw new SseError(`invalid event: ${event}`);

    const position = parseCursor(event.cursor);
    const hasOtherId = id !== undefined && id !== event.cursor;
    if (position === undefined || position.height !== event.height || hasOtherId) {
      throw new SseError(`invalid event cursor ${event.cursor}`);
    }

    const previous = this.position;
    if (previous !== undefined && !isAfter(position, previous)) return undefined;
    // The first event of a block has index 1.
    const next = previous?.height === position.height ? previous.index + 1 : 1;
    if (previous !== undefined && position.index !== next) throw this.gap(event.cursor);

    this.advance(position, event.cursor);
    return isFeedEvent(event) ? event : undefined;
  }

  /** Handles a server-sent event that has only an id, which moves the cursor past blocks without events. */
  private skipTo(cursor: string, isWithheld: boolean): void {
    const position = parseCursor(cursor);
    if (position === undefined) throw new SseError("event id is not a cursor");
    const previous = this.position;
    if (previous !== undefined && !isAfter(position, previous)) return;
    // The cursor may only move to the start of a later block, or past events that the node says it withheld
    // (N-177). Any other move would lose events.
    if (
      previous !== undefined &&
      !isWithheld &&
      (position.height === previous.height || position.index !== 0)
    ) {
      throw this.gap(cursor);
    }
    this.advance(position, cursor);
  }

  private advance(position: CursorPosition, cursor: string): void {
    this.position = position;
    this.cursor = cursor;
    this.hasMoved = true;
  }

  private gap(cursor: string): GapError {
    return new GapError(`received ${cursor} after ${this.cursor}`);
  }
}

function isFeedEvent(message: Omit<FeedEvent, "event">): message is FeedEvent {
  return "event" in message;
}

function parse(data: string): unknown {
  try {
    return JSON.parse(data);
  } catch (cause) {
    throw new SseError("event data is not valid JSON", { cause });
  }
}

function isPermanent(error: unknown, { hasMoved }: FeedTracker): boolean {
  return error instanceof ApiError && !error.isRetryable && !(hasMoved && error.code === AHEAD);
}

export async function* readEvents({
  apis,
  from,
  signal = new AbortController().signal,
  retryTimer = systemTimer,
  idleTimeoutMs = IDLE_TIMEOUT_MS,
  onDisconnect = () => undefined,
}: FeedOptions): AsyncGenerator<FeedEvent, void, void> {
  const feed = new FeedTracker(from);
  let failures = 0;
  let gaps = 0;
  for (let attempt = 0; !signal.aborted; attempt++) {
    const api = apis[attempt % apis.length];
    if (api === undefined) throw new ClientError("ADDRESS_INVALID", "empty node list");
    let retryAfterMs: number | undefined;
    try {
      for await (const event of readConnection(api, feed, { signal, idleTimeoutMs })) {
        failures = 0;
        gaps = 0;
        yield event;
      }
      onDisconnect(undefined);
    } catch (error) {
      if (signal.aborted) return;
      if (isPermanent(error, feed)) throw error;
      // N-378: one node must not be able to end the feed.
      if (error instanceof SseError && apis.every((it) => it.isAhead)) throw api.unreadable(error.message);
      if (error instanceof GapError && ++gaps >= GAPS_MAX) throw error.toClientError(api);
      retryAfterMs = error instanceof ApiError ? error.retryAfterMs : undefined;
      onDisconnect(error);
    }
    await retryTimer.sleep(backoffMs(failures++, retryAfterMs, retryTimer), signal);
  }
}

async function* readConnection(
  api: Api,
  feed: FeedTracker,
  { signal, idleTimeoutMs }: { readonly signal: AbortSignal; readonly idleTimeoutMs: number },
): AsyncGenerator<FeedEvent, void, void> {
  const idle = new AbortController();
  const startIdleTimer = () => setTimeout(() => idle.abort(), idleTimeoutMs);
  let timer = startIdleTimer();
  try {
    const body = await api.feed(feed.cursor, AbortSignal.any([signal, idle.signal]));
    const parser = new SseParser();
    for await (const bytes of chunksOf(body)) {
      clearTimeout(timer);
      for (const raw of parser.push(bytes)) {
        const event = feed.accept(raw);
        if (event !== undefined) yield event;
      }
      timer = startIdleTimer();
    }
  } finally {
    clearTimeout(timer);
    idle.abort();
  }
}
