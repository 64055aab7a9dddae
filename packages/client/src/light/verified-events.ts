/** N-158: reads the ledger's events with proofs, so that a node cannot alter, add or hide any unnoticed. */

import type { EventsProofResponse, FeedEvent, ProvenEvent } from "@touchmark/api";
import { must, toTxid } from "@touchmark/core";
import {
  type LightOptions,
  type TrustPoint,
  verifyHeaders,
  verifyReceipts,
  withSharedStore,
} from "@touchmark/light";
import { catalog, type LedgerHeader, receiptDigest } from "@touchmark/state";
import { ApiError, ClientError } from "../errors.ts";
import type { Api } from "../http/api.ts";
import { backoffMs, systemTimer } from "../http/backoff.ts";
import { type FeedOptions, parseCursor } from "../http/events.ts";
import { LightClient } from "./light-client.ts";
import { NodeSelector } from "./node-selector.ts";
import { digestOfEvent, valueOfEvent } from "./proven-event.ts";

export interface VerifiedFeedOptions extends Omit<FeedOptions, "idleTimeoutMs"> {
  readonly trusted: TrustPoint;
  readonly light?: LightOptions;
  /**
   * Receives the number of events that a node showed only as digests. A node does that for events that the
   * caller may not see, but the client cannot check its reason. Without this callback, no such event is accepted.
   */
  readonly onWithheld?: (count: number) => void;
}

const POLL_MS = 500;
/** Give up once every node has failed verification this many times in a row. */
const FAILED_ROUNDS_MAX = 2;

/** The next receipt to read, and the number of events that precede it in its block. */
interface Position {
  readonly height: number;
  readonly receipt: number;
  readonly events: number;
}

interface Item extends Omit<FeedEvent, "cursor" | "event"> {
  /** Counts from 1 within the block, as in a cursor. */
  readonly index: number;
  readonly proven: ProvenEvent;
}

/** Returns a function that takes the next `count` items of a list. */
function taker<T>(items: readonly T[]): (count: number) => readonly T[] {
  let offset = 0;
  return (count) => {
    offset += count;
    return items.slice(offset - count, offset);
  };
}

/** Checks a page against its headers, which the caller has verified. */
function verifyPage(light: LightClient, page: EventsProofResponse, start: Position) {
  const takeReceipts = taker(page.receipts);
  const takeEvents = taker(page.events);

  const items: Item[] = [];
  let next = start;
  for (const { header, receiptCount, included, siblings } of page.blocks) {
    const { height } = header;
    if (height !== next.height) throw light.unproven(`got block ${height}, expected block ${next.height}`);

    let index = next.events;
    const digests = takeReceipts(included).map(({ eventCount, ...receipt }) => {
      const { kind, cause, time } = receipt;
      const txid = kind === "timer" ? undefined : toTxid(cause);
      const timer = kind === "timer" ? cause : undefined;
      const events = takeEvents(eventCount);
      for (const proven of events) {
        index++;
        items.push({ height, index, time, txid, timer, proven });
      }

      return receiptDigest(light.chain, catalog, {
        ...receipt,
        events: events.map((it) => digestOfEvent(light, it)),
      });
    });
    verifyReceipts(light, header, { count: receiptCount, first: next.receipt, items: digests, siblings });

    const end = next.receipt + digests.length;
    next = end < receiptCount ? { height, receipt: end, events: index } : startOf(height + 1);
  }
  return { items, next };
}

function startOf(height: number): Position {
  return { height, receipt: 0, events: 0 };
}

class VerifiedFeed {
  /** False while there may be final blocks left to read. */
  isAtEnd = false;
  private readonly options: VerifiedFeedOptions;
  private readonly cursor: ReturnType<typeof parseCursor>;
  /** Undefined until the latest height is known, if there is no cursor. */
  private next: Position | undefined;

  constructor(options: VerifiedFeedOptions) {
    this.options = options;
    this.cursor = options.from === undefined ? undefined : parseCursor(options.from);
    if (options.from !== undefined && this.cursor === undefined) {
      throw new ClientError("CURSOR_INVALID", options.from);
    }
    this.next = this.cursor && startOf(Math.max(1, this.cursor.height));
  }

  /**
   * Reads and verifies the next page of events. The position moves only after the whole page has been
   * verified.
   */
  async readPage(api: Api, light: LightClient): Promise<readonly FeedEvent[]> {
    const { signal, onWithheld } = this.options;
    this.next ??= startOf((await light.readHead()).header.height + 1);
    const page = await api.eventsProof({ from: this.next.height, receipt: this.next.receipt, signal });

    const headers = page.blocks.map((it) => it.header);
    const latest = await verifyHeaders(light, headers, page.anchor);
    if (headers.length === 0) this.requireEnd(light, latest, this.next);
    const { items, next } = verifyPage(light, page, this.next);

    const unseen = items.filter((it) => it.height !== this.cursor?.height || it.index > this.cursor.index);
    const events = unseen.flatMap(({ index, proven, ...origin }) => {
      const event = valueOfEvent(proven);
      return event === undefined ? [] : [{ cursor: `${origin.height}.${index}`, ...origin, event }];
    });

    const withheld = unseen.filter((it) => it.proven.kind === "withheld").length;
    if (withheld > 0 && onWithheld === undefined) {
      throw new ClientError("EVENTS_WITHHELD", api.url, `${withheld}`);
    }
    if (withheld > 0) onWithheld?.(withheld);

    this.next = next;
    this.isAtEnd = next.height > latest.height && light.isFresh(latest.time);
    return events;
  }

  /** An empty page is true only if the chain ends here, and not merely an old state of it. */
  private requireEnd(light: LightClient, latest: LedgerHeader, next: Position): void {
    if (latest.height >= next.height) throw light.unproven(`the node omits block ${next.height}`);
    light.requireFresh(latest.time);
  }
}

/** Whether asking the same node again is pointless. */
function isLasting(error: ApiError | ClientError): boolean {
  if (error instanceof ApiError) return !error.isRetryable;
  return error.code !== "NODE_UNREACHABLE" && error.code !== "NODE_TIMEOUT";
}

/** Like `readEvents`, but every event is proven. It reads from a current node, or after a failure from the next one. */
export async function* readVerifiedEvents(
  options: VerifiedFeedOptions,
): AsyncGenerator<FeedEvent, void, void> {
  const trusted = withSharedStore(options.trusted);
  const { apis, signal = new AbortController().signal, retryTimer = systemTimer } = options;
  const nodes = apis.map((api) => ({ api, light: new LightClient(api, trusted, options.light) }));
  const feed = new VerifiedFeed(options);
  const selector = NodeSelector.of({ apis, trusted, light: options.light });

  let attempt = apis.indexOf(await selector.select(signal));
  let failures = 0;
  let lastingFailures = 0;
  while (!signal.aborted) {
    const node = must(nodes[attempt % nodes.length], "a node");

    try {
      yield* await feed.readPage(node.api, node.light);
      failures = 0;
      lastingFailures = 0;
      if (feed.isAtEnd) {
        await retryTimer.sleep(POLL_MS, signal);
        // N-164: a node that has fallen behind reports no error, and no new events.
        attempt = apis.indexOf(await selector.select(signal));
      }
    } catch (error) {
      if (signal.aborted) return;
      if (!(error instanceof ApiError || error instanceof ClientError)) throw error;
      if (isLasting(error)) {
        lastingFailures++;
        if (lastingFailures >= FAILED_ROUNDS_MAX * nodes.length) throw error;
      }

      options.onDisconnect?.(error);
      selector.demote(node.api);
      attempt++;
      const retryAfterMs = error instanceof ApiError ? error.retryAfterMs : undefined;
      const delayMs = backoffMs(failures, retryAfterMs, retryTimer);
      failures++;
      await retryTimer.sleep(delayMs, signal);
    }
  }
}
